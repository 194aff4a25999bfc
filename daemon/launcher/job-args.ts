import { basename, delimiter, dirname, join } from 'node:path';
import { JOB_PLACES, type JobOrder } from '../../roles/ports/jobs.ts';
import { CA_BUNDLE_FILE, caVariables } from '../network/child-variables.ts';
import {
  type BubblewrapLimits,
  bubblewrapArgs,
  commandArgs,
  SANDBOX_HOME,
  type SandboxPlaces,
} from '../sandbox/bubblewrap-args.ts';
import type { JobFolders } from './job-folder.ts';
import type { ShownProgram } from './programs.ts';

/** Folder in the sandbox with links to the agent's programs. */
const PROGRAMS = '/opt/agent';
/** Read after the agent has ended. */
const LEFT_FILE = `${JOB_PLACES.STATE_DIR}/left`;

export interface JobInput {
  readonly order: Pick<JobOrder, 'env' | 'secrets' | 'authorities'>;
  /** Values of `envFromSecrets`. */
  readonly fromSecrets: Readonly<Record<string, string>>;
  readonly folders: JobFolders;
}

export interface JobArgs extends JobInput {
  readonly places: SandboxPlaces;
  readonly programs: readonly ShownProgram[];
}

/**
 * Returns the arguments of bubblewrap. The job's folders are mounted where `container.sh` expects them, and the job has
 * the machine's network, for git and the model gateway.
 */
export function jobArgs({ order, fromSecrets, folders, places, programs }: JobArgs): string[] {
  const { CONFIG_DIR, WORKSPACE_DIR, STATE_DIR, GIT_SECRETS_DIR } = JOB_PLACES;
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
    ...programs.flatMap(({ name, program, shown }) => [
      '--ro-bind',
      shown,
      shown,
      '--symlink',
      program,
      `${PROGRAMS}/${name}`,
    ]),
  ];
  const env = {
    ...authoritiesOf(order, CONFIG_DIR),
    ...order.env,
    ...fromSecrets,
    ...order.secrets,
    LEFT_FILE,
    PATH: PROGRAMS,
  };
  return bubblewrapArgs({ places, hostname: 'run', network: 'machine', mounts, workDir: WORKSPACE_DIR, env });
}

/** @param user see `commandArgs` */
export function jobCommand(limits: BubblewrapLimits, user: number | undefined): string[] {
  // Low priority, because the node answers webhooks while agents compile.
  return commandArgs({ limits, user, argv: ['nice', '-n', '10', 'bash', `${JOB_PLACES.CONFIG_DIR}/container.sh`] });
}

/**
 * Returns the whole environment of a job without bubblewrap: the real paths of its folders, and the node's own `PATH`.
 */
export function bareEnv({ order, fromSecrets, folders }: JobInput): Record<string, string> {
  const { config, workspace, state, gitSecrets, home, tmp } = folders;
  return {
    ...authoritiesOf(order, config),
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

function authoritiesOf({ authorities }: JobInput['order'], configDir: string): Record<string, string> {
  return authorities === undefined ? {} : caVariables(join(configDir, CA_BUNDLE_FILE));
}
