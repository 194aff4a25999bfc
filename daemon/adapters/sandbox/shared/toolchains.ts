import { execFile } from 'node:child_process';
import { glob, realpath, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, join, sep } from 'node:path';
import { promisify } from 'node:util';
import { PRIVATE_MOUNTS, type Toolchain } from './bubblewrap-args.ts';

/**
 * Program of each toolchain → path that every installation has beside its bin directory. The path distinguishes a
 * toolchain from a lone program, whose surroundings in a home directory must not be exposed.
 */
const TOOLCHAIN_MARKERS: Readonly<Record<string, string>> = {
  go: 'pkg/tool',
  cargo: 'lib/rustlib',
  java: 'lib/modules',
  mvn: 'boot',
  gradle: 'init.d',
  npm: 'lib/node_modules/npm',
};
/** Default installation directories of the toolchains. */
const DEFAULT_INSTALL_DIRS = [
  '/usr/local/go/bin',
  '~/go/bin',
  '~/.cargo/bin',
  '~/sdk/go/bin',
  '~/.local/go/bin',
  '/opt/go/bin',
];
/** Searched by every command in a sandbox. */
export const STANDARD_BIN_DIRS = ['/usr/local/bin', '/usr/bin', '/bin'];
const PROGRAM_TIMEOUT_MS = 5_000;
/** Target of the link `npm` in a separate Node installation. */
const NPM_CLI_PATH = '/lib/node_modules/npm/bin/npm-cli.js';

export interface HostEnvironment {
  /** Same format as `PATH`. */
  readonly path: string;
  readonly home: string;
}

/**
 * Finds toolchains that this process can use but a sandbox would not have.
 * @param hidden directories that no toolchain may contain
 */
export async function findToolchains(
  hidden: readonly string[],
  { path, home }: HostEnvironment = { path: process.env.PATH ?? '', home: homedir() },
): Promise<readonly Toolchain[]> {
  const folders = [...path.split(delimiter), ...DEFAULT_INSTALL_DIRS.map((folder) => folder.replace('~', home))];
  const found: Toolchain[] = [];
  for (const [name, markerPath] of Object.entries(TOOLCHAIN_MARKERS)) {
    const program = await locateProgram(folders, name);
    const toolchain = program === undefined ? undefined : await toToolchain(program, markerPath, hidden);
    if (toolchain !== undefined) found.push(toolchain);
  }
  return found;
}

/**
 * Returns what a sandbox needs for a program; undefined if that must not or cannot be mounted.
 * @param program a path without links
 * @param markerPath pattern of a path that the toolchain has beside its bin directory
 */
export async function toToolchain(
  program: string,
  markerPath: string,
  hidden: readonly string[],
): Promise<Toolchain | undefined> {
  const [bin, root] = [dirname(program), dirname(dirname(program))];
  if (program.startsWith('/usr/')) return { bin };
  if (!(await isToolchain(root, markerPath, hidden))) return undefined;
  if (await isReachable(root)) return { bin, mountPath: root };
  return (await canMount()) ? { bin, mountPath: root, isRootOnly: true } : undefined;
}

/** Returns undefined also for a program that every sandbox finds anyway. */
async function locateProgram(folders: readonly string[], name: string): Promise<string | undefined> {
  for (const folder of folders.filter((each) => each !== '')) {
    const program = await realpath(join(folder, name)).catch(() => undefined);
    if (program !== undefined && STANDARD_BIN_DIRS.includes(folder)) return undefined;
    if (program?.endsWith(NPM_CLI_PATH) === true) return `${program.slice(0, -NPM_CLI_PATH.length)}/bin/npm`;
    if (program?.endsWith(`${sep}rustup`) === true) return resolveWithRustup(program, name);
    if (program !== undefined) return program;
  }
  return undefined;
}

/** Asks rustup for the real program: the one in PATH only selects a toolchain. */
async function resolveWithRustup(program: string, name: string): Promise<string | undefined> {
  try {
    const { stdout } = await promisify(execFile)(program, ['which', name], { timeout: PROGRAM_TIMEOUT_MS });
    return stdout.trim();
  } catch {
    return undefined;
  }
}

async function isToolchain(root: string, markerPath: string, hidden: readonly string[]): Promise<boolean> {
  if (hidden.some((each) => `${each}${sep}`.startsWith(`${root}${sep}`))) return false;
  return (await Array.fromAsync(glob(markerPath, { cwd: root }))).length > 0;
}

/** Returns whether a sandbox can mount the absolute path. A node that runs as root starts commands as another user. */
export async function isReachable(path: string): Promise<boolean> {
  return (await findRootOnlyPart(path)) === undefined;
}

/** Returns the path itself, or else the nearest directory above it, if it keeps out the user of a sandbox. */
export async function findRootOnlyPart(path: string): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  for (let part = path; part !== '/'; part = dirname(part)) {
    if (((await stat(part)).mode & 0o001) === 0) return part;
  }
  return undefined;
}

/** Returns whether this process may mount. Root in a container often may not. */
export async function canMount(): Promise<boolean> {
  const [program, ...args] = PRIVATE_MOUNTS;
  return promisify(execFile)(program, [...args, 'mount', '-t', 'tmpfs', 'none', '/mnt'], {
    timeout: PROGRAM_TIMEOUT_MS,
  }).then(
    () => true,
    () => false,
  );
}
