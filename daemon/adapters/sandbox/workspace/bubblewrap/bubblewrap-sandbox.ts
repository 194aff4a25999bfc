import { mkdtemp, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { sumBy } from '#lib/sum.ts';
import { MeshError } from '#protocols/errors.ts';
import type { SandboxCommand, SandboxResult } from '#roles/ports/code/workspace.ts';
import { splitSafePath } from '../../../git/safe-path.ts';
import { Bubblewrap } from '../../shared/bubblewrap.ts';
import { listRootOnlyPaths, type SandboxPaths } from '../../shared/bubblewrap-args.ts';
import { PROGRAM_KINDS } from '../../shared/program-kinds.ts';
import { findRuntimes, type InstalledRuntime, type RuntimeKind } from '../../shared/runtimes.ts';
import { explainSetupFailure } from '../../shared/setup-failure.ts';
import { Tail } from '../../shared/tail.ts';
import { buildChangeScripts, readCollected } from '../changed-files.ts';
import {
  type InstallationPlan,
  type Installed,
  type Sandbox,
  type SandboxContent,
  type Sandboxes,
  type SendStep,
  toUnpackError,
} from '../sandbox.ts';
import {
  buildSandboxArgs,
  buildSandboxCommand,
  DEFAULT_OUTPUT_TAIL_BYTES,
  DEFAULT_SANDBOX_LIMITS,
  MAX_REPORT_BYTES,
  PACK,
  PACKAGE_ROOM_BYTES,
  type SandboxLimits,
} from '../sandbox-args.ts';
import { estimateTmpfsBytes, packInput } from '../sandbox-input.ts';
import { BRIDGE_SCRIPT } from './bridge.ts';
import { type BridgeSockets, runBridgeSession } from './bridge-session.ts';
import { createShellView, describeLostPrograms, type ShellView } from './shell-view.ts';

export interface SandboxOptions {
  readonly limits?: Partial<SandboxLimits>;
  /** The node's data and any other paths that no command of a repository may see. */
  readonly hidden: readonly string[];
  /** Colon-separated directories to search for bubblewrap, choom, prlimit and setpriv. Default: the system's. */
  readonly programs?: string;
}

/** Extra access for a sandbox that installs packages. */
interface InstallationAccess {
  readonly sockets: BridgeSockets;
  onArchive(chunk: Buffer): void;
}

/** The files of this machine that one command gets, and its limits. */
interface Confinement {
  readonly places: SandboxPaths;
  readonly limits: SandboxLimits;
}

/** Above the ids that systems assign to users (65 535) and to containers (systemd: up to 1 879 048 191). */
const FIRST_UID = 2_000_000_000;
/** Number of user ids for each process of the daemon. */
const UIDS_PER_PROCESS = 64;
/** Timeout of the sandbox self-test; long enough for a loaded machine. */
const SELF_TEST_TIMEOUT_MS = 30_000;
const CHANGES = buildChangeScripts('/tmp/.listing');

/** Runs each command in a new bubblewrap, so all workspaces can share one. https://github.com/containers/bubblewrap */
export class BubblewrapSandbox implements Sandbox, Sandboxes {
  readonly hasImages = false;
  readonly #limits: SandboxLimits;
  readonly #hidden: readonly string[];
  readonly #programs: string | undefined;
  readonly #runtimes = new Map<RuntimeKind, Promise<readonly InstalledRuntime[]>>();
  #runs = 0;
  #view: Promise<ShellView> | undefined;

  constructor({ limits, hidden, programs }: SandboxOptions) {
    const fileBytes = Math.max(DEFAULT_SANDBOX_LIMITS.fileBytes, Math.floor((limits?.diskBytes ?? 0) / 2));
    this.#limits = { ...DEFAULT_SANDBOX_LIMITS, fileBytes, ...limits };
    this.#hidden = hidden;
    this.#programs = programs;
  }

  get packageRoomBytes(): number {
    return Math.max(PACKAGE_ROOM_BYTES, this.#limits.diskBytes);
  }

  open(): Sandbox {
    return this;
  }

  async start(): Promise<void> {}

  async close(): Promise<void> {}

  async check(): Promise<void> {
    const tree = await mkdtemp(join(tmpdir(), 'mindmesh-probe-'));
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

  install<T>(
    { tree, content, gate, signal, onArchive }: InstallationPlan,
    work: (send: SendStep) => Promise<T>,
  ): Promise<Installed<T>> {
    const command = { argv: ['node', '--no-warnings', '-e', BRIDGE_SCRIPT] };
    return runBridgeSession(gate, (sockets) => this.run(tree, command, signal, content, { sockets, onArchive }), work);
  }

  async run(
    tree: string | undefined,
    command: SandboxCommand,
    signal: AbortSignal,
    content: SandboxContent = {},
    installation?: InstallationAccess,
  ): Promise<SandboxResult> {
    const view = await this.#getView();
    const selected = (content.toolchains ?? []).flatMap(({ mount }) => mount ?? []);
    const places = { ...view.places, mounts: [...(view.places.mounts ?? []), ...selected] };
    const result = await this.#runIn({ places, limits: this.#limits }, tree, command, signal, content, installation);
    const notes = describeLostPrograms(view, command.argv, result.exitCode === 0 ? '' : result.output);
    return notes.length === 0 ? result : { ...result, notes };
  }

  async #runIn(
    { places, limits }: Confinement,
    tree: string | undefined,
    command: SandboxCommand,
    signal: AbortSignal,
    { archives = [], folders = [], overlays = [], env = {} }: SandboxContent = {},
    installation?: InstallationAccess,
  ): Promise<SandboxResult> {
    const folder = command.folder === undefined ? undefined : splitSafePath(command.folder).join('/');
    const timeoutMs = Math.min(command.timeoutMs ?? limits.timeMs, limits.timeMs);
    const layers = [...folders, tree, ...overlays].filter((each) => each !== undefined);
    const treeBytes = sumBy(archives, (each) => each.treeBytes) + (await estimateTmpfsBytes(layers, limits.timeMs));
    const packageBytes = sumBy(archives, (each) => each.packageBytes);
    const hasPackages = archives.length > 0 || installation !== undefined;
    const { sockets, onArchive } = installation ?? {};
    const user = this.#nextUser();
    if (user !== undefined) await sockets?.grant(user);
    const tail = new Tail(command.keepBytes ?? DEFAULT_OUTPUT_TAIL_BYTES, command.keepStartBytes);
    const reports = new Tail(MAX_REPORT_BYTES);
    const bubblewrap = new Bubblewrap(
      {
        args: buildSandboxArgs({
          treeBytes,
          ...(hasPackages && { packageBytes }),
          roomBytes: installation && this.packageRoomBytes,
          sockets: sockets?.paths,
          env,
          limits,
          places,
        }),
        command: buildSandboxCommand(
          limits,
          {
            argv: command.returnsChanges
              ? ['sh', '-c', `${CHANGES.listBefore}; exec "$@"`, 'sh', ...command.argv]
              : command.argv,
            ...(folder && { folder }),
            timeoutMs,
          },
          user,
          listRootOnlyPaths(places),
          command.returnsChanges ? CHANGES.collect : installation && `${PACK} || exit 1`,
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
        onPrepared: () => startClock(timeoutMs),
        onReport: onArchive ?? ((chunk) => reports.add(chunk)),
      },
    );
    let timedOut = false;
    let deadline: NodeJS.Timeout | undefined;
    const startClock = (ms: number) => {
      clearTimeout(deadline);
      deadline = setTimeout(() => {
        timedOut = true;
        bubblewrap.kill();
      }, ms);
    };
    // Starting the sandbox and unpacking its files have a time limit of their own, as in a Job.
    startClock(limits.timeMs);
    const abort = () => bubblewrap.kill();
    signal.addEventListener('abort', abort, { once: true });
    if (signal.aborted) abort();
    try {
      const { exitCode, hasRun, isPrepared, over } = await bubblewrap.ended;
      const output = tail.text();
      const wasKilled = timedOut || signal.aborted || over !== undefined;
      if (!hasRun && !wasKilled) throw await explainSetupFailure(output);
      if (!isPrepared && !wasKilled && archives.length > 0) throw toUnpackError(output);
      const end = { exitCode, timedOut, output, ...(over && { over }), ...(tail.isTruncated && { isTruncated: true }) };
      return { ...end, ...readCollected(command, reports.text()) };
    } finally {
      clearTimeout(deadline);
      signal.removeEventListener('abort', abort);
    }
  }

  async identify(): Promise<string> {
    return JSON.stringify((await this.#getView()).places.links);
  }

  listRuntimes(kind: RuntimeKind): Promise<readonly InstalledRuntime[]> {
    return this.#runtimes.getOrInsertComputed(kind, async () => {
      if (kind === 'node') return [{ kind, version: process.versions.node, program: 'node', isDefault: true }];
      const { programs, host } = await this.#getView();
      const standard = programs.find(({ name }) => name === PROGRAM_KINDS[kind].names[0]);
      return findRuntimes(kind, standard?.provision?.file, host);
    });
  }

  #getView(): Promise<ShellView> {
    const shell = { path: process.env.PATH ?? '', home: homedir(), hidden: this.#hidden };
    this.#view ??= createShellView(shell, async (script, places) => {
      // Under the node's own limits, a program could fail for lack of memory.
      const confinement = { places, limits: DEFAULT_SANDBOX_LIMITS };
      const signal = AbortSignal.timeout(SELF_TEST_TIMEOUT_MS);
      return (await this.#runIn(confinement, undefined, { argv: ['sh', '-c', script] }, signal)).output;
    }).catch((error: unknown) => {
      // The user may install bubblewrap without restarting the node.
      this.#view = undefined;
      this.#runtimes.clear();
      throw error;
    });
    return this.#view;
  }

  /** Returns an unused user id for each run if this process is root, so that runs cannot see or disturb one another. */
  #nextUser(): number | undefined {
    if (process.getuid?.() !== 0) return undefined;
    this.#runs += 1;
    return FIRST_UID + process.pid * UIDS_PER_PROCESS + (this.#runs % UIDS_PER_PROCESS);
  }
}
