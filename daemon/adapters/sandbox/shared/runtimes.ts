import { execFile } from 'node:child_process';
import { glob, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { compareVersions } from '#lib/versions.ts';
import type { Toolchain } from './bubblewrap-args.ts';
import { PROGRAM_KINDS, type ProgramKind } from './program-kinds.ts';
import { type Host, isSystemPath, listPathDirs, STANDARD_BIN_DIRS, toToolchain } from './toolchains.ts';

export type RuntimeKind = 'node' | 'python' | 'go' | 'rust' | 'java';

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

/** Where further versions of a language are installed. */
interface RuntimeLayout {
  /** Its names in mise, asdf and the tool cache of CI runners. */
  readonly names: string;
  /** Patterns of the directories in which other version managers install it. */
  readonly roots: readonly string[];
  /** Patterns of further programs. */
  readonly programs?: readonly string[];
}

/** Node is not listed, because an installation downloads the version that a repository pins. */
const LAYOUTS: Readonly<Record<Exclude<RuntimeKind, 'node'>, RuntimeLayout>> = {
  python: {
    names: '{python,Python}',
    roots: ['~/.pyenv/versions/*', '~/.local/share/uv/python/*'],
    programs: ['{/usr,/usr/local,~/.local}/bin/python3.{[0-9],[0-9][0-9]}'],
  },
  go: { names: '{go,golang}', roots: ['~/sdk/go*', '/usr/lib/go-*'] },
  rust: { names: 'rust', roots: ['{~/.,/usr/local/}rustup/toolchains/*'] },
  java: { names: '{java,Java_*}', roots: ['/usr/lib/jvm/*', '/opt/java/*', '~/.sdkman/candidates/java/*'] },
};
const VERSION_TIMEOUT_MS = 10_000;

/**
 * Lists the installed versions of a language: the default first, then the newest first.
 * @param standard the interpreter or compiler that every sandbox has
 */
export async function findRuntimes(
  kind: keyof typeof LAYOUTS,
  standard: string | undefined,
  host: Host,
): Promise<readonly InstalledRuntime[]> {
  const { names, roots, programs = [] } = LAYOUTS[kind];
  const programKind = PROGRAM_KINDS[kind];
  const [name] = programKind.names;
  const managed = [`~/{.local/share/mise,.asdf}/installs/${names}/*{,/go}`, `/opt/hostedtoolcache/${names}/*/*`];
  const patterns = [...[...roots, ...managed].map((root) => `${root}/bin/${name}`), ...programs];
  const paths = [
    ...[...listPathDirs(host), ...STANDARD_BIN_DIRS].map((dir) => join(dir, name)),
    ...(await Array.fromAsync(glob(patterns.map((pattern) => pattern.replace('~', host.home))))),
  ];
  const others: InstalledRuntime[] = [];
  for (const program of new Set(await resolveAll(paths))) {
    if (program === standard) continue;
    const toolchain = isSystemPath(program) ? { bin: dirname(program) } : await toToolchain(program, programKind, host);
    const version = toolchain && (await readVersion(programKind, program));
    if (version !== undefined) others.push({ kind, version, program, toolchain, isDefault: false });
  }
  others.sort((a, b) => compareVersions(b.version, a.version));
  const version = standard && (await readVersion(programKind, standard));
  return standard && version ? [{ kind, version, program: standard, isDefault: true }, ...others] : others;
}

async function resolveAll(paths: readonly string[]): Promise<string[]> {
  const resolved = await Promise.all(paths.map((path) => realpath(path).catch(() => undefined)));
  return resolved.filter((path) => path !== undefined);
}

/** Runs outside any repository, whose files could make the program start another one. */
async function readVersion({ versionArg = '--version' }: ProgramKind, program: string): Promise<string | undefined> {
  const options = { cwd: '/', env: { GOTOOLCHAIN: 'local' }, timeout: VERSION_TIMEOUT_MS };
  const result = await promisify(execFile)(program, [versionArg], options).catch(() => undefined);
  return /\d+(?:\.\d+){0,2}/.exec(`${result?.stdout} ${result?.stderr}`)?.[0];
}
