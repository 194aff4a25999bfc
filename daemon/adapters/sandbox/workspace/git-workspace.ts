import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import { hasCode } from '#protocols/errors.ts';
import { ALLOW_IN_TESTS_FIX } from '#protocols/repositories/repository-settings.ts';
import type { GrepQuery, GrepResult } from '#roles/ports/code/git-reader.ts';
import type { AddedPackages, BaseFile, SandboxCommand, SandboxResult, Workspace } from '#roles/ports/code/workspace.ts';
import type { ChangedFile, Listing } from '#roles/ports/forge/forge.ts';
import { computeChanges } from '../../git/diffs/changes.ts';
import { DEFAULT_DIFF_BOUNDS } from '../../git/diffs/git-diffs.ts';
import { selectLfsPaths } from '../../git/origin/lfs.ts';
import { grepCommit } from '../../git/reader/grep.ts';
import { Snapshots } from '../../git/snapshots.ts';
import { findWriteObstacle, restoreLineEnds } from '../../git/stored-form.ts';
import type { WorkspaceBounds } from '../../git/workspace-bounds.ts';
import { maskResult } from './mask-result.ts';
import type { Installer, WorkspaceState } from './packages/installer.ts';
import type { Sandbox } from './sandbox.ts';
import { explainResult, type Unsupported } from './sandbox-notes.ts';
import { Tree } from './tree.ts';
import { WorkspaceStates, type WorkspaceStatesParts } from './workspace-states.ts';

export interface GitWorkspaceOptions {
  readonly dir: string;
  readonly repository: string;
  readonly baseSha: string;
  readonly bounds: WorkspaceBounds;
  /** What the repository asks for, and this kind of sandbox does not have. */
  readonly unsupported: Unsupported;
}

export interface GitWorkspaceParts extends Omit<WorkspaceStatesParts, 'snapshots'> {
  readonly installer: Installer;
  readonly sandbox: Sandbox;
}

const SANDBOX_ATTEMPTS = 3;

export class GitWorkspace implements Workspace {
  readonly baseSha: string;
  readonly #options: GitWorkspaceOptions;
  readonly #parts: GitWorkspaceParts;
  readonly #tree: Tree;
  readonly #snapshots: Snapshots;
  readonly #states: WorkspaceStates;
  readonly #mutex = new KeyedMutex();
  readonly #obstacles = new Map<string, Promise<string | undefined>>();
  #baseFiles: readonly BaseFile[] | undefined;

  constructor(options: GitWorkspaceOptions, parts: GitWorkspaceParts) {
    this.baseSha = options.baseSha;
    this.#options = options;
    this.#parts = parts;
    this.#snapshots = new Snapshots(options.dir, parts.git);
    this.#states = new WorkspaceStates(options.baseSha, { ...parts, snapshots: this.#snapshots });
    this.#tree = new Tree({ dir: join(options.dir, 'tree'), repository: options.repository, bounds: options.bounds });
  }

  async files(): Promise<readonly string[]> {
    const list = (...flags: string[]) => this.#listNames('ls-files', '-z', ...flags);
    const deleted = new Set(await list('--deleted'));
    return (await list('--cached', '--others', '--exclude-standard')).filter((path) => !deleted.has(path)).sort();
  }

  async baseFiles(): Promise<readonly BaseFile[]> {
    this.#baseFiles ??= await this.#listBase();
    return this.#baseFiles;
  }

  findWriteObstacle(path: string): Promise<string | undefined> {
    return this.#obstacles.getOrInsertComputed(path, async () => {
      const file = (await this.#snapshots.load(this.baseSha)).files.find((each) => each.path === path);
      return findWriteObstacle(this.#parts.git, { path, file }, this.#options.bounds.fileBytes);
    });
  }

  write(path: string, text: string): Promise<void> {
    return this.#tree.write(path, text);
  }

  remove(path: string): Promise<void> {
    return this.#tree.remove(path);
  }

  async reset(): Promise<void> {
    await this.#parts.git.run(['read-tree', '--reset', '-u', this.baseSha]);
    await this.#parts.git.run(['clean', '-f', '-f', '-d', '-x', '--quiet']);
  }

  async run(command: SandboxCommand, signal: AbortSignal): Promise<SandboxResult> {
    const outcome = await this.#withState(signal, async (state) => {
      const shown = command.needsKeys ? undefined : await this.#states.maskKeyFiles(state);
      const { run, masked = new Map(), ...missing } = await this.#parts.installer.prepare({ ...state, shown });
      const result = await this.#keepCommittable(
        (await run?.(command)) ?? { exitCode: 1, timedOut: false, output: '' },
      );
      const hidden = [...(await this.#states.listHidden()), ...state.submodules.hidden];
      const notes = [...(result.notes ?? []), ...(missing.notes ?? [])];
      const whole = { ...result, ...missing, ...(notes.length > 0 && { notes }), ...(hidden.length > 0 && { hidden }) };
      const safe = await maskResult(whole, { files: state.working, masked, mask: state.keys.mask });
      return explainResult(safe, this.#parts.sandbox.image, this.#options.unsupported);
    });
    return { exitCode: null, timedOut: false, output: '', ...outcome };
  }

  /** Drops changes inside submodules, and LFS content, which would be committed in place of its pointer. */
  async #keepCommittable(result: SandboxResult): Promise<SandboxResult> {
    if (result.changes === undefined) return result;
    const entries = await this.#listNames('ls-tree', '-r', '-z', this.baseSha);
    const folders = entries.flatMap((entry) => /^160000 [^\t]+\t(.+)$/s.exec(entry)?.[1] ?? []);
    const own = result.changes.files.filter(({ path }) => !folders.some((folder) => path.startsWith(`${folder}/`)));
    const written = own.flatMap(({ path, text }) => (text === null ? [] : [path]));
    const inLfs = await selectLfsPaths(this.#parts.git, written);
    const files = await restoreLineEnds(
      this.#parts.git,
      own.filter(({ path }) => !inLfs.has(path)),
    );
    const dropped = [...inLfs].map((path) => ({ path, reason: 'it is stored in Git LFS' }));
    return { ...result, changes: { files, dropped: [...result.changes.dropped, ...dropped] } };
  }

  grep(query: GrepQuery, signal: AbortSignal): Promise<GrepResult> {
    return this.#enqueue(async () => {
      const current = await this.#snapshots.take(this.baseSha);
      return grepCommit({ git: this.#parts.git, sha: current.id }, query, signal);
    });
  }

  listChanges(originals: ReadonlyMap<string, string | null>): Promise<Listing<ChangedFile>> {
    return this.#enqueue(async () => {
      const current = await this.#snapshots.take(this.baseSha);
      const base = await this.#snapshots.writeTree(this.baseSha, originals);
      const request = { repository: this.#options.repository, base, head: current.id, isWanted: () => true };
      return computeChanges(
        { run: (args, input) => this.#parts.git.run(args, { input }) },
        request,
        DEFAULT_DIFF_BOUNDS,
      );
    });
  }

  async install(signal: AbortSignal): Promise<AddedPackages> {
    const outcome = await this.#withState(signal, async (state): Promise<AddedPackages> => {
      const result = await this.#parts.installer.renew(state);
      const { fileBytes } = this.#options.bounds;
      const large = result.lockFiles.find(({ text }) => Buffer.byteLength(text) > fileBytes);
      const hidden = await this.#states.listHidden();
      const excluded = result.lockFiles.find(({ path }) => hidden.has(path));
      const problem =
        (excluded && `${excluded.path} cannot be updated: \`reviews.paths\` excludes it. ${ALLOW_IN_TESTS_FIX}`) ??
        (large && `${large.path} cannot be updated: it exceeds the limit of ${fileBytes} bytes.`);
      if (problem !== undefined) return { ...result, lockFiles: [], problem };
      for (const { path, text } of result.lockFiles) await this.write(path, text);
      const { mask } = state.keys;
      const lockFiles = await restoreLineEnds(this.#parts.git, result.lockFiles);
      return { ...result, lockFiles, ...(result.problem !== undefined && { problem: mask(result.problem) }) };
    });
    return 'unavailable' in outcome ? { lockFiles: [], added: [], problem: outcome.unavailable } : outcome;
  }

  /** Repeats the work if its sandbox was lost, or an archive was damaged. */
  #withState<T>(
    signal: AbortSignal,
    work: (state: WorkspaceState) => Promise<T>,
  ): Promise<T | { readonly unavailable: string }> {
    return this.#enqueue(async () => {
      for (let attempt = 1; ; attempt++) {
        signal.throwIfAborted();
        try {
          return await work(await this.#states.take(signal));
        } catch (error) {
          if (!hasCode(error, 'sandbox-unavailable')) throw error;
          const { reason } = error.facts;
          if (reason === 'unpack') await this.#parts.installer.discard();
          if ((reason !== 'lost' && reason !== 'unpack') || attempt === SANDBOX_ATTEMPTS)
            return { unavailable: `${error.message}. ${error.fix}` };
        }
      }
    });
  }

  /** Runs one at a time, because installations and snapshots replace one another's files. */
  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    return this.#mutex.run(this.#options.dir, work);
  }

  async diff(): Promise<string> {
    await this.#parts.git.run(['add', '--all']);
    return this.#parts.git.run(['diff', '--cached', '--no-ext-diff', '--no-textconv', '--no-color', this.baseSha]);
  }

  async close(): Promise<void> {
    await this.#parts.sandbox.close();
    await rm(this.#options.dir, { recursive: true, force: true });
  }

  async #listBase(): Promise<readonly BaseFile[]> {
    const { git, access } = this.#parts;
    const { files } = await this.#snapshots.load(this.baseSha);
    const hidden = await this.#states.listHidden();
    return files.map((file) => ({
      ...file,
      isHidden: hidden.has(file.path),
      mayMask: access.mayMask(file.path),
      read: () => git.run(['cat-file', 'blob', file.hash]),
    }));
  }

  async #listNames(...args: readonly [string, ...string[]]): Promise<string[]> {
    return (await this.#parts.git.run(args)).split('\0').filter((name) => name !== '');
  }
}
