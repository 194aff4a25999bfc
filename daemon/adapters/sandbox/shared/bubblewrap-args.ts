import { join } from 'node:path';

/** Limits for the processes of one sandbox. Higher limits leave less for everything else on the machine. */
export interface BubblewrapLimits {
  /** Anonymous memory of all processes together; also the limit for each single process. */
  readonly memoryBytes: number;
  /** Running at the same time. */
  readonly processes: number;
  /** Size of one file. */
  readonly fileBytes: number;
  readonly openFiles: number;
}

/** A file or an installation that a sandbox gets read-only, at the path that it has on this machine. */
export interface Mount {
  readonly path: string;
  /** Only these entries of the directory are mounted. */
  readonly parts?: readonly string[];
  /** Only root can reach the path (`SandboxCommand.rootOnlyPaths`). */
  readonly isRootOnly?: boolean;
}

/** Toolchain of a programming language. */
export interface Toolchain {
  /** Directory with its programs. */
  readonly bin: string;
  /** Absent if every sandbox has the toolchain. */
  readonly mount?: Mount;
}

/** Paths of this machine that a sandbox mounts or hides. */
export interface SandboxPaths {
  /** Node executable, mounted without its directory. */
  readonly node: string;
  /** Only root can enter the directory of `node` (`SandboxCommand.rootOnlyPaths`). */
  readonly isNodeRootOnly?: boolean;
  /** `/bin` and similar: links into /usr, with their target, or separate directories. */
  readonly roots: readonly { readonly path: string; readonly linksTo?: string }[];
  /** Directories that must stay invisible even below a mounted one: the node's data. */
  readonly hidden: readonly string[];
  /** Additional entries of /etc, without which a program in /usr does not start. Default: none. */
  readonly etc?: readonly string[];
  /** Installations and programs outside /usr. Default: none. */
  readonly mounts?: readonly Mount[];
  /** Maps each link to create to its target. Default: none. */
  readonly links?: Readonly<Record<string, string>>;
  /** Searched before the system's directories, whose programs may be older. Default: none. */
  readonly binDirs?: readonly string[];
}

export interface SandboxRoot {
  readonly places: SandboxPaths;
  readonly hostname: string;
  /** machine: everything that this machine can reach, including itself · none: an empty loopback interface */
  readonly network: 'machine' | 'none';
  /** Arguments that mount the files to work on. */
  readonly mounts: readonly string[];
  readonly workDir: string;
  /**
   * Added to `HOME`, `TMPDIR`, `LANG`, `CI` and `PATH`, which are always set. A given `PATH` is searched before the
   * machine's.
   */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Entries of /etc that are mounted if the machine has them: links that select programs, library paths, certificates,
 * and the names of protocols and ports.
 */
const ETC_ENTRIES = [
  'alternatives',
  'ld.so.cache',
  'ld.so.conf',
  'ld.so.conf.d',
  'ssl/certs',
  'ca-certificates',
  'localtime',
  'nsswitch.conf',
  'protocols',
  'services',
  // Not Maven's settings.xml, which may hold passwords.
  'maven/m2.conf',
  'maven/logging',
];
const NETWORK_ETC_ENTRIES = ['resolv.conf', 'hosts'];
const UID = '1000';
export const SANDBOX_HOME = '/home/agent';
const NODE_FOLDER = '/opt/node/bin';
/** Has a link for each program of the user's shell. */
export const SHELL_PROGRAMS_DIR = '/opt/shell/bin';
const PATH = '/usr/local/bin:/usr/bin:/bin';
const SHM_BYTES = 64 * 2 ** 20;

export const ARGS_FD = 3;
export const STATUS_FD = 4;
/** Files that bubblewrap copies from the given descriptors. */
export const PASSWD_FD = 5;
export const GROUP_FD = 6;
/** Socket between this process and the first process inside. */
export const INPUT_FD = 7;
export const HOSTS_FD = 8;
/** Messages on `INPUT_FD`. Ready: the first process inside now ends with its parent. Go: the command may start. */
const READY = 'ready';
export const GO = 'go';
export const PASSWD = `agent:x:${UID}:${UID}::${SANDBOX_HOME}:/bin/sh\n`;
/** Lets tests reach their servers as `localhost`. With a network, the machine's own /etc/hosts is mounted instead. */
export const HOSTS = '127.0.0.1 localhost sandbox\n::1 localhost\n';
export const GROUP = `agent:x:${UID}:\n`;

/**
 * Returns the arguments of bubblewrap. The root file system holds only /usr (read-only), Node and the given mounts. The
 * command sees no other processes, gets only the given environment and cannot create namespaces.
 */
export function buildBubblewrapArgs({ places, hostname, network, mounts, workDir, env = {} }: SandboxRoot): string[] {
  const etc = [...ETC_ENTRIES, ...(places.etc ?? []), ...(network === 'none' ? [] : NETWORK_ETC_ENTRIES)];
  const baseEnv = { HOME: SANDBOX_HOME, TMPDIR: '/tmp', LANG: 'C.UTF-8', CI: 'true' };
  const { links = {}, binDirs = [] } = places;
  const path = [...(env.PATH === undefined ? [] : [env.PATH]), NODE_FOLDER, ...binDirs, PATH];
  return [
    '--unshare-user',
    '--unshare-ipc',
    '--unshare-pid',
    ...(network === 'none' ? ['--unshare-net'] : []),
    '--unshare-uts',
    '--unshare-cgroup-try',
    '--disable-userns',
    '--new-session',
    // The command's own shell is the first process inside: bubblewrap would tie one of its own to its parent only a
    // moment after the command has started.
    '--die-with-parent',
    '--as-pid-1',
    '--uid',
    UID,
    '--gid',
    UID,
    '--hostname',
    hostname,
    '--ro-bind',
    '/usr',
    '/usr',
    ...places.roots.flatMap(rootArgs),
    '--dir',
    '/etc',
    ...etc.flatMap((name) => ['--ro-bind-try', `/etc/${name}`, `/etc/${name}`]),
    ...(network === 'none' ? ['--ro-bind-data', String(HOSTS_FD), '/etc/hosts'] : []),
    '--ro-bind-data',
    String(PASSWD_FD),
    '/etc/passwd',
    '--ro-bind-data',
    String(GROUP_FD),
    '/etc/group',
    '--proc',
    '/proc',
    '--dev',
    '/dev',
    ...tmpfsArgs('/dev/shm', SHM_BYTES),
    '--remount-ro',
    '/dev',
    ...mounts,
    '--ro-bind-try',
    toMountSource(places.node, places),
    `${NODE_FOLDER}/node`,
    ...Object.entries(links).flatMap(([link, target]) => ['--symlink', target, link]),
    ...mountArgs(places),
    ...places.hidden
      .filter((path) => path.startsWith('/usr/'))
      .flatMap((path) => ['--tmpfs', path, '--remount-ro', path]),
    '--remount-ro',
    '/',
    '--chdir',
    workDir,
    '--clearenv',
    ...Object.entries({ ...baseEnv, ...env, PATH: path.join(':') }).flatMap((pair) => ['--setenv', ...pair]),
  ];
}

/** Mounts an empty directory in memory, which disappears with the sandbox. */
export function tmpfsArgs(path: string, bytes: number): string[] {
  return ['--size', String(bytes), '--tmpfs', path];
}

function rootArgs({ path, linksTo }: SandboxPaths['roots'][number]): string[] {
  return linksTo === undefined ? ['--ro-bind', path, path] : ['--symlink', linksTo, path];
}

/** Several programs may share an installation, which is mounted once. */
function mountArgs(places: SandboxPaths): string[] {
  const sources = (places.mounts ?? []).flatMap((mount) =>
    listMountedPaths(mount).map(
      (path) => [path, toMountSource(mount.path, places) + path.slice(mount.path.length)] as const,
    ),
  );
  // The user may remove an installation while the node runs.
  return [...new Map(sources)].flatMap(([path, source]) => ['--ro-bind-try', source, path]);
}

export function listMountedPaths({ path, parts = [''] }: Mount): string[] {
  return parts.map((part) => join(path, part));
}

function toMountSource(path: string, places: SandboxPaths): string {
  const index = listRootOnlyPaths(places).indexOf(path);
  return index < 0 ? path : `${MOUNT_POINT}/${index}`;
}

/** Returns the paths that root must mount where other users can read them. */
export function listRootOnlyPaths({ node, isNodeRootOnly, mounts = [] }: SandboxPaths): string[] {
  const dirs = new Set(mounts.flatMap(({ path, isRootOnly }) => (isRootOnly === true ? [path] : [])));
  return isNodeRootOnly === true ? [...dirs, node] : [...dirs];
}

/** Mount point that only the command and its child processes see. */
export const MOUNT_POINT = '/mnt';
const MOUNT_PATHS = `mount -t tmpfs -o mode=755 none ${MOUNT_POINT} || exit 1; n=0; while [ "$1" != -- ]; do if [ -d "$1" ]; then mkdir ${MOUNT_POINT}/$n; else : > ${MOUNT_POINT}/$n; fi && mount --bind "$1" ${MOUNT_POINT}/$n || exit 1; n=$((n+1)); shift; done; shift; exec "$@"`;
export const PRIVATE_MOUNTS = ['unshare', '--mount', '--propagation', 'private', '--'] as const;

export interface SandboxCommand {
  readonly limits: BubblewrapLimits;
  /** Additional options of `prlimit`. */
  readonly bounds?: readonly string[];
  /** User to switch to before bubblewrap starts. Required for root, which would own /proc/sys inside. */
  readonly user: number | undefined;
  /** Paths that the command needs but this user cannot reach: only root can mount them. */
  readonly rootOnlyPaths?: readonly string[];
  /** `sh` command that runs before `argv` and may read `INPUT_FD`. */
  readonly before?: string;
  /** `sh` command that runs after `argv`. Its output goes to `BubblewrapHandlers.onReport`. */
  readonly after?: string;
  /** Passed as arguments of `sh`, which therefore never interprets them. */
  readonly argv: readonly string[];
}

/**
 * Returns a shell script that waits for `go` before it runs the command. If this process has just been killed, no `go`
 * comes and nothing starts. The shell stays as the first process inside, which adopts orphans. One byte reports
 * that `before` has succeeded.
 */
function buildGatedScript(before: string, after: string): string {
  const gate = `echo ${READY} >&${INPUT_FD}; read -r go <&${INPUT_FD} && [ "$go" = ${GO} ] || exit 1`;
  // Only this shell can write to the socket: the command does not inherit the descriptor, and a socket cannot be opened
  // by its path in /proc.
  const end = `{ ${after}; } >&${INPUT_FD} 2>/dev/null </dev/null`;
  return `${gate}; ${before} || exit 1; echo >&${INPUT_FD}; exec ${HOSTS_FD}<&-; "$@" ${INPUT_FD}<&-; code=$?; ${end}; exit $code`;
}

/**
 * Returns the arguments of `choom`, which makes the kernel kill this command first when memory runs out. `prlimit` then
 * sets the kernel's limits and starts bubblewrap with the command.
 */
export function buildCommandArgs({
  limits,
  bounds = [],
  user,
  rootOnlyPaths = [],
  before = ':',
  after = ':',
  argv,
}: SandboxCommand): string[] {
  return [
    '-n',
    '1000',
    '--',
    'prlimit',
    '--core=0',
    `--nofile=${limits.openFiles}`,
    `--fsize=${limits.fileBytes}`,
    `--data=${limits.memoryBytes}`,
    '--msgqueue=0',
    '--memlock=65536',
    ...bounds,
    ...(rootOnlyPaths.length === 0 ? [] : ['--', ...PRIVATE_MOUNTS, 'sh', '-c', MOUNT_PATHS, 'sh', ...rootOnlyPaths]),
    ...(user === undefined ? [] : ['--', ...dropPrivilegesArgs(user)]),
    '--',
    'bwrap',
    '--args',
    String(ARGS_FD),
    '--json-status-fd',
    String(STATUS_FD),
    '--',
    '/bin/sh',
    '-c',
    buildGatedScript(before, after),
    'sh',
    ...argv,
  ];
}

/**
 * Switches to another user. The kernel checks ownership outside all namespaces: root in a namespace still owns root's
 * files, such as `/proc/sys`.
 */
function dropPrivilegesArgs(user: number): string[] {
  return ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--clear-groups', '--no-new-privs'];
}
