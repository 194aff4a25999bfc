import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { ShownCodeSchema } from '#protocols/work/code-place.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { ReviewProgressSchema } from '#protocols/work/review-progress.ts';
import { hasSkippedFiles, NarrowedSchema, OpenRequestSchema } from '#protocols/work/review-team.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import {
  getHeadToReview,
  isResumedReview,
  listNamedSpecialists,
  OUTDATED_REQUEST,
  parseReviewCommand,
  parseReviewRetry,
} from '#roles/policy/review.ts';
import type { ChangedFile, ForgePullRequest, IssueRef } from '#roles/ports/forge/forge.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { fenceUntrusted } from '../context/prompts/fence.ts';
import { isAnsweringComment, isReviewTask } from '../context/prompts/reply.ts';
import { pinToHead, readSharedPull, type StepContext } from '../context/task/step-context.ts';
import { type ToolContext, toIssueRef } from '../context/task/tool-context.ts';
import { unlessRefused } from '../context/task/unless-refused.ts';
import { fetchChange, lacksPatch } from '../repository/diff/changed-files.ts';
import { listUnreadFiles } from '../repository/diff/pages.ts';
import { hasUnreadFiles } from '../repository/diff/progress.ts';
import { digestPaths } from '../repository/diff/review-scope.ts';
import { loadReviewScope } from '../repository/diff/scope.ts';
import {
  BaselineSchema,
  describeGap,
  describeProgress,
  findBaselineReview,
  getBaseline,
  NO_BASELINE,
  planBaseline,
} from './baseline.ts';
import { attributeOwnResolutions } from './dismissals/shared-account.ts';
import { isLagging } from './lag.ts';
import { isReviewable } from './overrides/merged.ts';
import { listUnmetRequests } from './publishing/awaited-specialists.ts';
import { readPublished } from './publishing/published.ts';
import { loadPullRecords, type PullRecords } from './pull-records.ts';
import { listAdoptedGenerals } from './remarks/adopted-remarks.ts';
import { listCurrentAdvice } from './remarks/advice.ts';
import { type EarlierRemark, EarlierRemarkSchema, isOwnOpen, toEarlierRemarks } from './remarks/earlier-remarks.ts';
import { trackFileChanges } from './remarks/follow-file.ts';
import { hasId, isOpenRemark, type Review } from './remarks/remarks.ts';
import { collectAllRemarks } from './remarks/restore-remarks.ts';

/** What a general reviews in a pull request, with the earlier remarks there. */
export const ReviewSessionSchema = z.object({
  /** Reviewed commit: the newest at the start of the review, whatever the event says. */
  head: z.string(),
  base: z.object({ ref: z.string(), sha: z.string() }).optional(),
  /** Digest of `reviews.paths`, if the repository sets it. */
  paths: z.string().optional(),
  ...BaselineSchema.shape,
  /** The baseline's requests for specialists that have not read the change yet. */
  unmet: z.array(OpenRequestSchema).optional(),
  narrowed: NarrowedSchema.optional(),
  /** What this review and its baseline have read, once the review has ended. */
  progress: ReviewProgressSchema.optional(),
  /** Set if this node cannot read the pull request from the forge. */
  isUnconfirmed: z.literal(true).optional(),
  /** The code outside the diff that the model was shown so far. */
  shown: ShownCodeSchema.optional(),
  earlier: z.array(EarlierRemarkSchema),
  /** For the model: the earlier remarks. Empty at the first review. */
  news: z.string(),
});
export type ReviewSession = z.infer<typeof ReviewSessionSchema>;

export interface ReviewStart {
  /** Absent if the result is not shown on a pull request. */
  readonly reviewing?: ReviewSession;
  /** Why there is nothing to review. */
  readonly skip?: string;
  /** What stays unread although there is nothing to review. */
  readonly incomplete?: Incomplete;
  /** Set if a later request for the same head must review it again. */
  readonly leftOut?: string;
}

type ReviewTarget = Pick<ReviewSession, 'head' | 'base' | 'paths'>;

/** Whether a task was started to review an open pull request. */
export function isReview({ manifest, task, parts }: StepContext): boolean {
  return isReviewTask(manifest, task.event, parts);
}

/** Undefined if the task does not review a pull request. */
export async function startReview(step: StepContext): Promise<ReviewStart | undefined> {
  const { task, toolContext, parts } = step;
  const issueRef = toIssueRef(toolContext);
  const { event, assignment, general } = task;
  if (issueRef === undefined || assignment === undefined || toolContext.repository === '' || !isReview(step))
    return undefined;
  const { forge, signal } = toolContext;
  const pull = await unlessRefused(forge && readSharedPull(issueRef, forge, toolContext), signal);
  const current = resolveCurrentPull(pull, step);
  if (current !== undefined && !isReviewable(event.subject, current, parts.tables))
    return { skip: 'The pull request is closed.', leftOut: 'closed' };
  if (current === undefined || current.head.sha === '') return undefined;
  const paths = (await unlessRefused(toolContext.reviewedPaths?.(), signal)) ?? [];
  const added = (await unlessRefused(toolContext.addedExclusions?.(), signal)) ?? [];
  const target: ReviewTarget = {
    head: current.head.sha,
    base: { ref: current.base.ref, sha: current.base.sha },
    paths: digestPaths(paths.filter((pattern) => !added.includes(pattern))),
  };
  const recorded = await loadPullRecords(event.subject, parts, assignment.eventId);
  const { reviews } = recorded;
  const own = reviews.filter((each) => each.general === general.name && !each.isDead);
  const skipped = findSkipCause(own, target, task);
  if (skipped !== undefined) return skipped;
  const last = selectBaselineReview(
    own.filter((each) => isWideEnough(each, task)),
    target,
    event,
  );
  const read = last && { base: last.note.base?.sha ?? current.base.sha, head: last.note.head };
  const pinned = pinToHead(step, target);
  const baseline = read && (await planBaseline(last, read, event, pinned.toolContext));
  const unmet = last?.note.awaits && { unmet: listUnmetRequests(last, reviews) };
  const session = {
    ...target,
    ...baseline,
    narrowed: last?.note.narrowed,
    ...unmet,
    ...(pull === undefined && { isUnconfirmed: true as const }),
  };
  return withEarlierRemarks(session, last?.note.carried ?? [], recorded, issueRef, pinned);
}

/** Pins reads to the reviewed head. A comment names no commit, so its answer reads the current head. */
export async function pinToPull(step: StepContext, reviewing: ReviewSession | undefined): Promise<StepContext> {
  const { manifest, task, toolContext, parts } = step;
  const { forge, isPullRequest, sha, signal } = toolContext;
  if (reviewing || !isPullRequest || sha || !isAnsweringComment(manifest, task.event, parts))
    return pinToHead(step, reviewing);
  const issueRef = toIssueRef(toolContext);
  const pull = await unlessRefused(issueRef && forge && readSharedPull(issueRef, forge, toolContext), signal);
  return pinToHead(step, pull && { head: pull.head.sha });
}

/** Whether the pull request is still open at this head. If not, it gets no label and no check for it. */
export async function isHeadCurrent({ head }: ReviewSession, step: StepContext): Promise<boolean> {
  const { forge, signal } = step.toolContext;
  const issueRef = toIssueRef(step.toolContext);
  const pull = issueRef && (await unlessRefused(forge?.pullRequest(issueRef, signal), signal));
  const current = pull && resolveCurrentPull(pull, step);
  return current === undefined || (current.state === 'open' && current.head.sha === head);
}

/** Whether the general has open remarks that the change may have settled. */
export function hasOpenRemarks({ reviewing }: { readonly reviewing?: ReviewSession }): boolean {
  return reviewing?.earlier.some(isUndecided) === true;
}

function isUndecided(earlier: EarlierRemark): boolean {
  return isOwnOpen(earlier) && !earlier.isReverted;
}

/** Returns the pull request as the forge shows it, unless the event is newer. */
function resolveCurrentPull(pull: ForgePullRequest | undefined, { task: { event, isTrial }, parts }: StepContext) {
  if (isTrial) return event.data.pullRequest ?? pull;
  return pull === undefined || isLagging(pull, event, parts.tables) ? event.data.pullRequest : pull;
}

/** @param own the general's earlier reviews, oldest first */
function findSkipCause(own: readonly Review[], target: ReviewTarget, task: TaskContext): ReviewStart | undefined {
  const { event, team, general } = task;
  const last = own.at(-1);
  const isKnown = last !== undefined && isReviewOf(last, target, event);
  const retry = parseReviewRetry(event);
  if (retry !== undefined && retry.head !== target.head)
    return { skip: 'The pull request has a newer commit.', leftOut: OUTDATED_REQUEST };
  const isInsufficient =
    last?.incomplete !== undefined || last?.degraded !== undefined || last?.note.paths !== target.paths;
  const isWanted = retry === undefined ? isExplicitlyRequested(event) || isResumedReview(event) : isInsufficient;
  // compat: 0.2.0 stored a request for a specialist without its team, but with its number, 0.
  const isRequested = retry?.number === 0 || team?.requested?.some((each) => each.general === general.name) === true;
  if (!isKnown || isWanted || (isRequested && hasSkippedFiles(last, last.note))) return undefined;
  const { head = target.head, base = target.base?.ref } = getHeadToReview(event) ?? {};
  const isOutdated = head !== target.head || base !== target.base?.ref;
  return { skip: 'This commit is already reviewed.', ...(isOutdated && { leftOut: OUTDATED_REQUEST }) };
}

/** compat: 0.1.0 does not record the base. It counts as unchanged, unless this event changed it. */
function isReviewOf({ note }: Review, { head, base }: ReviewTarget, event: MeshEvent): boolean {
  return note.head === head && (note.base?.ref ?? event.data.facts?.oldBase ?? base?.ref) === base?.ref;
}

function isExplicitlyRequested(event: MeshEvent): boolean {
  return parseReviewCommand(event) !== undefined || isManualRerun(event);
}

/** Whether a person had this event processed again, or by these generals. */
function isManualRerun(event: MeshEvent): boolean {
  return parseReviewRetry(event) === undefined && (event.causationid !== undefined || event.data.asked !== undefined);
}

/** A task that must read all files cannot build on a review that omitted some. */
function isWideEnough({ note: { narrowed } }: Review, { event, general, team }: TaskContext): boolean {
  if (listNamedSpecialists(event).includes(general.name)) return narrowed === undefined;
  return !narrowed?.toField || (event.data.asked === undefined && team?.specialists.includes(general.name) === true);
}

/** Undefined: the whole change is read. */
function selectBaselineReview(own: readonly Review[], target: ReviewTarget, event: MeshEvent): Review | undefined {
  const command = parseReviewCommand(event);
  if (isManualRerun(event) || (command?.name === 'review' && command.isFull)) return undefined;
  const last = findBaselineReview(own);
  if (last === undefined || last.note.paths !== target.paths) return undefined;
  if (last.note.base === undefined && event.data.facts?.oldBase !== undefined) return undefined;
  // A repeated request for a known commit asks for the files that are unread, or else for the whole change.
  const hasUnread = last.incomplete !== undefined && hasUnreadFiles(last.note.progress);
  return command !== undefined && isReviewOf(last, target, event) && !hasUnread ? undefined : last;
}

/** @param carried the serious remarks that the baseline left open */
async function withEarlierRemarks(
  planned: Omit<ReviewSession, 'earlier' | 'news'>,
  carried: readonly string[],
  { reviews, verdicts }: PullRecords,
  issueRef: IssueRef,
  { task, toolContext, manifest, parts }: StepContext,
): Promise<ReviewStart> {
  const { event, general } = task;
  const read = await readPublished(issueRef, event, parts.threads, toolContext.signal, toolContext.share);
  const pull = { subject: event.subject, repository: issueRef.repository, recorded: { reviews, verdicts } };
  const published = await attributeOwnResolutions(read, pull, parts);
  const titles = new Map([[general.name, manifest.title]]);
  const remarks = collectAllRemarks(reviews, published, {
    head: planned.head,
    titles,
    verdicts,
    redact: toolContext.redact,
  });
  // A remark that has expired and was never posted can only be found again.
  const isLost = carried.some((id) => !remarks.some((remark) => hasId(remark, id)));
  const session = isLost ? { ...planned, ...NO_BASELINE } : planned;
  const adopted = await listAdoptedGenerals(general.name, remarks, event.id, parts);
  const known = toEarlierRemarks(remarks, published.threads, general.name, adopted);
  const baseline = getBaseline(session);
  const scope = baseline !== undefined || known.length > 0 ? await loadReviewScope(toolContext, baseline) : undefined;
  const commitsAt = (head: string) => {
    const base = reviews.findLast(({ note }) => note.head === head && note.base)?.note.base ?? session.base;
    return { base: base?.sha ?? '', head };
  };
  const earlier = scope === undefined ? known : await trackFileChanges(known, scope, commitsAt, toolContext);
  if (session.paths !== undefined && (await isAllExcluded(toolContext)))
    return { reviewing: { ...session, earlier, news: '' }, skip: 'No model may read the changed files.' };
  // A partial baseline has already reported the files that have no patch.
  const isNew = (file: ChangedFile) => scope?.deferred === undefined || !lacksPatch(file);
  if (scope?.since === undefined || listUnreadFiles(scope.files, {}).some(isNew)) {
    const own = scope?.since === undefined ? [] : reviews.filter((each) => each.general === general.name);
    const [advice] = listCurrentAdvice(own, remarks.filter(isOpenRemark));
    const last = hasTrait(general.name, 'summarizes-change')
      ? own.findLast((each) => getAnswerer(each).judges)
      : undefined;
    const resumed = scope?.since !== undefined && scope.isResumed === true && RESUMED;
    const news = [resumed, formatEarlierRemarks(earlier, advice?.text, last?.answer.summary)];
    return { reviewing: { ...session, earlier, news: news.filter(Boolean).join('\n\n') } };
  }
  const progress = describeProgress(scope, { cursor: {} }, session);
  return {
    reviewing: { ...session, progress, earlier, news: '' },
    skip: 'The new commits change nothing that the reviewers read.',
    incomplete: describeGap(scope, {}, session),
  };
}

const RESUMED =
  'Your earlier review was partial. The diff also has the files that it did not cover: review them in full, even if they have not changed since.';

async function isAllExcluded(toolContext: ToolContext): Promise<boolean> {
  const { forge, signal } = toolContext;
  const change = forge && (await unlessRefused(fetchChange(toolContext, forge), signal));
  return change?.cut === false && change.all.length > 0 && change.reviewed.length === 0;
}

/** `advice` and `summary` are those of the last review, if this one reads only what has changed since. */
function formatEarlierRemarks(
  earlier: readonly EarlierRemark[],
  advice: string | undefined,
  summary: string | undefined,
): string {
  const own = earlier.filter(isUndecided).map((each) => ({ id: each.id, ...toPromptRemark(each) }));
  const others = earlier.filter((each) => !isOwnOpen(each)).map(toPromptRemark);
  // These are the mesh's own answers, but models wrote them, about untrusted text.
  const fenceJson = (what: string, list: readonly object[]) =>
    fenceUntrusted(what, JSON.stringify(cleanJson(list).value, null, 1));
  return [
    own.length > 0 &&
      `Your remarks that are still open:\n${fenceJson('OPEN', own)}\nList in \`settled\` the ids of those that the current change has fixed, and no others. Do not report any of them again.`,
    others.length > 0 &&
      `Already reported by other reviewers, or closed by users. Do not report these again:\n${fenceJson('KNOWN', others)}`,
    advice !== undefined &&
      `Your new summary and recommendations replace the following, so repeat what still applies:\n${fenceJson('ADVICE', [{ advice }])}`,
    summary !== undefined &&
      `Your new summary replaces the following as the verdict on the whole pull request. Its first sentence must describe the whole pull request as it is now, not only the new commits:\n${fenceJson('SUMMARY', [{ summary }])}`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

function toPromptRemark({ path, pathNow = path, line, severity, title, isAnswered }: EarlierRemark) {
  const where = pathNow === undefined ? {} : { where: line === undefined ? pathNow : `${pathNow}:${line}` };
  const answered = isAnswered === true ? { answered: 'by users: read_comments shows their replies' } : {};
  return { severity, title, ...where, ...answered };
}
