import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { type SandboxPod, type SandboxPodSpec, type SandboxPods, toLossError } from '../../sandbox/shared/pods.ts';
import type { KubeClient } from '../client.ts';
import { buildSandboxJob, SANDBOX_LABEL, type SandboxJobSettings } from './manifest.ts';
import { explainLoss, explainWait, type PodWait, type SandboxPodObject, SandboxPodSchema } from './pod-state.ts';

interface Waiting extends Pick<SandboxPodSpec, 'onWait'> {
  /** Monotonic milliseconds. */
  readonly until: number;
  readonly signal: AbortSignal;
}

type SandboxJob = ReturnType<typeof buildSandboxJob>;

const DRY_RUN = { dryRun: 'All' };
const POLL_MS = 250;
const QUOTA_POLL_MS = 2_000;
/** The kubelet pulls again after ten seconds, and a registry may have failed only once. */
const PULL_GRACE_MS = 15_000;
/** Objects that the chart and the bootstrap script install. */
const INSTALL_FIX =
  'Upgrade the Helm release or run the bootstrap script again, which install the namespace, the Role and its binding (docs/developer-tests.md#in-kubernetes).';

/** Starts each sandbox as a Job in the client's namespace. */
export class KubeSandboxPods implements SandboxPods {
  readonly #settings: SandboxJobSettings;
  readonly #client: KubeClient;

  constructor(settings: SandboxJobSettings, { client }: { readonly client: KubeClient }) {
    this.#settings = settings;
    this.#client = client;
  }

  async start(spec: SandboxPodSpec, signal: AbortSignal): Promise<SandboxPod> {
    const name = `sandbox-${randomBytes(6).toString('hex')}`;
    const waiting = { until: performance.now() + spec.startMs, signal, onWait: spec.onWait };
    const remove = async () => void (await this.#client.remove({ resource: 'jobs', name }).catch(() => {}));
    try {
      const job = await this.#awaitAdmission(name, spec, waiting);
      await this.#client.create({ resource: 'jobs', signal }, job);
      const { metadata, status } = await this.#awaitStart(name, waiting);
      return {
        imageId: status.containerStatuses[0]?.imageID ?? '',
        exec: (container, argv, signal) => this.#client.exec({ name: metadata.name, container, argv, signal }),
        findLoss: async (signal) => explainLoss(await this.#findPod(name, signal)),
        remove,
      };
    } catch (error) {
      await remove();
      signal.throwIfAborted();
      throw hasCode(error, 'cluster-refused') ? explainRefusal(String(error.facts.problem)) : error;
    }
  }

  async admits(spec: SandboxPodSpec, signal: AbortSignal): Promise<boolean> {
    try {
      const job = await this.#buildAdmittedJob('sandbox-dry-run', spec, signal);
      await this.#client.create({ resource: 'jobs', query: DRY_RUN, signal }, job);
      return true;
    } catch (error) {
      return isTemporaryRefusal(error);
    }
  }

  /** A Job does not report why its Pod was rejected, and retries ever more slowly. A dry run gives the reason at once. */
  async #buildAdmittedJob(name: string, spec: SandboxPodSpec, signal: AbortSignal): Promise<SandboxJob> {
    const job = buildSandboxJob(name, spec, this.#settings);
    const { template } = job.spec;
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...template.metadata, name }, spec: template.spec };
    try {
      await this.#client.create({ resource: 'pods', query: DRY_RUN, signal }, pod);
      return job;
    } catch (error) {
      const isDiskRefused = hasCode(error, 'cluster-refused') && error.message.includes('ephemeral-storage');
      if (!isDiskRefused || spec.diskRequestBytes === 0) throw error;
      // The LimitRange or the quota of the namespace allows less, so its defaults apply.
      return this.#buildAdmittedJob(name, { ...spec, diskRequestBytes: 0 }, signal);
    }
  }

  async #awaitAdmission(name: string, spec: SandboxPodSpec, { until, signal, onWait }: Waiting): Promise<SandboxJob> {
    for (;;) {
      try {
        return await this.#buildAdmittedJob(name, spec, signal);
      } catch (error) {
        if (!isTemporaryRefusal(error) || performance.now() > until) throw error;
      }
      onWait?.();
      await delay(QUOTA_POLL_MS, undefined, { signal });
    }
  }

  async #awaitStart(name: string, { until, signal, onWait }: Waiting): Promise<SandboxPodObject> {
    let [hasSeenPod, pullFailedAt] = [false, Number.POSITIVE_INFINITY];
    for (;;) {
      await delay(POLL_MS, undefined, { signal });
      const pod = await this.#findPod(name, signal);
      hasSeenPod ||= pod !== undefined;
      const loss = hasSeenPod ? explainLoss(pod) : undefined;
      if (loss !== undefined) throw toLossError(loss);
      if (pod?.status.containerStatuses[0]?.state.running !== undefined) return pod;
      const wait = pod === undefined ? NO_POD : explainWait(pod);
      const now = performance.now();
      if (wait.cause === 'capacity') onWait?.();
      if (wait.cause === 'image') pullFailedAt = Math.min(pullFailedAt, now);
      if (now > until || (wait.cause === 'image' && now > pullFailedAt + PULL_GRACE_MS))
        throw new MeshError('sandbox-unavailable', { problem: wait.problem }, { fix: wait.fix });
    }
  }

  async #findPod(name: string, signal: AbortSignal): Promise<SandboxPodObject | undefined> {
    const query = { labelSelector: `${SANDBOX_LABEL}=${name}` };
    return (await this.#client.list({ resource: 'pods', query, signal }, SandboxPodSchema))[0];
  }
}

const TEMPORARY_REFUSAL = /exceeded quota|status unknown for quota|error looking up service account/;
const NO_POD: PodWait = {
  problem: 'the Job got no Pod',
  fix: 'Check the events and the ResourceQuota in the namespace of the sandboxes.',
};

/** The controllers of a new namespace need a moment for its quota and its account. */
function isTemporaryRefusal(error: unknown): boolean {
  return hasCode(error, 'cluster-refused') && TEMPORARY_REFUSAL.test(error.message);
}

function explainRefusal(message: string): MeshError {
  const isMissing = /User "[^"]*" cannot|namespaces "[^"]*" not found/.test(message);
  const fix = /exceeded quota/.test(message)
    ? 'Raise the ResourceQuota of the namespace of the sandboxes.'
    : 'Change sandbox.jobs or sandbox.memory so that the cluster admits the Pod.';
  const problem = `the cluster rejects the Pod (${message.slice(0, 300)})`;
  return new MeshError('sandbox-unavailable', { problem }, { fix: isMissing ? INSTALL_FIX : fix });
}
