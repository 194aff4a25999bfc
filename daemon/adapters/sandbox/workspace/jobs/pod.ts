import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { joinShellWords } from '#lib/shell-words.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { TestService } from '#protocols/repositories/test-environment.ts';
import type { SandboxResult } from '#roles/ports/code/workspace.ts';
import {
  type PodContainer,
  type PodLoss,
  type PodProcess,
  type SandboxPod,
  STORE_DIR,
  toLossError,
} from '../../shared/pods.ts';
import type { InstalledRuntime, RuntimeKind } from '../../shared/runtimes.ts';
import { type SandboxContent, toUnpackError } from '../sandbox.ts';
import { PACK } from '../sandbox-args.ts';
import { packInput } from '../sandbox-input.ts';
import { EndMark } from './end-mark.ts';
import { confirmIsolation, findClosedPort } from './probes.ts';
import { HOLD_LEASE, INPUT_FILE, LEASE_RENEWAL_MS, LIST_RUNTIMES, toUnpackScript } from './scripts.ts';

export interface PodCall {
  /** A function, because the output of a child process is discarded if it ends before it is read. */
  readonly input?: string | (() => Readable);
  onOutput?(chunk: Buffer): void;
  /** File in which the script stores its input, or a copy of its output. It must have every byte that was transferred. */
  readonly file?: string;
}

type PodExit = Pick<SandboxResult, 'exitCode' | 'over'> & { readonly errors: string };

/** How long a service may need to open its port. */
export const SERVICE_START_MS = 120_000;
/** Between two looks at whether a service has exited. */
const SERVICE_POLL_MS = 2_000;
/** The kubelet reports the end of a container a moment after its processes have ended. */
const STATUS_DELAY_MS = 5_000;
const STATUS_POLL_MS = 250;
const MAX_ANSWER_CHARS = 10_000;

/** A running Pod, which ends when this node's connection does. */
export class Pod {
  /** Those of its image. Known after `prepare`. */
  runtimes: readonly InstalledRuntime[] = [];
  readonly #pod: SandboxPod;
  readonly #processes = new Set<PodProcess>();
  /** Archives that the helper has: name → version of the node's file. */
  readonly #stored = new Map<string, string>();
  readonly #closed = new AbortController();
  #removal: Promise<void> | undefined;

  constructor(pod: SandboxPod) {
    this.#pod = pod;
  }

  get imageId(): string {
    return this.#pod.imageId;
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /** Makes the Pod ready for a repository's code. @throws MeshError `sandbox-unavailable` */
  async prepare(services: readonly TestService[], checksIsolation: boolean): Promise<void> {
    const { localAddress } = await this.#holdLease();
    const isolate = async () => {
      if (checksIsolation) await confirmIsolation(this.#askHelper, localAddress);
    };
    await Promise.all([isolate(), this.#listRuntimes(), this.#awaitServices(services)]);
  }

  /** @throws MeshError `sandbox-unavailable` if the Pod is lost, `cluster-unavailable` */
  async start(container: PodContainer, argv: readonly string[]): Promise<PodProcess> {
    const process = await this.#pod.exec(container, argv, this.#closed.signal).catch(async (error: unknown) => {
      throw toLossError(await this.explainLoss(errorMessage(error)));
    });
    this.#processes.add(process);
    void process.ended.then(() => this.#processes.delete(process));
    return process;
  }

  /** Runs a script. @throws MeshError `sandbox-unavailable` if the Pod is lost, or the connection to it */
  async run(container: PodContainer, script: string, call: PodCall = {}): Promise<PodExit> {
    const { input = '', onOutput, file } = call;
    let bytes = 0;
    const mark = new EndMark((chunk) => {
      bytes += chunk.length;
      onOutput?.(chunk);
    });
    const process = await this.start(container, ['sh', '-c', mark.append(script, file)]);
    const source = typeof input === 'string' ? Readable.from([input]) : input();
    // A file that cannot be read must not look like a shorter one.
    source.on('error', () => process.close()).pipe(process.stdin);
    source.on('data', (chunk: Buffer) => (bytes += chunk.length));
    try {
      for await (const chunk of process.stdout) mark.add(chunk);
    } finally {
      source.destroy();
    }
    const [end, { exitCode, errors }] = [mark.finish(), await process.ended];
    if (end?.hasOomKill) return { exitCode: null, over: 'memory', errors };
    const isIncomplete = file !== undefined && end?.exitCode === 0 && end.fileBytes !== bytes;
    if (end !== undefined && !isIncomplete) return { exitCode: end.exitCode, errors };
    const loss = await this.awaitLoss();
    if (loss?.isOutOfMemory) return { exitCode: null, over: 'memory', errors };
    // The repository's code can kill its own shell.
    if (loss === undefined && exitCode !== undefined && exitCode !== 0) return { exitCode: null, errors };
    throw toLossError(loss ?? { problem: exitCode === 0 ? 'the connection to the Pod broke' : errors });
  }

  /** Runs a script that has no code of the repository. @throws MeshError `sandbox-unavailable` if it fails */
  async runHelper(script: string, call?: PodCall, container: PodContainer = 'helper'): Promise<void> {
    const { exitCode, errors } = await this.run(container, script, call);
    if (exitCode !== 0) throw toLossError(await this.explainLoss(`the helper failed (${errors.slice(-300)})`));
  }

  /** Replaces all files. Each archive is sent only once. @param after script that the helper runs then */
  async unpack(tree: string | undefined, content: SandboxContent, after = ':'): Promise<void> {
    const { archives = [], folders = [], overlays = [] } = content;
    for (const { file } of archives) {
      const [name, version] = [toStoredName(file), await readVersion(file)];
      if (this.#stored.get(name) === version) continue;
      const copy = `${STORE_DIR}/${name}`;
      await this.runHelper(`cat > ${copy}`, { input: () => createReadStream(file), file: copy });
      this.#stored.set(name, version);
    }
    const layers = [...folders, tree, ...overlays].filter((each) => each !== undefined);
    const script = toUnpackScript(archives.map(({ file }) => toStoredName(file)));
    const call = { input: () => packInput([], layers), file: INPUT_FILE };
    const end = await this.run('helper', `${script} && { ${after}; }`, call);
    if (end.exitCode === 0) return;
    const loss = await this.awaitLoss();
    throw loss === undefined ? toUnpackError(end.errors) : toLossError(loss);
  }

  /** Sends the result of an installation to `onArchive`, which writes it to `file`, and keeps a copy. */
  async pack(file: string, onArchive: (chunk: Buffer) => void): Promise<void> {
    const name = toStoredName(file);
    this.#stored.delete(name);
    const copy = `${STORE_DIR}/${name}`;
    // The shell has no `pipefail`.
    await this.runHelper(`{ ${PACK} || kill $$; } | tee ${copy}`, { onOutput: onArchive, file: copy });
    this.#stored.set(name, await readVersion(file));
  }

  /** Returns what the cluster knows now. */
  findLoss(): Promise<PodLoss | undefined> {
    return this.#pod.findLoss(this.#closed.signal).catch((error: unknown) => {
      if (this.isClosed) return undefined;
      throw error;
    });
  }

  /** Waits for the cluster's reason why a process ended early. */
  async awaitLoss(): Promise<PodLoss | undefined> {
    for (const until = performance.now() + STATUS_DELAY_MS; ; await delay(STATUS_POLL_MS)) {
      if (this.isClosed) return undefined;
      const loss = await this.findLoss();
      if (loss !== undefined || performance.now() > until) return loss;
    }
  }

  /** @param problem what this node saw, in case the cluster knows no reason */
  async explainLoss(problem: string): Promise<PodLoss> {
    return (await this.awaitLoss()) ?? { problem };
  }

  /** Ends all calls at once. Never rejects. */
  close(): Promise<void> {
    this.#closed.abort();
    this.#removal ??= this.#pod.remove();
    return this.#removal;
  }

  async #holdLease(): Promise<PodProcess> {
    const lease = await this.start('helper', ['sh', '-c', HOLD_LEASE]);
    let renewals = 0;
    const timer = setInterval(() => lease.stdin.write(`${++renewals}\n`), LEASE_RENEWAL_MS);
    lease.stdout.resume();
    void lease.ended.then(() => {
      clearInterval(timer);
      // A running call finds the reason, and closes the Pod itself.
      if (this.#processes.size === 0) void this.close();
    });
    return lease;
  }

  async #ask(container: PodContainer, script: string): Promise<string> {
    let output = '';
    const onOutput = (chunk: Buffer) => {
      output = `${output}${chunk}`.slice(0, MAX_ANSWER_CHARS);
    };
    await this.runHelper(script, { onOutput }, container);
    return output.trim();
  }

  readonly #askHelper = (argv: readonly string[]) => this.#ask('helper', joinShellWords(argv));

  async #listRuntimes(): Promise<void> {
    const output = await this.#ask('tests', LIST_RUNTIMES);
    const lines = output.matchAll(/^(node|python|go|java|rust) (\/\S+) .*?(\d+(?:\.\d+){0,2})/gm);
    this.runtimes = [...lines].map(([, kind, program = '', version = '']) => ({
      kind: kind as RuntimeKind,
      program,
      version,
      isDefault: true,
      ...(kind === 'rust' && { toolchain: { bin: dirname(program) } }),
    }));
  }

  async #awaitServices(services: readonly TestService[]): Promise<void> {
    const ports = services.map(({ port }) => port);
    for (const until = performance.now() + SERVICE_START_MS; ports.length > 0;) {
      const closed = await findClosedPort(this.#askHelper, ports, SERVICE_POLL_MS);
      if (closed === 'none') return;
      const loss = this.isClosed ? { problem: 'the Pod was deleted' } : await this.findLoss();
      if (loss !== undefined) throw toLossError(loss);
      if (performance.now() < until) continue;
      const { image } = services.find(({ port }) => port === closed) ?? {};
      const problem = `the service ${image} did not open port ${closed} within ${SERVICE_START_MS / 1_000} s`;
      throw new MeshError('sandbox-unavailable', { problem }, { fix: 'Check its `port` in `.mindmesh.yaml`.' });
    }
  }
}

function toStoredName(file: string): string {
  return createHash('sha256').update(file).digest('hex').slice(0, 16);
}

async function readVersion(file: string): Promise<string> {
  const { ino, size, mtimeNs } = await stat(file, { bigint: true });
  return `${ino} ${size} ${mtimeNs}`;
}
