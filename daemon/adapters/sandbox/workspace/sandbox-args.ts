import { availableParallelism } from 'node:os';
import type { SandboxCommand } from '#roles/ports/code/workspace.ts';
import {
  type BubblewrapLimits,
  buildBubblewrapArgs,
  buildCommandArgs,
  SANDBOX_HOME,
  type SandboxPaths,
  tmpfsArgs,
} from '../shared/bubblewrap-args.ts';

/** Limits for a command of a repository. */
export interface SandboxLimits extends BubblewrapLimits {
  /** Space for new files, each in the working tree, in /tmp, in /var/tmp and in the packages directory. */
  readonly diskBytes: number;
  /** Time limit for one command, in milliseconds. */
  readonly timeMs: number;
}

export const DEFAULT_SANDBOX_LIMITS: SandboxLimits = {
  memoryBytes: 2 * 2 ** 30,
  processes: 256,
  diskBytes: 512 * 2 ** 20,
  fileBytes: 256 * 2 ** 20,
  openFiles: 1_024,
  timeMs: 10 * 60_000,
};

/** Space of an installation, in memory, unless `diskBytes` is more. Applies inside the working tree, and again outside it. */
export const PACKAGE_ROOM_BYTES = 3 * 2 ** 30;

export const WORK_DIR = '/work';
/** Packages for the tests that do not belong among the repository's files. */
export const PACKAGES_DIR = '/opt/packages';
/** Created just before the command starts: newer files are the command's own. */
export const START_MARKER = '/tmp/.begun';
/** File timestamps advance in steps of milliseconds, and a report written in the same step would not be newer. */
const WAIT_FOR_NEXT_TICK = `until : > /tmp/.tick && [ -n "$(find /tmp/.tick -newer ${START_MARKER})" ]; do :; done`;
/** Blocks of 512 bytes that tar reads or writes at once. Its default of 20 costs many system calls. */
export const TAR_BLOCKS = 256;
/**
 * Unpacks the repository from concatenated tar archives on the standard input, because the sandbox user cannot enter
 * the source directories.
 */
export const UNPACK = `tar -x -i -b ${TAR_BLOCKS} -f - -C / && exec </dev/null && : > ${START_MARKER} && ${WAIT_FOR_NEXT_TICK}`;
export const MAX_REPORT_BYTES = 8 * 2 ** 20;
export const COLLECT_REPORTS = `find ${WORK_DIR} /tmp -type f -name 'TEST-*.xml' -cnewer ${START_MARKER} -exec cat {} + | head -c ${MAX_REPORT_BYTES}`;
/**
 * Writes what an installation leaves for later commands, without unreadable files. Fails if the archive is truncated.
 * Exit code 1 of tar only means that a file changed meanwhile.
 */
export const PACK = `tar -c --ignore-failed-read -b ${TAR_BLOCKS} -f - -C / ${[WORK_DIR, PACKAGES_DIR, SANDBOX_HOME].map((path) => path.slice(1)).join(' ')} || [ $? = 1 ]`;
export const DEFAULT_OUTPUT_TAIL_BYTES = 65_536;
export const HOME_BYTES = 64 * 2 ** 20;

export interface SandboxPlan {
  /** Size of the files that are copied to the working tree. */
  readonly treeBytes: number;
  /** Size of the packages that are copied to `PACKAGES_DIR`. */
  readonly packageBytes?: number;
  /** Space for new files in each directory. `limits.diskBytes` is the minimum. */
  readonly roomBytes?: number;
  /** Path inside → Unix socket of the node. */
  readonly sockets?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly limits: SandboxLimits;
  readonly places: SandboxPaths;
}

/** The build cache is in /tmp, which has more space than the home directory. */
const ENV = { GOCACHE: '/tmp/go-cache', GOTOOLCHAIN: 'local', GOPROXY: 'off' };
/** Compilers start one job per core by default, which exceeds the limits of a sandbox on a large machine. */
const MEMORY_PER_JOB_BYTES = 512 * 2 ** 20;

/** Returns the variables of every command, unless its installation sets others. */
export function buildCompilerEnv({ memoryBytes }: SandboxLimits, cores: number): Record<string, string> {
  const jobs = String(Math.min(cores, Math.ceil(memoryBytes / MEMORY_PER_JOB_BYTES)));
  return { ...ENV, GOMAXPROCS: jobs, CARGO_BUILD_JOBS: jobs };
}

/** Returns the arguments of bubblewrap: an empty home, a directory for the copy of the repository, and no network. */
export function buildSandboxArgs({
  treeBytes,
  packageBytes,
  roomBytes = 0,
  sockets = {},
  env = {},
  limits,
  places,
}: SandboxPlan): string[] {
  const diskBytes = Math.max(limits.diskBytes, roomBytes);
  const mounts = [
    ...tmpfsArgs('/tmp', diskBytes),
    ...tmpfsArgs('/var/tmp', diskBytes),
    ...tmpfsArgs(SANDBOX_HOME, HOME_BYTES),
    ...tmpfsArgs(WORK_DIR, treeBytes + diskBytes),
    ...(packageBytes === undefined ? [] : tmpfsArgs(PACKAGES_DIR, packageBytes + diskBytes)),
    ...Object.entries(sockets).flatMap(([inside, outside]) => ['--ro-bind', outside, inside]),
  ];
  return buildBubblewrapArgs({
    places,
    hostname: 'sandbox',
    network: 'none',
    mounts,
    workDir: WORK_DIR,
    env: { ...buildCompilerEnv(limits, availableParallelism()), ...env },
  });
}

export function buildSandboxCommand(
  limits: SandboxLimits,
  { argv, folder, timeoutMs }: Pick<SandboxCommand, 'argv' | 'folder'> & { readonly timeoutMs: number },
  user: number | undefined,
  rootOnlyPaths: readonly string[] = [],
  after = COLLECT_REPORTS,
): string[] {
  const seconds = Math.ceil(timeoutMs / 1_000) + 1;
  const bounds = [`--nproc=${limits.processes}`, `--cpu=${seconds}`];
  const argvInFolder = folder === undefined ? argv : ['sh', '-c', 'cd -- "$0" && exec "$@"', `./${folder}`, ...argv];
  return buildCommandArgs({
    limits,
    bounds,
    user,
    rootOnlyPaths,
    before: UNPACK,
    after,
    argv: argvInFolder,
  });
}
