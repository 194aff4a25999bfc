import { execFile } from 'node:child_process';
import { glob, realpath } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { compareVersions } from '#lib/versions.ts';
import type { Toolchain } from './bubblewrap-args.ts';
import { type HostEnvironment, toToolchain } from './toolchains.ts';

export type RuntimeKind = 'node' | 'bun' | 'python' | 'go' | 'rust' | 'java';

/** One version of a language that is installed on this machine. */
export interface InstalledRuntime {
  readonly kind: RuntimeKind;
  /** Only numbers, such as `3.11.7`. */
  readonly version: string;
  /** Absolute path of the interpreter or compiler. */
  readonly program: string;
  /** What a sandbox needs for it. Absent for the default, which every sandbox has. */
  readonly toolchain?: Toolchain;
  readonly isDefault: boolean;
}

interface RuntimeLayout {
  readonly program: string;
  /** Arguments that print the version. */
  readonly versionArgs: readonly string[];
  /** Pattern of a path that every installation has beside its bin directory. */
  readonly marker: string;
  /** Its names in mise, asdf and the tool cache of CI runners. */
  readonly names: string;
  /** Patterns of the directories in which other version managers install it. */
  readonly roots: readonly string[];
  /** Patterns of further programs. */
  readonly programs?: readonly string[];
  /** Matches a program in the node's own `PATH` whose installation has a directory to itself. */
  readonly dedicated?: RegExp;
}

const LAYOUTS: Readonly<Record<RuntimeKind, RuntimeLayout>> = {
  node: {
    program: 'node',
    versionArgs: ['--version'],
    marker: 'include/node',
    names: '{node,nodejs}',
    roots: ['~/.nvm/versions/node/*', '~/.local/share/fnm/node-versions/*/installation', '~/.volta/tools/image/node/*'],
  },
  bun: { program: 'bun', versionArgs: ['--version'], marker: 'bin/bun', names: 'bun', roots: [] },
  python: {
    program: 'python3',
    versionArgs: ['--version'],
    // A virtual environment does not have this package.
    marker: 'lib/python3*/venv',
    names: '{python,Python}',
    roots: ['~/.pyenv/versions/*', '~/.local/share/uv/python/*'],
    programs: ['/usr/{,local/}bin/python3.{[0-9],[0-9][0-9]}'],
    dedicated: /\/c?python[^/]*(?:\/\d[^/]*(?:\/(?:x64|arm64))?)?\/bin\/[^/]+$/i,
  },
  go: {
    program: 'go',
    versionArgs: ['version'],
    marker: 'pkg/tool',
    names: '{go,golang}',
    roots: ['~/sdk/go*', '/usr/lib/go-*'],
  },
  rust: {
    program: 'rustc',
    versionArgs: ['--version'],
    marker: 'lib/rustlib',
    names: 'rust',
    roots: ['{~/.,/usr/local/}rustup/toolchains/*'],
  },
  java: {
    program: 'java',
    versionArgs: ['-version'],
    marker: 'lib/modules',
    names: '{java,Java_*}',
    roots: ['/usr/lib/jvm/*', '/opt/java/*', '~/.sdkman/candidates/java/*'],
  },
};
const SANDBOX_NODE = '/opt/node/bin/node';
const VERSION_TIMEOUT_MS = 10_000;

/**
 * Lists the installed versions of a language: the default first, then the newest first. Only directories that are
 * dedicated to the language count, because the surroundings of a program elsewhere may be private.
 * @param hidden directories that no toolchain may contain
 * @param host with the `PATH` of a sandbox, which decides the default
 * @param ownPath the `PATH` of this process
 */
export async function findRuntimes(
  kind: RuntimeKind,
  hidden: readonly string[],
  { path, home }: HostEnvironment,
  ownPath = process.env.PATH ?? '',
): Promise<readonly InstalledRuntime[]> {
  const { program: name, marker, names, roots, programs = [], dedicated } = LAYOUTS[kind];
  const managed = [`~/{.local/share/mise,.asdf}/installs/${names}/*{,/go}`, `/opt/hostedtoolcache/${names}/*/*`];
  const patterns = [...[...roots, ...managed].map((root) => `${root.replace('~', home)}/bin/${name}`), ...programs];
  const search = (folders: string) => resolveAll(folders.split(delimiter).map((folder) => join(folder, name)));
  const inPath = await search(path);
  const own = (await search(ownPath)).filter((each) => dedicated?.test(each) && dirname(dirname(each)) !== home);
  const standard = kind === 'node' ? process.execPath : inPath[0];
  const others: InstalledRuntime[] = [];
  for (const program of new Set([...inPath, ...own, ...(await resolveAll(await Array.fromAsync(glob(patterns))))])) {
    const toolchain = program === standard ? undefined : await toToolchain(program, marker, hidden);
    const version = toolchain && (await readVersion(kind, program));
    if (version !== undefined) others.push({ kind, version, program, toolchain, isDefault: false });
  }
  others.sort((a, b) => compareVersions(b.version, a.version));
  const version = standard && (await readVersion(kind, standard));
  if (!standard || !version) return others;
  return [{ kind, version, program: kind === 'node' ? SANDBOX_NODE : standard, isDefault: true }, ...others];
}

async function resolveAll(paths: readonly string[]): Promise<string[]> {
  const resolved = await Promise.all(paths.map((path) => realpath(path).catch(() => undefined)));
  return resolved.filter((path) => path !== undefined);
}

/** Runs outside any repository, whose files could make the program start another one. */
async function readVersion(kind: RuntimeKind, program: string): Promise<string | undefined> {
  if (program === process.execPath) return process.versions.node;
  const options = { cwd: '/', env: { GOTOOLCHAIN: 'local' }, timeout: VERSION_TIMEOUT_MS };
  const result = await promisify(execFile)(program, [...LAYOUTS[kind].versionArgs], options).catch(() => undefined);
  return /\d+(?:\.\d+){0,2}/.exec(`${result?.stdout} ${result?.stderr}`)?.[0];
}
