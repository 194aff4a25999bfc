import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { isRequestedHere } from '#agents/runs/controller/requested-here.ts';
import { asMeshError, MeshError } from '#protocols/errors.ts';
import { parseQuantity } from '#protocols/settings/units.ts';
import type { RunProblem } from '#protocols/work/run-check.ts';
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
  readonly obstacle?: () => Promise<RunProblem | undefined>;
  /** Absent if no job can start. */
  readonly readSecret?: Kube['readSecret'];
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
  const found = hasModels ? findHostProblem(config, kube) : NO_MODEL;
  if (found !== undefined) {
    core.runtime.log.info(found, 'coding agents are disabled on this node');
    return { jobs: createRefusingJobs(found), steps: kube?.steps ?? [], obstacle: async () => found };
  }
  if (kube !== undefined) return kube;
  const { ProcessJobs } = await import('../../adapters/sandbox/launcher/process-jobs.ts');
  const { readSecretFiles } = await import('../../adapters/sandbox/launcher/host-secrets.ts');
  const { jobs: settings, node } = config;
  const isBare = !isInstalled('bwrap');
  const [agent = ''] = resolveAgent(config).split(' ');
  const obstacle = async () => {
    if (!isInstalled(agent)) return describeMissingAgent(agent);
    return isBare ? undefined : findSandboxProblem(agent);
  };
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
    readSecret: (name) => readSecretFiles(settings.secretsDir, name),
    jobs,
    steps: [{ name: 'jobs as processes', start: () => jobs.start(), stop: () => jobs.stop() }],
  };
}

export const NO_SANDBOX: RunProblem = {
  problem: 'this machine has no sandbox',
  fix: 'Run `apt-get install bubblewrap`, and restart the node.',
};

const NO_MODEL: RunProblem = {
  problem: 'no model is configured on this orchestrator',
  fix: 'Set model.apiKey or model.baseUrl, and restart the node.',
};

function findHostProblem({ jobs }: Config, kube: Kube | undefined): RunProblem | undefined {
  if (jobs.host === 'off') return { problem: 'jobs.host is set to "off"', fix: 'Remove it, and restart the node.' };
  if (kube !== undefined) return undefined;
  if (process.platform !== 'linux') {
    const problem = 'no Kubernetes cluster is configured, and agents can run as local processes only on Linux';
    return { problem, fix: 'Set jobs.host to "kubernetes", or run an orchestrator on Linux.' };
  }
  // Without a sandbox, an agent could read the node's keys, so only an explicit choice allows that.
  return jobs.host === 'node' || isInstalled('bwrap') ? undefined : NO_SANDBOX;
}

/** The agents that a node chooses by default. */
const AGENT_PACKAGES = new Map([
  ['claude', '@anthropic-ai/claude-code'],
  ['pi', '@earendil-works/pi-coding-agent'],
]);

function describeMissingAgent(agent: string): RunProblem {
  const name = AGENT_PACKAGES.get(agent);
  const install = name === undefined ? 'Install that coding agent' : `Run \`npm install --global ${name}\``;
  return {
    problem: `the program ${agent} was not found in the node's PATH`,
    fix: `${install} there, or set \`jobs.agent\` and restart the node.`,
  };
}

async function findSandboxProblem(agent: string): Promise<RunProblem | undefined> {
  const { resolveJobPaths } = await import('../../adapters/sandbox/launcher/programs.ts');
  try {
    await resolveJobPaths([], [agent]);
    return undefined;
  } catch (error) {
    const { message, fix } = asMeshError(error);
    return { problem: message, fix };
  }
}

function isInstalled(program: string): boolean {
  return (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(resolve(folder, program)));
}

function createRefusingJobs(found: RunProblem): Jobs {
  const problem = `${found.problem}: ${found.fix.replace(/^./, (first) => first.toLowerCase()).slice(0, -1)}`;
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
