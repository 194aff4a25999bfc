import { mkdtemp, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { getOrCreate } from '../../lib/get-or-create.ts';
import { sumBy } from '../../lib/sum.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { SandboxCommand, SandboxResult } from '../../roles/ports/code/workspace.ts';
import { Bubblewrap } from '../sandbox/bubblewrap.ts';
import { listRootOnlyDirs, type SandboxPaths, type Toolchain } from '../sandbox/bubblewrap-args.ts';
import { findRuntimes, type InstalledRuntime, type RuntimeKind } from '../sandbox/runtimes.ts';
import { resolveSandboxPaths } from '../sandbox/sandbox-paths.ts';
import { explainSetupFailure } from '../sandbox/setup-failure.ts';
import { Tail } from '../sandbox/tail.ts';
import { findToolchains, STANDARD_BIN_DIRS } from '../sandbox/toolchains.ts';
import { COLLECT_CHANGES, parseChanges, withFileListing } from './changed-files.ts';
import { splitSafePath } from './safe-path.ts';
import {
  buildSandboxArgs,
  buildSandboxCommand,
  DEFAULT_SANDBOX_LIMITS,
  MAX_REPORT_BYTES,
  PACKAGE_ROOM_BYTES,
  type SandboxLimits,
} from './sandbox-args.ts';
import { estimateTmpfsBytes, packInput } from './sandbox-input.ts';

export interface SandboxOptions {
  readonly limits?: Partial<SandboxLimits>;
  /** The node's data and any other paths that no command of a repository may see. */
  readonly hidden: readonly string[];
  /** Colon-separated directories to search for bubblewrap, choom, prlimit and setpriv. Default: the system's. */
  readonly programs?: string;
}

/** A tar archive from an earlier sandbox, and the memory it needs inside the working tree and outside it. */
export interface SandboxArchive {
  readonly file: string;
  readonly treeBytes: number;
  readonly packageBytes: number;
}

/** Additional content of a sandbox. The repository's files take precedence. */
export interface SandboxContent {
  readonly archives?: readonly SandboxArchive[];
  /** Directories whose content is copied into the working tree. */
  readonly folders?: readonly string[];
  /** Directory whose content is copied last, over the repository's files. */
  readonly overlay?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Mounted besides the default ones. Their programs come after those in `PATH`. */
  readonly toolchains?: readonly Toolchain[];
  readonly installation?: InstallationAccess;
}

/** Extra access for a sandbox that installs packages. */
interface InstallationAccess {
  /** Path inside → Unix socket of the node. */
  readonly sockets: Readonly<Record<string, string>>;
  /** Gives the sandbox user access to the sockets, if it differs from this process's user. */
  grant(user: number): Promise<void>;
  readonly roomBytes: number;
  /** `sh` command that runs last. Its output goes to `onArchive`. */
  readonly pack: string;
  onArchive(chunk: Buffer): void;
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
 * The sandbox shares the machine's kernel, so code from untrusted authors must not run in it (T6).
 */
export class Sandbox {
  readonly #limits: SandboxLimits;
  readonly #hidden: readonly string[];
  readonly #programs: string | undefined;
  readonly #runtimes = new Map<RuntimeKind, Promise<readonly InstalledRuntime[]>>();
  #runs = 0;
  #paths: Promise<SandboxPaths> | undefined;

  constructor({ limits, hidden, programs }: SandboxOptions) {
    const fileBytes = Math.max(DEFAULT_SANDBOX_LIMITS.fileBytes, Math.floor((limits?.diskBytes ?? 0) / 2));
    this.#limits = { ...DEFAULT_SANDBOX_LIMITS, fileBytes, ...limits };
    this.#hidden = hidden;
    this.#programs = programs;
  }

  /** Space of an installation in each of its directories. */
  get packageRoomBytes(): number {
    return Math.max(PACKAGE_ROOM_BYTES, this.#limits.diskBytes);
  }

  /**
   * Checks that the sandbox works on this machine, before there is work for it.
   * @throws MeshError `sandbox-missing`
   */
  async check(): Promise<void> {
    const tree = await mkdtemp(join(tmpdir(), 'mindmesh-trial-'));
    try {
      const selfTest = await this.run(
        tree,
        { argv: ['true'], timeoutMs: SELF_TEST_TIMEOUT_MS },
        AbortSignal.timeout(SELF_TEST_TIMEOUT_MS),
      );
      if (selfTest.exitCode === 0) return;
      throw new MeshError('sandbox-missing', { problem: selfTest.output.trim() || 'the self-test timed out' });
    } finally {
      await rm(tree, { recursive: true, force: true });
    }
  }

  /**
   * @param tree directory whose files are copied for the command
   * @throws MeshError `sandbox-missing`, `path-outside` for a directory outside the tree
   */
  async run(
    tree: string | undefined,
    command: SandboxCommand,
    signal: AbortSignal,
    { archives = [], folders = [], overlay, env = {}, toolchains = [], installation }: SandboxContent = {},
  ): Promise<SandboxResult> {
    const folder = command.folder === undefined ? undefined : splitSafePath(command.folder).join('/');
    const limits = this.#limits;
    const timeoutMs = Math.min(command.timeoutMs ?? limits.timeMs, limits.timeMs);
    const standard = await this.#getPaths();
    const places = { ...standard, toolchains: [...(standard.toolchains ?? []), ...toolchains] };
    const layers = [...folders, tree, overlay].filter((each) => each !== undefined);
    const treeBytes = sumBy(archives, (each) => each.treeBytes) + (await estimateTmpfsBytes(layers));
    const packageBytes = sumBy(archives, (each) => each.packageBytes);
    const hasPackages = archives.length > 0 || installation !== undefined;
    const { sockets, roomBytes, pack, onArchive } = installation ?? {};
    const user = this.#nextUser();
    if (user !== undefined) await installation?.grant(user);
    const tail = new Tail(command.keepBytes ?? DEFAULT_OUTPUT_TAIL_BYTES, command.keepStartBytes);
    const reports = new Tail(MAX_REPORT_BYTES);
    const bubblewrap = new Bubblewrap(
      {
        args: buildSandboxArgs({
          treeBytes,
          ...(hasPackages && { packageBytes }),
          roomBytes,
          sockets,
          env,
          limits,
          places,
        }),
        command: buildSandboxCommand(
          limits,
          {
            argv: command.returnsChanges ? withFileListing(command.argv) : command.argv,
            ...(folder && { folder }),
            timeoutMs,
          },
          user,
          listRootOnlyDirs(places.toolchains),
          command.returnsChanges ? COLLECT_CHANGES : pack,
        ),
        limits,
        programs: this.#programs,
        input: packInput(
          archives.map(({ file }) => file),
          layers,
        ),
      },
      {
        onOutput: (chunk) => tail.add(chunk),
        onReport: onArchive ?? ((chunk) => reports.add(chunk)),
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
      if (!hasRun && !wasKilled) throw await explainSetupFailure(output);
      const reportText = reports.text();
      const end = { exitCode, timedOut, output, ...(over && { over }), ...(tail.isTruncated && { isTruncated: true }) };
      const changes = command.returnsChanges ? parseChanges(reportText) : undefined;
      if (command.returnsChanges) return { ...end, ...(changes && { changes }) };
      return { ...end, ...(reportText !== '' && { reports: reportText }) };
    } finally {
      clearTimeout(deadline);
      signal.removeEventListener('abort', abort);
    }
  }

  /** Returns the `PATH` of commands in the sandbox. */
  async path(): Promise<string> {
    const { toolchains = [] } = await this.#getPaths();
    return [...toolchains.map(({ bin }) => bin), ...STANDARD_BIN_DIRS].join(':');
  }

  /** Returns the versions of a language that a command can get: the default first, then the newest first. */
  listRuntimes(kind: RuntimeKind): Promise<readonly InstalledRuntime[]> {
    return getOrCreate(this.#runtimes, kind, async () =>
      findRuntimes(kind, (await this.#getPaths()).hidden, { path: await this.path(), home: homedir() }),
    );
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
