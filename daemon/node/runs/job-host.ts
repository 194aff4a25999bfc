import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { isRequestedHere } from '#agents/runs/controller/requested-here.ts';
import { MeshError } from '#protocols/errors.ts';
import { parseQuantity } from '#protocols/settings/units.ts';
import type { Jobs } from '#roles/ports/runs/jobs.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { resolveAgent } from './job-spec.ts';
import type { Kube } from './kube.ts';

export interface JobHost {
  readonly jobs: Jobs;
  readonly steps: readonly LifecycleStep[];
  /** Agents are processes of this node without a sandbox, because there is no bubblewrap. */
  readonly isBare?: boolean;
  /** Why a job would fail here at once; undefined if no obstacle is known. */
  readonly obstacle?: () => string | undefined;
}

export interface JobHostParts {
  readonly core: Core;
  readonly kube: Kube | undefined;
  readonly hasModels: boolean;
}

/**
 * Runs the jobs of coding agents in Kubernetes or in processes of this node. Where neither is possible, each run fails
 * at once with the reason.
 */
export async function composeJobHost(config: Config, { core, kube, hasModels }: JobHostParts): Promise<JobHost> {
  const problem = hasModels ? findHostProblem(config, kube) : NO_MODEL;
  if (problem !== undefined) {
    core.runtime.log.info({ problem }, 'coding agents are disabled on this node');
    return { jobs: createRefusingJobs(problem), steps: kube?.steps ?? [], obstacle: () => problem };
  }
  if (kube !== undefined) return kube;
  const { ProcessJobs } = await import('../../adapters/sandbox/launcher/process-jobs.ts');
  const { jobs: settings, node } = config;
  const isBare = !isInstalled('bwrap');
  const [agent = ''] = resolveAgent(config).split(' ');
  const obstacle = () =>
    isInstalled(agent)
      ? undefined
      : `the program ${agent} was not found in this node's PATH: install this coding agent as docs/runs.md describes, or set jobs.agent`;
  const { card, store } = core;
  const jobs = new ProcessJobs({
    dir: resolveWorkspaceFolder(node.dataDir),
    hidden: [node.dataDir],
    programs: [agent],
    atOnce: settings.atOnce,
    secretsDir: settings.secretsDir,
    memoryBytes: parseQuantity(settings.memoryLimit),
    isOwn: isBare ? (run) => isRequestedHere(run, { self: card.peer, tables: store.tables }) : undefined,
  });
  return {
    isBare,
    obstacle,
    jobs,
    steps: [{ name: 'jobs as processes', start: () => jobs.start(), stop: () => jobs.stop() }],
  };
}

const NO_MODEL = 'no model is configured on this orchestrator: set model.apiKey or model.baseUrl';

function findHostProblem({ jobs }: Config, kube: Kube | undefined): string | undefined {
  if (jobs.host === 'off') return 'jobs.host is set to "off"';
  if (kube !== undefined) return undefined;
  if (process.platform !== 'linux')
    return 'no Kubernetes cluster is configured, and agents can run as local processes only on Linux: set jobs.host';
  // Without a sandbox, an agent could read the node's keys, so only an explicit choice allows that.
  if (jobs.host === 'node' || isInstalled('bwrap')) return undefined;
  return 'this machine has no sandbox: run `apt-get install bubblewrap`, and restart the node';
}

function isInstalled(program: string): boolean {
  return (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(resolve(folder, program)));
}

function createRefusingJobs(problem: string): Jobs {
  return {
    list: () => [],
    onChange: () => undefined,
    create: async ({ name }) => {
      throw new MeshError('job-refused', { job: name, problem });
    },
    remove: async () => undefined,
    output: (name) => {
      throw new MeshError(
        'not-found',
        { what: 'job', id: name },
        { fix: `This node runs no coding agents: ${problem}.` },
      );
    },
  };
}

/** Workspaces outlive restarts: the directory is on disk, outside the node's data, and has the same name each time. */
function resolveWorkspaceFolder(dataDir: string): string {
  const suffix = createHash('sha256').update(dataDir).digest('hex').slice(0, 12);
  return `/var/tmp/mindmesh-${process.getuid?.() ?? 0}-${suffix}`;
}
