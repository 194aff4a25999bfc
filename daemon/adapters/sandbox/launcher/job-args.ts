import { basename, delimiter, dirname, join } from 'node:path';
import { JOB_PATHS, type JobSpec } from '#roles/ports/runs/jobs.ts';
import { buildCaVariables, CA_BUNDLE_FILE } from '../../network/child-variables.ts';
import {
  type BubblewrapLimits,
  buildBubblewrapArgs,
  buildCommandArgs,
  listRootOnlyPaths,
  SANDBOX_HOME,
  type SandboxPaths,
} from '../shared/bubblewrap-args.ts';
import type { JobDirectories } from './job-directories.ts';
import { PROGRAMS_DIR } from './programs.ts';

/** Read after the agent has ended. */
const LEFT_FILE = `${JOB_PATHS.STATE_DIR}/left`;

export interface JobInput {
  readonly order: Pick<JobSpec, 'env' | 'secrets' | 'authorities'>;
  /** Values of `envFromSecrets`. */
  readonly fromSecrets: Readonly<Record<string, string>>;
  readonly folders: JobDirectories;
}

export interface JobArgs extends JobInput {
  readonly places: SandboxPaths;
}

/**
 * Returns the arguments of bubblewrap. The job's directories are mounted where `container.sh` expects them, and the job has
 * the machine's network, for git and the model gateway.
 */
export function buildJobArgs({ order, fromSecrets, folders, places }: JobArgs): string[] {
  const { CONFIG_DIR, WORKSPACE_DIR, STATE_DIR, GIT_SECRETS_DIR } = JOB_PATHS;
  const mounts = [
    '--ro-bind',
    folders.config,
    CONFIG_DIR,
    '--ro-bind',
    folders.gitSecrets,
    GIT_SECRETS_DIR,
    '--bind',
    folders.workspace,
    WORKSPACE_DIR,
    '--bind',
    folders.state,
    STATE_DIR,
    '--bind',
    folders.home,
    SANDBOX_HOME,
    '--bind',
    folders.tmp,
    '/tmp',
  ];
  const env = {
    ...buildCaEnv(order, CONFIG_DIR),
    ...order.env,
    ...fromSecrets,
    ...order.secrets,
    LEFT_FILE,
    PATH: PROGRAMS_DIR,
  };
  return buildBubblewrapArgs({ places, hostname: 'run', network: 'machine', mounts, workDir: WORKSPACE_DIR, env });
}

/** @param user see `buildCommandArgs` */
export function buildJobCommand(limits: BubblewrapLimits, user: number | undefined, places: SandboxPaths): string[] {
  // Low priority, so that the node stays responsive to webhooks while agents compile.
  const argv = ['nice', '-n', '10', 'bash', `${JOB_PATHS.CONFIG_DIR}/container.sh`];
  return buildCommandArgs({ limits, user, rootOnlyPaths: listRootOnlyPaths(places), argv });
}

/**
 * Returns the whole environment of a job without bubblewrap: the real paths of its directories, and the node's own `PATH`.
 */
export function buildBareEnv({ order, fromSecrets, folders }: JobInput): Record<string, string> {
  const { config, workspace, state, gitSecrets, home, tmp } = folders;
  return {
    ...buildCaEnv(order, config),
    LANG: 'C.UTF-8',
    CI: 'true',
    ...order.env,
    ...fromSecrets,
    ...order.secrets,
    CONFIG_DIR: config,
    WORKSPACE_DIR: workspace,
    STATE_DIR: state,
    GIT_SECRETS_DIR: gitSecrets,
    LEFT_FILE: join(state, basename(LEFT_FILE)),
    HOME: home,
    TMPDIR: tmp,
    PATH: [dirname(process.execPath), process.env.PATH].join(delimiter),
  };
}

function buildCaEnv({ authorities }: JobInput['order'], configDir: string): Record<string, string> {
  return authorities === undefined ? {} : buildCaVariables(join(configDir, CA_BUNDLE_FILE));
}
