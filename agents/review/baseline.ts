// The baseline is the earlier review that a review builds on, so that a push costs only its own size. A partial review
// is one too. Its unread files are read by the next review, unless a size limit excluded them and still does.
import * as z from 'zod';
import { sumBy } from '#lib/sum.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { IncompleteCause } from '#protocols/work/incomplete.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { type ReviewProgress, ReviewProgressSchema } from '#protocols/work/review-progress.ts';
import { parseReviewCommand, parseReviewRetry } from '#roles/policy/review.ts';
import type { CommitRange } from '#roles/ports/forge/forge.ts';
import type { ToolContext } from '../context/task/tool-context.ts';
import { describeUnread, findSkipReason, lacksPatch } from '../repository/diff/changed-files.ts';
import { hasNewlyNamedFiles } from '../repository/diff/other-files.ts';
import { type Cursor, listUnreadFiles, type PagedFile } from '../repository/diff/pages.ts';
import { encodeProgress } from '../repository/diff/progress.ts';
import { type Baseline, loadReviewScope, type ReviewScope } from '../repository/diff/scope.ts';
import { isFullyRead } from './publishing/gaps.ts';
import type { Review } from './remarks/remarks.ts';

const CommitsSchema = z.object({ base: z.string(), head: z.string() });

/** The part of a review's session that names its baseline. Without one, the whole change is read. */
export const BaselineSchema = z.object({
  /** Commits of the last review, if it is complete. */
  since: CommitsSchema.optional(),
  /**
   * The last review, if it is partial. It is not in `since`, because a node that takes over the checkpoint and knows
   * only that field would count the unread files as read.
   */
  sincePartial: CommitsSchema.extend({
    progress: ReviewProgressSchema,
    /** Whether its unread files stay unread. */
    defersUnread: z.boolean(),
    /** The limit that ended it. */
    problem: z.string().optional(),
  }).optional(),
});
export type SessionBaseline = z.infer<typeof BaselineSchema>;

export const NO_BASELINE = { since: undefined, sincePartial: undefined } satisfies SessionBaseline;

export function getBaseline(session: SessionBaseline | undefined): Baseline | undefined {
  return session?.sincePartial ?? session?.since;
}

/** Returns the newest review that can be a baseline. Of several at one commit, a complete one is preferred. */
export function findBaselineReview(own: readonly Review[]): Review | undefined {
  const byModel = own.filter(({ degraded, read }) => degraded === undefined && read !== 'nothing');
  const last = byModel.findLast((each) => isFullyRead(each) || each.note.progress !== undefined);
  const complete = byModel.findLast(isFullyRead);
  const isAtSameCommit = complete?.note.head === last?.note.head && complete?.note.base?.ref === last?.note.base?.ref;
  return isAtSameCommit ? complete : last;
}

/** @param toolContext pinned to the head that is reviewed now */
export async function planBaseline(
  { note, incomplete }: Review,
  commits: CommitRange,
  event: MeshEvent,
  toolContext: ToolContext,
): Promise<SessionBaseline> {
  const { progress } = note;
  if (incomplete === undefined || progress === undefined)
    return (await hasNewlyNamedFiles(note, commits, toolContext)) ? NO_BASELINE : { since: commits };
  // The number 0 is a request for a specialist, which is about the push.
  const isRequested = parseReviewCommand(event) !== undefined || (parseReviewRetry(event)?.number ?? 0) > 0;
  const defersUnread = !isRequested && (await isStillTooLarge(progress, toolContext));
  return { sincePartial: { ...commits, progress, defersUnread, problem: incomplete.problem } };
}

async function isStillTooLarge({ fittingChars }: ReviewProgress, toolContext: ToolContext): Promise<boolean> {
  if (fittingChars === undefined) return false;
  const scope = await loadReviewScope(toolContext);
  return scope !== undefined && measurePatches(scope.change) > fittingChars;
}

/** Returns the files that neither this review nor its baseline has read in full, the most relevant first. */
function listGapFiles({ files, deferred = [] }: ReviewScope, cursor: Cursor): readonly PagedFile[] {
  const deferredPaths = new Set(deferred.map(({ path }) => path));
  return [...listUnreadFiles(files, cursor).filter(({ path }) => !deferredPaths.has(path)), ...deferred];
}

/** Returns what the diff lacks for a complete review; undefined if every relevant line was in an answered prompt. */
export function describeGap(scope: ReviewScope, cursor: Cursor, session?: SessionBaseline): Incomplete | undefined {
  const unread = listGapFiles(scope, cursor);
  if (unread.length === 0 && !scope.isCut) return undefined;
  const isContinued = scope.deferred !== undefined;
  const of = (isContinued ? scope.change : scope.files).filter((file) => findSkipReason(file) === undefined).length;
  return {
    state: of > 0 && Object.keys(cursor).length === 0 && !isContinued ? 'not-done' : 'partial',
    cause: unread.every(lacksPatch) ? 'diff' : 'size',
    unread: describeUnread(unread, Math.max(of, unread.length)),
    ...(scope.deferred?.[0] && { problem: session?.sincePartial?.problem }),
  };
}

interface BaselineProgress {
  readonly cursor: Cursor;
  /** Set if anything ended this review before its last page. */
  readonly stoppedBy?: IncompleteCause;
}

/** Returns what the next review can build on, if this one turns out to be partial. */
export function describeProgress(
  scope: ReviewScope,
  { cursor, stoppedBy }: BaselineProgress,
  { sincePartial }: SessionBaseline,
): ReviewProgress {
  const unread = listGapFiles(scope, cursor);
  const progress = encodeProgress(scope.change, unread);
  if (stoppedBy === 'size') {
    // A position within a file counts line numbers too, which take less than half of a page.
    const readInPart = sumBy(Object.values(cursor), (position) => (position === true ? 0 : Math.floor(position / 2)));
    const readNow = measurePatches(scope.files) - measurePatches(listUnreadFiles(scope.files, cursor)) + readInPart;
    // Earlier reviews may have read more of the change than one review can.
    const readInAll = measurePatches(scope.change) - measurePatches(unread);
    return { ...progress, fittingChars: Math.max(readNow, readInAll) };
  }
  const keepsLimit = stoppedBy === undefined && scope.deferred?.[0] !== undefined;
  return keepsLimit ? { ...progress, fittingChars: sincePartial?.progress.fittingChars } : progress;
}

/** Counts the patches as the forge sent them, because masking all of a large change takes seconds. */
function measurePatches(files: readonly PagedFile[]): number {
  return sumBy(files, (file) => (findSkipReason(file) === undefined ? (file.patch?.length ?? 0) : 0));
}
