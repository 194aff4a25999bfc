import type { Exclusions, FileTree, ModelAccess } from '#roles/ports/code/workspace.ts';
import type { Git } from '../../git/git.ts';
import type { Submodules } from '../../git/origin/submodules.ts';
import type { Supplements } from '../../git/origin/supplements.ts';
import { toFileTree } from '../../git/reader/blobs.ts';
import type { Snapshot, Snapshots } from '../../git/snapshots.ts';
import { isManifest } from './packages/ecosystems.ts';
import type { ShownFiles, WorkspaceState } from './packages/installer.ts';
import { WorkspaceKeys } from './workspace-keys.ts';

export interface WorkspaceStatesParts {
  readonly snapshots: Snapshots;
  readonly supplements: Supplements;
  readonly git: Git;
  readonly exclusions: Exclusions | undefined;
  readonly access: ModelAccess;
  /** Returns the commit whose installations may be cached; undefined if it is unavailable. */
  findSharedCommit(signal: AbortSignal): Promise<string | undefined>;
}

/** Decides which files of a workspace its commands and installations see. Calls must not overlap. */
export class WorkspaceStates {
  readonly #baseSha: string;
  readonly #parts: WorkspaceStatesParts;
  /** By commit. */
  readonly #hidden = new Map<string, ReadonlySet<string>>();
  #keys: WorkspaceKeys | undefined;
  /** For the last working files. */
  #shown: (Pick<ShownFiles, 'masked'> & { readonly of: string; readonly snapshot: Snapshot }) | undefined;
  #commits: { readonly base: Snapshot; readonly shared: Snapshot | undefined } | undefined;

  constructor(baseSha: string, parts: WorkspaceStatesParts) {
    this.#baseSha = baseSha;
    this.#parts = parts;
  }

  /** Returns the paths of a commit that commands do not see. A change cannot add to them or take from them. */
  async listHidden(sha = this.#baseSha): Promise<ReadonlySet<string>> {
    const hidden =
      this.#hidden.get(sha) ?? new Set(await this.#parts.exclusions?.selectHidden(await this.#listTree(sha)));
    this.#hidden.set(sha, hidden);
    return hidden;
  }

  /** Returns the working files as a model may see them; undefined if the base and the working files have no keys. */
  async maskKeyFiles({ working, keys, signal }: WorkspaceState): Promise<ShownFiles | undefined> {
    if (this.#shown?.of !== working.id) {
      const { snapshots } = this.#parts;
      const texts = await keys.maskFiles(working.files);
      const snapshot = texts.size === 0 ? working : await snapshots.load(await snapshots.writeTree(working.id, texts));
      this.#shown = { of: working.id, snapshot, masked: new Map([...keys.maskedInSubmodules, ...texts]) };
    }
    const { snapshot, masked } = this.#shown;
    if (masked.size === 0 && keys.lines.length === 0) return undefined;
    return { snapshot: (await this.#parts.supplements.load(signal)).complete(snapshot), masked };
  }

  async take(signal: AbortSignal): Promise<WorkspaceState> {
    const { snapshots, supplements } = this.#parts;
    const { submodules, complete } = await supplements.load(signal);
    this.#commits ??= await this.#loadCommits(signal);
    this.#keys ??= await this.#loadKeys(submodules);
    const { base, shared } = this.#commits;
    const [whole, hidden] = [await snapshots.take(this.#baseSha), await this.listHidden()];
    // The `.git` of a sandbox is built from its snapshot, so it has no hidden file either.
    const working = await snapshots.derive(
      whole,
      whole.files.filter(({ path }) => hidden.has(path)),
    );
    const current = await this.#forInstallations(whole, hidden);
    return {
      working: complete(working),
      current: complete(current),
      base: complete(base),
      shared: shared && complete(shared),
      submodules,
      keys: this.#keys,
      signal,
    };
  }

  async #loadKeys({ keyFiles }: Submodules): Promise<WorkspaceKeys> {
    const { git, access, snapshots } = this.#parts;
    const hidden = await this.listHidden();
    const base = (await snapshots.load(this.#baseSha)).files.filter(({ path }) => !hidden.has(path));
    return WorkspaceKeys.load({ git, access, base, ofSubmodules: keyFiles });
  }

  async #loadCommits(signal: AbortSignal) {
    const { snapshots, findSharedCommit } = this.#parts;
    const load = async (sha: string) => {
      const snapshot = await snapshots.load(sha);
      return this.#forInstallations(snapshot, await this.listHidden(sha));
    };
    const base = await load(this.#baseSha);
    const sha = await findSharedCommit(signal);
    if (sha === this.#baseSha) return { base, shared: base };
    // Every installation gets the submodules of the base, whose code it may run.
    const isUsable = sha !== undefined && (await snapshots.haveSameSubmodules(sha, this.#baseSha));
    return { base, shared: isUsable ? await load(sha) : undefined };
  }

  async #listTree(sha: string): Promise<FileTree> {
    return toFileTree(this.#parts.git, (await this.#parts.snapshots.load(sha)).files);
  }

  #forInstallations(snapshot: Snapshot, hidden: ReadonlySet<string>): Promise<Snapshot> {
    const removed = snapshot.files.filter(({ path }) => hidden.has(path) && !isManifest(path));
    return this.#parts.snapshots.derive(snapshot, removed);
  }
}
