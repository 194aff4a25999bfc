import { sumBy } from '#lib/sum.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ReviewProgress } from '#protocols/work/review-progress.ts';
import type { ChangedFile, CommitRange } from '#roles/ports/forge/forge.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { fetchChangedFiles } from './changed-files.ts';
import { loadPlacements, matchHunks } from './hunk-places.ts';
import { type ComparePlaces, interdiff } from './interdiff.ts';
import { listUnreadFiles, type PagedFile } from './pages.ts';
import { decodeUnreadPaths } from './progress.ts';

/** What a review has to read. */
export interface ReviewScope {
  readonly files: readonly PagedFile[];
  /** The whole change, of which `files` may be the new part. */
  readonly change: readonly ChangedFile[];
  /** The forge did not list all files. */
  readonly isCut: boolean;
  /** Head of the earlier review, if `files` has only what differs from it. */
  readonly since?: string;
  /** Set if that review was partial: the files that it left unread, and of which `files` has at most the new part. */
  readonly deferred?: readonly ChangedFile[];
  /** Whether `files` has any whole file that a partial review left unread. */
  readonly isResumed?: boolean;
}

/** The commits of the review that another one builds on. */
export interface Baseline extends CommitRange {
  /** Set if it was partial. */
  readonly progress?: ReviewProgress;
  /** Whether its unread files stay unread. */
  readonly defersUnread?: boolean;
}

/**
 * Returns undefined if the forge refuses the diff.
 * @throws MeshError while the forge is unavailable
 */
export async function loadReviewScope(toolContext: ToolContext, since?: Baseline): Promise<ReviewScope | undefined> {
  const { forge, signal } = toolContext;
  const current = forge && (await unlessRefused(fetchChangedFiles(toolContext, forge), signal));
  if (forge === undefined || current === undefined) return undefined;
  const fullScope = { files: current.items, change: current.items, isCut: current.cut };
  if (since === undefined) return fullScope;
  const { base, head, progress, defersUnread = false } = since;
  // Only a partial review records which files the forge listed.
  if (current.cut && progress === undefined) return fullScope;
  // A commit replaced by a force push may no longer exist.
  const before = await unlessRefused(fetchChangedFiles({ ...toolContext, commits: { base, head } }, forge), signal);
  if (before === undefined || (before.cut && progress === undefined)) return fullScope;
  const unread = progress && decodeUnreadPaths(before.items, progress);
  if (progress !== undefined && unread === undefined) return { ...fullScope, isResumed: true };
  // A file that was not listed may have more changes than the push.
  const pushed = before.cut ? [] : await fetchPushedFiles(head, toolContext, forge);
  // A file that has lost its mark was never read.
  const marked = new Set(current.items.flatMap(({ path, isMarked }) => (isMarked ? path : [])));
  const versions = {
    before: before.items.filter(({ path, isMarked }) => !isMarked || marked.has(path)),
    now: current.items,
    pushed,
  };
  const news = await interdiff(versions, createPlaceComparer(head, toolContext));
  // A file that is missing from a truncated list may still be changed.
  const scope = { ...fullScope, files: news.filter(({ isReverted }) => !(isReverted && current.cut)), since: head };
  if (unread === undefined) return scope;
  const moved = pushed.flatMap(({ path, previousPath = path }) => (unread.has(previousPath) ? path : []));
  return withUnreadFiles(scope, unread.union(new Set(moved)), defersUnread);
}

/** Adds the files that a partial baseline left unread, either to those that are read now, or as deferred. */
function withUnreadFiles(scope: ReviewScope, paths: ReadonlySet<string>, isDeferring: boolean): ReviewScope {
  const { change, isCut } = scope;
  const unread = listUnreadFiles(
    change.filter(({ path }) => paths.has(path)),
    {},
  );
  if (isDeferring) {
    const files = scope.files.filter(({ path, isReverted }) => !(isReverted && paths.has(path)));
    const news = new Map(files.map(({ path, patch }) => [path, patch]));
    const deferred = unread.filter(({ path, patch }) => patch === undefined || news.get(path) !== patch);
    return { ...scope, files, deferred, isResumed: deferred.length < unread.length };
  }
  const files = [...scope.files.filter(({ path }) => !paths.has(path)), ...unread];
  const isResumed = unread.length > 0;
  const measure = (list: readonly ChangedFile[]) => sumBy(list, ({ patch = '' }) => patch.length);
  // The push that shrinks a change below the limit may itself be above it.
  return isResumed && measure(files) > measure(change)
    ? { files: change, change, isCut, isResumed }
    : { ...scope, files, deferred: [], isResumed };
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
