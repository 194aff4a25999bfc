import { existsSync } from 'node:fs';
import { glob, readFile, realpath } from 'node:fs/promises';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import type { Mount, Toolchain } from './bubblewrap-args.ts';
import { PROGRAM_KINDS, type ProgramKind } from './program-kinds.ts';
import { canMount, findRootOnlyPart, isReachable } from './root-only.ts';

/** Searched by every command in a sandbox. */
export const STANDARD_BIN_DIRS = ['/usr/local/bin', '/usr/bin', '/bin'];
/** The directories of an installation that hold programs and libraries. Settings and neighbours stay outside. */
const USUAL_PARTS = '{bin,include,lib,lib64,libexec}';
/** A home, or the directory in which its user installs many things. */
const PERSONAL_DIR = /^\/(?:root|home\/[^/]+)$|\/\.local$/;
/** Target of the link `npm` in an installation of Node. */
const NPM_CLI_PATH = /\/lib\/node_modules\/npm\/bin\/npm-cli\.js$/;
const LOADER_SETTINGS = '/etc/ld.so.conf{,.d/*.conf}';

export interface Host {
  /** The `PATH` of the user's shell. */
  readonly path: string;
  readonly home: string;
  /** Directories that no sandbox may see. */
  readonly hidden: readonly string[];
}

/** Omits the directories of `PATH` that belong to the current repository, whose programs must not run unconfined. */
export function listPathDirs({ path }: Host): string[] {
  return path.split(delimiter).filter((dir) => isAbsolute(dir) && !dir.includes('/node_modules/'));
}

/** Whether every sandbox has this path. */
export function isSystemPath(path: string): boolean {
  return /^\/(?:usr|etc\/alternatives|s?bin|lib(?:32|64|x32)?)\//.test(path);
}

export function isAtOrInside(path: string, dir: string): boolean {
  return join(path, '/').startsWith(join(dir, '/'));
}

/**
 * Returns what a sandbox needs for the installation of a program; undefined if there is none that may be mounted.
 * @param program a path without links
 */
export async function toToolchain(program: string, kind: ProgramKind, host: Host): Promise<Toolchain | undefined> {
  const bin = dirname(program.replace(NPM_CLI_PATH, '/bin/npm'));
  const root = dirname(bin);
  if ((await listMatches(kind.marker, root)).length === 0) return undefined;
  if (isSystemPath(program)) return { bin };
  if (!bin.endsWith('/bin') || (await isPrivate(root, host))) return undefined;
  const parts: string[] = [];
  for (const part of await listMatches([USUAL_PARTS, ...(kind.parts ?? [])], root))
    if (await isOpenPart(join(root, part), root)) parts.push(part);
  if (!parts.includes('bin')) return undefined;
  const mount = await toMount(root, host);
  return mount && { bin, mount: { ...mount, parts: parts.sort() } };
}

/** Returns undefined if the file or directory must not or cannot be mounted. */
export async function toMount(path: string, { hidden }: Host): Promise<Mount | undefined> {
  if (hidden.some((dir) => isAtOrInside(dir, path) || isAtOrInside(path, dir))) return undefined;
  if (await isReachable(path)) return { path };
  return (await canMount()) ? { path, isRootOnly: true } : undefined;
}

/** Returns the installations of compilers from which the dynamic loader takes libraries, also for other programs. */
export async function findLoaderMounts(host: Host): Promise<Mount[]> {
  const files = await listMatches(LOADER_SETTINGS, '/');
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')));
  const mounts: Mount[] = [];
  for (const line of texts.join('\n').match(/^\/\S+/gm) ?? []) {
    const dir = await realpath(line).catch(() => line);
    const toolchain = await toToolchain(join(dir, '../bin/cc'), PROGRAM_KINDS.c, host);
    if (toolchain?.mount) mounts.push(toolchain.mount);
  }
  return mounts;
}

/** A mount follows links, which may lead anywhere. It fails behind a directory that only root may enter. */
async function isOpenPart(path: string, root: string): Promise<boolean> {
  const real = await realpath(path).catch(() => '');
  if (!real.startsWith(`${root}/`)) return false;
  const closed = await findRootOnlyPart(dirname(real));
  return closed === undefined || !isAtOrInside(closed, root);
}

/** A home or a checkout remains private even if a toolchain was installed into it. */
async function isPrivate(root: string, { home }: Host): Promise<boolean> {
  const realHome = await realpath(home).catch(() => home);
  return isAtOrInside(realHome, root) || PERSONAL_DIR.test(root) || existsSync(join(root, '.git'));
}

function listMatches(patterns: string | readonly string[], cwd: string): Promise<string[]> {
  return Array.fromAsync(glob(patterns, { cwd }));
}
