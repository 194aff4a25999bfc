import type { SandboxCommand } from '../../roles/ports/workspace.ts';
import {
  type BubblewrapLimits,
  bubblewrapArgs,
  commandArgs,
  INPUT_FD,
  memoryFolder,
  SANDBOX_HOME,
  type SandboxPlaces,
} from '../sandbox/bubblewrap-args.ts';

/** Limits for a command of a repository. */
export interface SandboxLimits extends BubblewrapLimits {
  /** Room for new files: in the copy of the repository, in /tmp and beside the packages, each. */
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

export const WORK = '/work';
/** Packages for the tests that do not belong among the repository's files. */
export const PACKAGES = '/opt/packages';
/** Created just before the command starts: newer files are the command's own. */
const BEGUN = '/tmp/.begun';
/** Times of files advance in steps of milliseconds, and a report of the same step would not be newer. */
const NEXT_TICK = `until : > /tmp/.tick && [ -n "$(find /tmp/.tick -newer ${BEGUN})" ]; do :; done`;
/**
 * Unpacks the files of the repository from a tar archive, because the user inside cannot enter the folders that hold
 * them.
 */
const UNPACK = `tar -x -f - -C / <&${INPUT_FD} && : > ${BEGUN} && ${NEXT_TICK}`;
export const REPORT_BYTES = 8 * 2 ** 20;
const REPORTS = `find ${WORK} /tmp -type f -name 'TEST-*.xml' -cnewer ${BEGUN} -exec cat {} + | head -c ${REPORT_BYTES}`;
const HOME_BYTES = 64 * 2 ** 20;

export interface SandboxPlan {
  /** Size of the files that are copied to the repository's folder. */
  readonly treeBytes: number;
  /** Size of the packages that are copied to `PACKAGES`. */
  readonly packageBytes?: number;
  readonly env?: Readonly<Record<string, string>>;
  readonly limits: SandboxLimits;
  readonly places: SandboxPlaces;
}

/** The build cache is in /tmp, which has more room than the home folder. */
const ENV = { GOCACHE: '/tmp/go-cache', GOTOOLCHAIN: 'local', GOPROXY: 'off' };

/** Returns the arguments of bubblewrap: an empty home, a folder for the copy of the repository, and no network. */
export function sandboxArgs({ treeBytes, packageBytes, env = {}, limits, places }: SandboxPlan): string[] {
  const { diskBytes } = limits;
  const mounts = [
    ...memoryFolder('/tmp', diskBytes),
    ...memoryFolder(SANDBOX_HOME, HOME_BYTES),
    ...memoryFolder(WORK, treeBytes + diskBytes),
    ...(packageBytes === undefined ? [] : memoryFolder(PACKAGES, packageBytes + diskBytes)),
  ];
  return bubblewrapArgs({
    places,
    hostname: 'sandbox',
    network: 'none',
    mounts,
    workDir: WORK,
    env: { ...ENV, ...env },
  });
}

export function sandboxCommand(
  limits: SandboxLimits,
  { argv, folder, timeoutMs }: Pick<SandboxCommand, 'argv' | 'folder'> & { readonly timeoutMs: number },
  user: number | undefined,
  closed: readonly string[] = [],
): string[] {
  const seconds = Math.ceil(timeoutMs / 1_000) + 1;
  const bounds = [`--nproc=${limits.processes}`, `--cpu=${seconds}`];
  const within = folder === undefined ? argv : ['sh', '-c', 'cd -- "$0" && exec "$@"', `./${folder}`, ...argv];
  return commandArgs({ limits, bounds, user, closed, first: UNPACK, last: REPORTS, argv: within });
}
