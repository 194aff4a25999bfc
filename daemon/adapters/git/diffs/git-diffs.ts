import type { CommitHistory, DiffRequest, Diffs } from '#roles/ports/forge/diffs.ts';
import type { ChangedFile, CommitRange, Listing } from '#roles/ports/forge/forge.ts';
import { validateSha } from '../refs.ts';
import { type ChangeBounds, computeChanges } from './changes.ts';
import { type CloneBounds, GitClones, type GitClonesOptions, type GitClonesParts } from './git-clones.ts';
import { loadCommitHistory } from './history.ts';
import type { ScratchClone } from './scratch-clone.ts';

export interface GitDiffsOptions extends GitClonesOptions {
  readonly bounds?: Partial<CloneBounds & ChangeBounds>;
}

export const DEFAULT_DIFF_BOUNDS: ChangeBounds = { files: 20_000, fileBytes: 8 * 2 ** 20, patchBytes: 16 * 2 ** 20 };

/** Compares commits in short-lived clones that hold only what the comparison needs, one at a time. */
export class GitDiffs implements Diffs {
  readonly #bounds: ChangeBounds;
  readonly #clones: GitClones;

  constructor(options: GitDiffsOptions, parts: GitClonesParts) {
    this.#bounds = { ...DEFAULT_DIFF_BOUNDS, ...options.bounds };
    this.#clones = new GitClones(options, parts);
  }

  history(request: CommitRange & { readonly repository: string }, signal: AbortSignal): Promise<CommitHistory> {
    return this.#withClone(request, signal, (clone) => loadCommitHistory(clone, request));
  }

  files(request: DiffRequest, signal: AbortSignal): Promise<Listing<ChangedFile>> {
    return this.#withClone(request, signal, (clone) => computeChanges(clone, request, this.#bounds));
  }

  async #withClone<T>(
    { repository, base, head }: CommitRange & { readonly repository: string },
    signal: AbortSignal,
    work: (clone: ScratchClone) => Promise<T>,
  ): Promise<T> {
    for (const sha of [base, head]) validateSha(sha, 'diff');
    return this.#clones.withClone(repository, signal, work);
  }
}
