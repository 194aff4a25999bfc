import { execFile } from 'node:child_process';
import { access, constants, realpath } from 'node:fs/promises';
import { basename, delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import type { Mount } from './bubblewrap-args.ts';
import { isBinary, readExecScript } from './exec-script.ts';
import { PROGRAM_KINDS, type ProgramKind } from './program-kinds.ts';
import { type Host, isSystemPath, listPathDirs, STANDARD_BIN_DIRS, toMount, toToolchain } from './toolchains.ts';

/** How a sandbox gets one program. */
interface Provision {
  /** The file to execute. */
  readonly file: string;
  /** The bin directory of its installation, if that is known. */
  readonly bin?: string;
  readonly mounts: readonly Mount[];
  /** Maps each path that a script executes to the file behind it. */
  readonly links?: Readonly<Record<string, string>>;
}

export interface ShellProgram {
  readonly name: string;
  readonly kind: ProgramKind;
  /** Where the shell finds it. */
  readonly path: string;
  /** Undefined if the sandbox has no program of this name. */
  readonly provision: Provision | undefined;
  /** The program works in the shell, but the sandbox has another one, or none. */
  readonly isLost?: boolean;
}

/** Searched after `PATH`, which is short in a service. */
const DEFAULT_INSTALL_DIRS = [
  '/usr/local/go/bin',
  '~/go/bin',
  '~/.cargo/bin',
  '~/sdk/go/bin',
  '~/.local/go/bin',
  '/opt/go/bin',
];
/** Finds the directory in the output of `ProgramKind.locate`. */
const PRINTED_DIR = /^(?: *java\.home = |Maven home: )?(\/.*?)(?:\/jre)?$/m;
const MAX_SCRIPT_DEPTH = 4;
const PROGRAM_TIMEOUT_MS = 30_000;

/** Finds each known program as the shell does, and follows links, `exec` scripts and shims to its installation. */
export async function findShellPrograms(shell: Host): Promise<ShellProgram[]> {
  const dirs = [...listPathDirs(shell), ...DEFAULT_INSTALL_DIRS.map((dir) => dir.replace('~', shell.home))];
  const host = { ...shell, path: dirs.join(delimiter) };
  const kinds: readonly ProgramKind[] = Object.values(PROGRAM_KINDS);
  const found = kinds.flatMap((kind) => kind.names.map((name) => findShellProgram(name, kind, host)));
  return (await Promise.all(found)).filter((program) => program !== undefined);
}

/** Takes the system's program instead of one that a sandbox cannot run. */
export async function replaceProgram(program: ShellProgram, host: Host): Promise<ShellProgram> {
  const { name, kind, path } = program;
  const lost = await realpath(path);
  const others = await Promise.all((await listExecutables(name, STANDARD_BIN_DIRS)).map((each) => realpath(each)));
  const file = others.findLast((each) => each !== lost && isSystemPath(each));
  // A shim is in `PATH` even if its version manager has nothing behind it.
  const isLost = (await runOnHost([path, kind.versionArg ?? '--version'], host)) !== undefined;
  return { ...program, provision: file === undefined ? undefined : { file, mounts: [] }, isLost };
}

async function findShellProgram(name: string, kind: ProgramKind, host: Host): Promise<ShellProgram | undefined> {
  const [path] = await listExecutables(name, listPathDirs(host));
  if (path === undefined) return undefined;
  let provision = await provide(path, kind, host);
  if (provision?.bin === undefined && kind.locate !== undefined) {
    const root = PRINTED_DIR.exec((await runOnHost(kind.locate, host)) ?? '')?.[1];
    provision = (root && (await provide(join(root, 'bin', name), kind, host))) || provision;
  }
  const program = { name, kind, path, provision };
  return provision === undefined ? replaceProgram(program, host) : program;
}

/** Returns undefined if the path leads to nothing that may be mounted. */
async function provide(path: string, kind: ProgramKind, host: Host, depth = 0): Promise<Provision | undefined> {
  const file = await realpath(path).catch(() => undefined);
  if (file === undefined || depth > MAX_SCRIPT_DEPTH) return undefined;
  const toolchain = await toToolchain(file, kind, host);
  if (toolchain?.mount !== undefined) return { file, bin: toolchain.bin, mounts: [toolchain.mount] };
  const script = await readExecScript(file, host.home);
  const target = script && (await provide(script.target, kind, host, depth + 1));
  if (target && script.adds === 'nothing') return target;
  const wrapper = target && { ...target, file, links: { ...target.links, [script.target]: target.file } };
  if (isSystemPath(file)) return wrapper ?? { file, bin: toolchain?.bin, mounts: [] };
  const isHarmless = wrapper ? script?.adds === 'flags' : kind.isStandalone === true && (await isBinary(file));
  const mount = isHarmless ? await toMount(file, host) : undefined;
  return mount && { ...wrapper, file, mounts: [...(wrapper?.mounts ?? []), mount] };
}

async function listExecutables(name: string, dirs: readonly string[]): Promise<string[]> {
  const paths: string[] = [];
  for (const path of dirs.map((dir) => join(dir, name))) {
    const file = await access(path, constants.X_OK)
      .then(() => realpath(path))
      .catch(() => undefined);
    // ccache only calls the next compiler in `PATH`, and its cache would not outlast a sandbox.
    if (file !== undefined && basename(file) !== 'ccache') paths.push(path);
  }
  return paths;
}

/** Runs outside any repository, whose files could select another program. Returns undefined for a failure. */
function runOnHost([program, ...args]: readonly [string, ...string[]], host: Host): Promise<string | undefined> {
  const env = { ...process.env, PATH: host.path, HOME: host.home, GOTOOLCHAIN: 'local', RUSTUP_AUTO_INSTALL: '0' };
  return promisify(execFile)(program, args, { cwd: '/', env, timeout: PROGRAM_TIMEOUT_MS }).then(
    ({ stdout, stderr }) => `${stdout}\n${stderr}`,
    () => undefined,
  );
}
