import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Readable } from 'node:stream';
import { MeshError } from '../../protocols/errors.ts';
import type { SandboxCommand, SandboxResult } from '../../roles/ports/workspace.ts';
import { Bubblewrap } from '../sandbox/bubblewrap.ts';
import { listRootOnlyDirs, type SandboxPaths } from '../sandbox/bubblewrap-args.ts';
import { estimateTmpfsBytes, resolveSandboxPaths } from '../sandbox/sandbox-paths.ts';
import { Tail } from '../sandbox/tail.ts';
import { findToolchains } from '../sandbox/toolchains.ts';
import { splitSafePath } from './safe-path.ts';
import {
  buildSandboxArgs,
  buildSandboxCommand,
  DEFAULT_SANDBOX_LIMITS,
  MAX_REPORT_BYTES,
  PACKAGES_DIR,
  type SandboxLimits,
  WORK_DIR,
} from './sandbox-args.ts';

export interface SandboxOptions {
  readonly limits?: Partial<SandboxLimits>;
  /** The node's data and any other paths that no command of a repository may see. */
  readonly hidden: readonly string[];
  /**
   * Folders to search for bubblewrap, choom, prlimit and setpriv, separated by colons. Default: those of the system.
   */
  readonly programs?: string;
}

/** Packages that were installed for the tests of a repository. */
export interface InstalledPackages {
  /** Folders whose content is copied among the repository's files, which take precedence. */
  readonly inTree?: readonly string[];
  /** Folders that are copied to `PACKAGES`, each under its own name. */
  readonly packages?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** Above the ids that systems assign to users (65 535) and to containers (systemd: up to 1 879 048 191). */
const FIRST_UID = 2_000_000_000;
/** Number of user ids for each process of the daemon. */
const UIDS_PER_PROCESS = 64;
const DEFAULT_OUTPUT_TAIL_BYTES = 65_536;
/** Timeout of the sandbox self-test; long enough for a loaded machine. */
const SELF_TEST_TIMEOUT_MS = 30_000;

/**
 * Runs commands of repositories in bubblewrap. https://github.com/containers/bubblewrap
 * The sandbox shares the machine's kernel, so code that strangers wrote must not run in it (T6).
 */
export class Sandbox {
  readonly #limits: SandboxLimits;
  readonly #hidden: readonly string[];
  readonly #programs: string | undefined;
  #runs = 0;
  #paths: Promise<SandboxPaths> | undefined;

  constructor({ limits, hidden, programs }: SandboxOptions) {
    this.#limits = { ...DEFAULT_SANDBOX_LIMITS, ...limits };
    this.#hidden = hidden;
    this.#programs = programs;
  }

  /**
   * Checks that the sandbox works on this machine, before there is work for it.
   * @throws MeshError `sandbox-missing`
   */
  async check(): Promise<void> {
    const tree = await mkdtemp(join(tmpdir(), 'mindmesh-trial-'));
    try {
      const trial = await this.run(
        tree,
        { argv: ['true'], timeoutMs: SELF_TEST_TIMEOUT_MS },
        AbortSignal.timeout(SELF_TEST_TIMEOUT_MS),
      );
      if (trial.exitCode === 0) return;
      throw new MeshError('sandbox-missing', { problem: trial.output.trim() || 'the self-test timed out' });
    } finally {
      await rm(tree, { recursive: true, force: true });
    }
  }

  /**
   * @param tree folder whose files are copied for the command
   * @throws MeshError `sandbox-missing`, `path-outside` for a folder outside the tree
   */
  async run(
    tree: string,
    command: SandboxCommand,
    signal: AbortSignal,
    { inTree = [], packages = [], env = {} }: InstalledPackages = {},
  ): Promise<SandboxResult> {
    const folder = command.folder === undefined ? undefined : splitSafePath(command.folder).join('/');
    const limits = this.#limits;
    const timeoutMs = Math.min(command.timeoutMs ?? limits.timeMs, limits.timeMs);
    const places = await this.#getPaths();
    const treeBytes = await sumFolderBytes([...inTree, tree]);
    const packageBytes = packages.length === 0 ? undefined : await sumFolderBytes(packages);
    const layers = [...inTree, tree].map((from) => ({ from, to: WORK_DIR }));
    const packageLayers = packages.map((from) => ({ from, to: `${PACKAGES_DIR}/${basename(from)}` }));
    const [tail, reports] = [new Tail(command.keepBytes ?? DEFAULT_OUTPUT_TAIL_BYTES), new Tail(MAX_REPORT_BYTES)];
    const bubblewrap = new Bubblewrap(
      {
        args: buildSandboxArgs({ treeBytes, ...(packageBytes && { packageBytes }), env, limits, places }),
        command: buildSandboxCommand(
          limits,
          { argv: command.argv, ...(folder && { folder }), timeoutMs },
          this.#nextUser(),
          listRootOnlyDirs(places.toolchains),
        ),
        limits,
        programs: this.#programs,
      },
      {
        onOutput: (chunk) => tail.add(chunk),
        onReport: (chunk) => reports.add(chunk),
        input: () => createTarStream([...layers, ...packageLayers]),
      },
    );
    let timedOut = false;
    const deadline = setTimeout(() => {
      timedOut = true;
      bubblewrap.kill();
    }, timeoutMs);
    const abort = () => bubblewrap.kill();
    signal.addEventListener('abort', abort, { once: true });
    if (signal.aborted) abort();
    try {
      const { exitCode, hasRun, over } = await bubblewrap.ended;
      const output = tail.text();
      const wasKilled = timedOut || signal.aborted || over !== undefined;
      if (!hasRun && !wasKilled) throw new MeshError('sandbox-missing', { problem: output.trim().slice(0, 300) });
      const reportText = reports.text();
      return { exitCode, timedOut, output, ...(over && { over }), ...(reportText !== '' && { reports: reportText }) };
    } finally {
      clearTimeout(deadline);
      signal.removeEventListener('abort', abort);
    }
  }

  /** Returns the folders of this machine's programs that commands find in the sandbox, separated by colons. */
  async path(): Promise<string> {
    const { toolchains = [] } = await this.#getPaths();
    return [...toolchains.map(({ bin }) => bin), '/usr/local/bin', '/usr/bin', '/bin'].join(':');
  }

  #getPaths(): Promise<SandboxPaths> {
    this.#paths ??= Promise.all([resolveSandboxPaths(this.#hidden), findToolchains(this.#hidden)]).then(
      ([places, toolchains]) => ({ ...places, toolchains }),
    );
    return this.#paths;
  }

  /** Returns an unused user id for each run if this process is root, so that runs cannot see or disturb one another. */
  #nextUser(): number | undefined {
    if (process.getuid?.() !== 0) return undefined;
    this.#runs += 1;
    return FIRST_UID + process.pid * UIDS_PER_PROCESS + (this.#runs % UIDS_PER_PROCESS);
  }
}

async function sumFolderBytes(folders: readonly string[]): Promise<number> {
  return (await Promise.all(folders.map(estimateTmpfsBytes))).reduce((sum, size) => sum + size, 0);
}

interface TarLayer {
  readonly from: string;
  readonly to: string;
}

/**
 * Packs folders into one tar archive; files of later folders replace those of earlier ones. Files keep their times, so
 * that builds know what is outdated, and links keep their targets.
 */
function createTarStream(layers: readonly TarLayer[]): Readable {
  const transforms = layers.map(({ from, to }) => `--transform=s|^${escapeTarPattern(from.slice(1))}|${to.slice(1)}|S`);
  const folders = layers.map(({ from }) => from.slice(1));
  return spawn('tar', ['-c', '-f', '-', '-C', '/', ...transforms, '--', ...folders], {
    stdio: ['ignore', 'pipe', 'ignore'],
  }).stdout;
}

/** Escapes a path for the regular expressions of tar. */
function escapeTarPattern(path: string): string {
  return path.replaceAll(/[\\.*[\]^$|]/g, '\\$&');
}
