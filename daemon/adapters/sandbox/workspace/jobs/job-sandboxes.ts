import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { PASSWD } from '../../shared/bubblewrap-args.ts';
import type { SandboxPodSpec, SandboxPods } from '../../shared/pods.ts';
import type { Sandbox, SandboxContent, Sandboxes, SandboxSpec } from '../sandbox.ts';
import { buildCompilerEnv, DEFAULT_SANDBOX_LIMITS, PACKAGE_ROOM_BYTES, type SandboxLimits } from '../sandbox-args.ts';
import { type ImagePolicy, resolveImage } from './images.ts';
import { Pod, SERVICE_START_MS } from './pod.ts';
import { PodCommands } from './pod-commands.ts';
import { AWAIT_LEASE_END, SHARED_DIRS } from './scripts.ts';

export interface JobSandboxesOptions extends ImagePolicy {
  readonly limits?: Partial<SandboxLimits>;
  readonly cores: number;
  /** An image of mindmesh's nodes. */
  readonly helperImage: string;
  /** False if the operator accepts that tests have a network. */
  readonly checksIsolation: boolean;
}

export interface JobSandboxesParts {
  readonly pods: SandboxPods;
  /** Called when a repository's Pod did not start, which may have a cause that `check` finds. */
  readonly onFailedStart?: (() => void) | undefined;
}

type Environment = Pick<SandboxPodSpec, 'image' | 'services'>;

interface KeptPod {
  readonly pod: Pod;
  readonly environment: string;
  /** Monotonic milliseconds after which a command might not end before the Job's deadline. */
  readonly usableUntil: number;
  /** Undefined during a command. */
  idleTimer?: NodeJS.Timeout | undefined;
}

/** Covers a model's turn between two commands. A task that waits for longer starts another Pod. */
const IDLE_POD_MS = 5 * 60_000;
/** After this time a Pod takes no further command. */
const POD_REUSE_MS = HOUR_MS;
const CHECK_START_MS = 2 * 60_000;
/** From the start of a Pod until it is ready. The API server answers pings also for a kubelet that hangs. */
export const PREPARE_MS = SERVICE_START_MS + 60_000;
/** `sandbox.disk` applies to the working tree, the packages, /tmp and /var/tmp. */
const WRITABLE_DIRS = 4;
/** Lookups fail at once, where a policy would drop their packets. */
const FILES = { '/etc/passwd': `root:x:0:0::/root:/bin/sh\n${PASSWD}`, '/etc/resolv.conf': 'nameserver 127.0.0.1\n' };

/**
 * Runs commands in Kubernetes Jobs, as GitLab Runner does: the node starts them in the repository's image through the
 * API server. A workspace has one Pod for its base and one for its changes, so nothing of a change enters a cache.
 */
export class JobSandboxes implements Sandboxes {
  readonly hasImages = true;
  readonly #options: JobSandboxesOptions;
  readonly #limits: SandboxLimits;
  readonly #parts: JobSandboxesParts;
  readonly #kept = new Map<string, KeptPod>();
  /** Ends the starts that are in progress. */
  #closed = new AbortController();

  constructor(options: JobSandboxesOptions, parts: JobSandboxesParts) {
    this.#options = options;
    this.#limits = { ...DEFAULT_SANDBOX_LIMITS, ...options.limits };
    this.#parts = parts;
  }

  get #roomBytes(): number {
    return Math.max(PACKAGE_ROOM_BYTES, this.#limits.diskBytes);
  }

  get #checkSpec(): SandboxPodSpec {
    return this.#toSpec({ image: this.#options.helperImage, services: [] }, CHECK_START_MS);
  }

  /** Whether the cluster still admits sandboxes. Unlike `check`, starts no Pod. */
  isAdmitted(): Promise<boolean> {
    return this.#parts.pods.admits(this.#checkSpec, this.#closed.signal);
  }

  async check(): Promise<void> {
    try {
      const pod = await this.#startPod(this.#checkSpec, this.#closed.signal, (each) => each.unpack(undefined, {}));
      await pod.close();
    } catch (error) {
      const fix = error instanceof MeshError ? error.fix : undefined;
      throw new MeshError('sandbox-missing', { problem: errorMessage(error) }, { fix, cause: error });
    }
  }

  open({ key, services, findImage }: SandboxSpec): Sandbox {
    const { timeMs } = this.#limits;
    const options = { timeMs, env: buildCompilerEnv(this.#limits, this.#options.cores) };
    const toSlot = (isBase = false) => `${isBase} ${key}`;
    let [image, last]: [string?, Pod?] = [];
    const use = async <T>({ isBase }: SandboxContent, signal: AbortSignal, work: (pod: Pod) => Promise<T>) => {
      image ??= await findImage(signal);
      const resolve = (name: string) => resolveImage(name, this.#options);
      const environment = {
        image: resolve(image),
        services: services.map((each) => ({ ...each, image: resolve(each.image) })),
      };
      return this.#use(toSlot(isBase), environment, signal, work);
    };
    return {
      packageRoomBytes: this.#roomBytes,
      get image() {
        return image;
      },
      async start(content, signal) {
        last = await use(content, signal, async (pod) => pod);
      },
      identify: async () => last?.imageId ?? '',
      listRuntimes: async (kind) => last?.runtimes.filter((each) => each.kind === kind) ?? [],
      run: (tree, command, signal, content = {}) =>
        use(content, signal, async (pod) => {
          const result = await new PodCommands(options, pod).run(tree, command, signal, content);
          // What a command left in a database would change the result of the next one.
          if (services.length > 0) await pod.close();
          return result;
        }),
      install: (plan, work) =>
        use(plan.content, plan.signal, (pod) => new PodCommands(options, pod).install(plan, work)),
      close: async () => void (await Promise.all([true, false].map((isBase) => this.#drop(toSlot(isBase))))),
    };
  }

  async close(): Promise<void> {
    this.#closed.abort();
    this.#closed = new AbortController();
    await Promise.all([...this.#kept.keys()].map((slot) => this.#drop(slot)));
  }

  async #use<T>(
    slot: string,
    environment: Environment,
    signal: AbortSignal,
    work: (pod: Pod) => Promise<T>,
  ): Promise<T> {
    const kept = this.#findUsable(slot, environment) ?? (await this.#replace(slot, environment, signal));
    clearTimeout(kept.idleTimer);
    kept.idleTimer = undefined;
    try {
      return await work(kept.pod);
    } finally {
      if (this.#kept.get(slot) === kept) kept.idleTimer = setTimeout(() => void this.#drop(slot), IDLE_POD_MS).unref();
    }
  }

  #findUsable(slot: string, environment: Environment): KeptPod | undefined {
    const kept = this.#kept.get(slot);
    const isSame = kept?.environment === JSON.stringify(environment);
    return isSame && !kept.pod.isClosed && performance.now() < kept.usableUntil ? kept : undefined;
  }

  async #replace(slot: string, environment: Environment, signal: AbortSignal): Promise<KeptPod> {
    await this.#drop(slot);
    const usableUntil = performance.now() + POD_REUSE_MS;
    const either = AbortSignal.any([signal, this.#closed.signal]);
    // Otherwise tasks could fill a quota with one Pod each, and all wait for their second.
    const onWait = () => {
      for (const [other, { idleTimer }] of this.#kept) if (idleTimer !== undefined) void this.#drop(other);
    };
    const spec = { ...this.#toSpec(environment, this.#limits.timeMs), onWait };
    const pod = await this.#startPod(spec, either).catch((error: unknown) => {
      if (hasCode(error, 'sandbox-unavailable')) this.#parts.onFailedStart?.();
      throw error;
    });
    const kept = { pod, environment: JSON.stringify(environment), usableUntil };
    this.#kept.set(slot, kept);
    return kept;
  }

  #toSpec(environment: Environment, startMs: number): SandboxPodSpec {
    const { memoryBytes, diskBytes, timeMs } = this.#limits;
    return {
      ...environment,
      command: ['sh', '-c', AWAIT_LEASE_END],
      sharedDirs: SHARED_DIRS,
      files: FILES,
      memoryBytes,
      diskBytes: 3 * this.#roomBytes,
      diskRequestBytes: WRITABLE_DIRS * diskBytes,
      startMs,
      // The start, the files and the last command each have the time limit.
      deadlineMs: POD_REUSE_MS + 3 * timeMs,
    };
  }

  async #startPod(spec: SandboxPodSpec, signal: AbortSignal, test?: (pod: Pod) => Promise<void>): Promise<Pod> {
    const pod = new Pod(await this.#parts.pods.start(spec, signal));
    const close = () => void pod.close();
    signal.addEventListener('abort', close, { once: true });
    const deadline = setTimeout(close, PREPARE_MS);
    try {
      signal.throwIfAborted();
      await pod.prepare(spec.services, this.#options.checksIsolation);
      await test?.(pod);
      signal.throwIfAborted();
      return pod;
    } catch (error) {
      await pod.close();
      signal.throwIfAborted();
      throw error;
    } finally {
      clearTimeout(deadline);
      signal.removeEventListener('abort', close);
    }
  }

  async #drop(slot: string): Promise<void> {
    const kept = this.#kept.get(slot);
    this.#kept.delete(slot);
    clearTimeout(kept?.idleTimer);
    await kept?.pod.close();
  }
}
