import type { Supplements } from '../../git/origin/supplements.ts';
import type { Snapshot, Snapshots } from '../../git/snapshots.ts';
import { isManifest } from './packages/ecosystems.ts';
import type { WorkspaceState } from './packages/installer.ts';

export interface WorkspaceStatesParts {
  readonly snapshots: Snapshots;
  readonly supplements: Supplements;
  isExcluded(path: string): boolean;
  /** Returns the commit whose installations may be cached; undefined if it is unavailable. */
  findSharedCommit(signal: AbortSignal): Promise<string | undefined>;
}

/** Decides which files of a workspace its commands and installations see. Calls must not overlap. */
export class WorkspaceStates {
  readonly #baseSha: string;
  readonly #parts: WorkspaceStatesParts;
  #commits: { readonly base: Snapshot; readonly shared: Snapshot | undefined } | undefined;

  constructor(baseSha: string, parts: WorkspaceStatesParts) {
    this.#baseSha = baseSha;
    this.#parts = parts;
  }

  async take(signal: AbortSignal): Promise<WorkspaceState> {
    const { snapshots, supplements, isExcluded } = this.#parts;
    const { submodules, complete } = await supplements.load(signal);
    this.#commits ??= await this.#loadCommits(signal);
    const { base, shared } = this.#commits;
    const working = await snapshots.take(this.#baseSha);
    // Excluded manifests are missing from the working tree, so that commands cannot read them.
    const paths = new Set(working.files.map(({ path }) => path));
    const manifests = base.files.filter(({ path }) => !paths.has(path) && isExcluded(path));
    const current = await snapshots.derive(working, this.#listHidden(working), manifests);
    return {
      working: complete(working),
      current: complete(current),
      base: complete(base),
      shared: shared && complete(shared),
      submodules,
      signal,
    };
  }

  async #loadCommits(signal: AbortSignal) {
    const { snapshots, findSharedCommit } = this.#parts;
    const load = async (sha: string) => {
      const snapshot = await snapshots.load(sha);
      return snapshots.derive(snapshot, this.#listHidden(snapshot), []);
    };
    const base = await load(this.#baseSha);
    const sha = await findSharedCommit(signal);
    if (sha === this.#baseSha) return { base, shared: base };
    // Every installation gets the submodules of the base, whose code it may run.
    const isUsable = sha !== undefined && (await snapshots.haveSameSubmodules(sha, this.#baseSha));
    return { base, shared: isUsable ? await load(sha) : undefined };
  }

  #listHidden({ files }: Snapshot) {
    return files.filter(({ path }) => this.#parts.isExcluded(path) && !isManifest(path));
  }
}
