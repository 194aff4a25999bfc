import type { MissingSandbox } from '#operator/health/concerns/concern.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { isPod } from '../adapters/kube/is-pod.ts';
import { ClusterWatch } from '../adapters/sandbox/workspace/jobs/cluster-watch.ts';
import type { JobSandboxes } from '../adapters/sandbox/workspace/jobs/job-sandboxes.ts';
import type { Sandboxes } from '../adapters/sandbox/workspace/sandbox.ts';
import type { Config } from './config/config.ts';
import type { LifecycleStep } from './lifecycle.ts';

/** The sandbox of a node. */
export interface ComposedSandbox extends Omit<LifecycleStep, 'name'> {
  /** Undefined if none is enabled, or the machine does not support it. */
  readonly sandboxes?: Sandboxes;
  /** Why the enabled sandbox runs no tests. */
  findProblem(): MissingSandbox | undefined;
}

export const NO_SANDBOX: ComposedSandbox = { findProblem: () => undefined };
const UNCONFIRMED: MissingSandbox = {
  problem: 'this node is still checking whether the cluster starts its sandboxes',
  fix: 'Wait for the result, which takes up to two minutes.',
  isPending: true,
};

const POD_PROBLEM = 'bubblewrap cannot run in a Pod';
const POD_FIX =
  'Add `sandbox: { jobs: { enabled: true } }` to the settings of the generals, and upgrade the Helm release or run the bootstrap script again (docs/developer-tests.md#in-kubernetes).';

/** @param offersDeveloper false for a node that gets no work for a sandbox, and so has no Role for Jobs */
export async function composeSandbox(
  config: Config,
  log: Pick<Logger, 'warn'>,
  offersDeveloper = true,
): Promise<ComposedSandbox> {
  const { enabled, jobs } = config.sandbox;
  const isWanted = jobs.enabled ? offersDeveloper : enabled === 'always' || config.effects.pullRequests === 'on';
  if (enabled === 'off' || !isWanted) return NO_SANDBOX;
  try {
    return jobs.enabled ? await superviseJobs(config, log) : { ...NO_SANDBOX, sandboxes: await openSandboxes(config) };
  } catch (error) {
    const problem = toMissingSandbox(error);
    log.warn(problem, 'the sandbox is unavailable; the developer agent cannot run builds or tests');
    return { findProblem: () => problem };
  }
}

/** A cluster may be repaired at any time, so the node keeps its sandbox and checks it in the background. */
async function superviseJobs(config: Config, log: Pick<Logger, 'warn'>): Promise<ComposedSandbox> {
  let problem: MissingSandbox | undefined = UNCONFIRMED;
  const sandboxes = await createJobSandboxes(config, () => watch.check());
  const watch: ClusterWatch = new ClusterWatch({
    sandboxes,
    onResult(error) {
      problem = error === undefined ? undefined : toMissingSandbox(error);
      if (problem !== undefined) log.warn(problem, 'cannot start a sandbox in the cluster; tests do not run');
    },
  });
  return {
    sandboxes,
    findProblem: () => problem,
    start: () => watch.check(),
    async stop() {
      watch.stop();
      await sandboxes.close();
    },
  };
}

/**
 * Returns the configured sandboxes, after one has run.
 * @param hidden directories that no command may see, besides the node's data
 * @throws MeshError `sandbox-missing`, `cluster-unknown`
 */
export async function openSandboxes(config: Config, hidden: readonly string[] = []): Promise<Sandboxes> {
  const usesJobs = config.sandbox.jobs.enabled;
  const sandboxes = usesJobs ? await createJobSandboxes(config) : await createBubblewrap(config, hidden);
  await sandboxes.check().catch((cause: unknown) => {
    if (usesJobs || !isInKubernetes()) throw cause;
    throw new MeshError('sandbox-missing', { problem: POD_PROBLEM }, { fix: POD_FIX, cause });
  });
  return sandboxes;
}

/** Unlike `isPod`, also without a service account. */
function isInKubernetes(): boolean {
  return process.env.KUBERNETES_SERVICE_HOST !== undefined;
}

async function createBubblewrap(config: Config, hidden: readonly string[]): Promise<Sandboxes> {
  const { BubblewrapSandbox } = await import('../adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts');
  return new BubblewrapSandbox({ limits: toLimits(config), hidden: [config.node.dataDir, ...hidden] });
}

async function createJobSandboxes(config: Config, onFailedStart?: () => void): Promise<JobSandboxes> {
  const { jobs } = config.sandbox;
  if (isInKubernetes() && !isPod() && !process.env.KUBECONFIG) {
    const fix = 'Set sandbox.jobs.enabled in the Helm values or the settings of the bootstrap script, which mount one.';
    throw new MeshError('sandbox-missing', { problem: 'this Pod has no service account token' }, { fix });
  }
  const { findCluster } = await import('../adapters/kube/find-cluster.ts');
  const { KubeClient } = await import('../adapters/kube/client.ts');
  const { KubeSandboxPods } = await import('../adapters/kube/sandbox/sandbox-pods.ts');
  const { JobSandboxes } = await import('../adapters/sandbox/workspace/jobs/job-sandboxes.ts');
  const pods = new KubeSandboxPods(jobs, { client: new KubeClient(jobs, { config: findCluster() }) });
  const cores = Math.ceil(Number.parseFloat(jobs.cpuLimit) / (jobs.cpuLimit.endsWith('m') ? 1_000 : 1));
  const options = { ...jobs, limits: toLimits(config), cores, checksIsolation: jobs.isolation === 'required' };
  return new JobSandboxes(options, { pods, onFailedStart });
}

function toLimits({ sandbox: { time, memory, disk, processes } }: Config) {
  return { timeMs: time, memoryBytes: memory, diskBytes: disk, processes };
}

function toMissingSandbox(error: unknown): MissingSandbox {
  const problem = hasCode(error, 'sandbox-missing') ? String(error.facts.problem) : errorMessage(error);
  return { problem, fix: error instanceof MeshError ? error.fix : 'Check the log of this node.' };
}
