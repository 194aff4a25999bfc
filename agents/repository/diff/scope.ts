import { computeDigest } from '#protocols/ids.ts';
import type { ChangedFile, CommitRange } from '#roles/ports/forge/forge.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { fetchChangedFiles } from './changed-files.ts';
import { loadPlacements, matchHunks } from './hunk-places.ts';
import { type ComparePlaces, interdiff } from './interdiff.ts';
import type { PagedFile } from './pages.ts';

/** What a review has to read. */
export interface ReviewScope {
  readonly files: readonly PagedFile[];
  /** The whole change, of which `files` may be the new part. */
  readonly change: readonly ChangedFile[];
  /** The forge did not list all files. */
  readonly isCut: boolean;
  /** Head of the earlier review, if `files` has only what differs from it. */
  readonly since?: string;
}

/**
 * Returns undefined if the forge refuses the diff.
 * @param since commits of the last complete review
 * @throws MeshError while the forge is unavailable
 */
export async function loadReviewScope(toolContext: ToolContext, since?: CommitRange): Promise<ReviewScope | undefined> {
  const { forge, signal } = toolContext;
  const current = forge && (await unlessRefused(fetchChangedFiles(toolContext, forge), signal));
  if (forge === undefined || current === undefined) return undefined;
  const fullScope = { files: current.items, change: current.items, isCut: current.cut };
  if (since === undefined || current.cut) return fullScope;
  // A commit replaced by a force push may no longer exist.
  const before = await unlessRefused(fetchChangedFiles({ ...toolContext, commits: since }, forge), signal);
  if (before === undefined || before.cut) return fullScope;
  const pushed = await fetchPushedFiles(since.head, toolContext, forge);
  // A file that has lost its mark was never read.
  const marked = new Set(current.items.flatMap(({ path, isMarked }) => (isMarked ? path : [])));
  const versions = {
    before: before.items.filter(({ path, isMarked }) => !isMarked || marked.has(path)),
    now: current.items,
    pushed,
  };
  const files = await interdiff(versions, createPlaceComparer(since.head, toolContext));
  return { ...fullScope, files, since: since.head };
}

function createPlaceComparer(reviewedHead: string, toolContext: ToolContext): ComparePlaces {
  const { ref, share = UNSHARED } = toolContext;
  return ({ before, now }) => {
    const run = async (signal: AbortSignal) => {
      const old = await loadPlacements(before, reviewedHead, { ...toolContext, signal });
      const current = await loadPlacements(now, ref, { ...toolContext, signal });
      return current.map((each, i) => (old[i] ? matchHunks(old[i], each) : [false]));
    };
    const key = `places ${reviewedHead} ${ref} ${computeDigest([JSON.stringify([before, now])])}`;
    return share({ key, of: 'subject', run }, toolContext.signal);
  };
}

/** Returns the files that new commits changed; empty if the history was rewritten. */
export async function fetchPushedFiles(
  base: string,
  toolContext: ToolContext,
  forge: GatedForge,
): Promise<readonly ChangedFile[]> {
  const { repository, sha: head, signal } = toolContext;
  if (head === undefined || head === base) return [];
  const comparison = await unlessRefused(forge.compare({ repository, base, head, needsModes: true }, signal), signal);
  return comparison === undefined || comparison.hasDiverged === true
    ? []
    : // Only the whole change decides whether a mark holds.
      filterReviewedFiles(comparison.files.items, { ...toolContext, markExemptions: undefined });
}
