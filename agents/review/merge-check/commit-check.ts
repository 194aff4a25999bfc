import { sharedKey } from '#protocols/effects/effects.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import { REVIEW_CAUSES } from '#protocols/work/review-state.ts';
import { isEventPaused } from '#roles/policy/definitions/pause.ts';
import { isThreadChange } from '#roles/policy/forges/forges.ts';
import type { AppliedSet } from '#roles/ports/applied-definitions.ts';
import { loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import { withCurrentName } from '#roles/replica/tables/connections.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { formatOverrideCommand, listOverrides } from '../overrides/overrides.ts';
import type { PublishReviewParts } from '../publishing/publish-review.ts';
import { reliesOnExclusions } from '../queries/exclusions.ts';
import type { CurrentPull } from '../queries/general-review.ts';
import { loadFirstEvent } from '../queries/history.ts';
import { loadJudgements } from '../queries/judgements.ts';
import { loadMissedReviewers } from '../queries/missed-reviewers.ts';
import { isPartlyKnown, type ReviewStateParts } from '../queries/review-state.ts';
import { loadThreadChanges } from '../queries/thread-changes.ts';
import { getSubjectNumber, getSubjectRepository } from '../tables/pulls.ts';
import { describeInfluence } from './applied-influence.ts';
import {
  type CommitVerdict,
  type JudgeContext,
  judgeCommit,
  loadCommitReviews,
  type PullReview,
} from './commit-verdict.ts';
import type { QueuedCommit } from './merge-queue.ts';
import { UNCHECKED_MS } from './open-findings.ts';
import { loadSummaryAnchor } from './summary-anchor.ts';
import { isInProgress, isPassing, MERGED_EARLY, toCheckBody } from './verdict.ts';
import { describeCheckEffect, encodeWrittenCheck, findLastWrite } from './written-check.ts';

export interface CommitCheckInput extends Pick<JudgeContext, 'routes' | 'sets'> {
  readonly subject: string;
  readonly pull: CurrentPull & { readonly isOpen: boolean; readonly isMerged: boolean };
  /** The pull request's commit in a merge queue, which gets the check in place of its head. */
  readonly queued?: QueuedCommit;
  /** Wall-clock time. Earlier reviews get no check. */
  readonly since: number;
  /** The current applied set, which may pause the repository. */
  readonly set?: AppliedSet;
  /** Whether to write the check even if the records show that it is up to date. */
  readonly isForced?: boolean;
  /** Whether a check of this age is compared with the forge, where people may have resolved threads. */
  isRefreshDue(ageMs: number): boolean;
  loadSettings(event: MeshEvent): Promise<ParsedRepositorySettings>;
}

const IN_PROGRESS_INPUTS = 'in-progress';

/**
 * Updates the check of a commit from the open pull requests whose head it is. If the records have not changed since the
 * last write, it reads from the forge at most the repository's settings.
 * @returns the delay in milliseconds after which to update it again, even without new records
 */
export async function updateCommitCheck(
  input: CommitCheckInput,
  parts: PublishReviewParts & ReviewStateParts,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { subject, pull, queued, since, routes } = input;
  const { runtime, service, tables } = parts;
  const reviews = await loadCommitReviews(subject, pull, parts);
  const { open } = reviews;
  if (!queued && open.some((each) => !each.override && isPartlyKnown(each, parts))) return undefined;
  const eventIds = queued ? [queued.event.id] : reviews.eventIds;
  const sha = queued?.sha ?? pull.head;
  const key = sharedKey(getSubjectRepository(subject), `check ${sha}`);
  const last = findLastWrite(eventIds, key, tables);
  const isOpenEnded = last?.is === 'pending' || last?.is === 'provisional';
  const isMergedEarly = open.length === 0 && pull.isMerged && !queued && isOpenEnded;
  const activeAt = Math.max(
    ...open.flatMap(({ events, override }) => [...events, ...(override ? [override] : [])].map(({ at }) => at)),
  );
  if (last === undefined && activeAt < since) return undefined;
  const event = queued?.event ?? (await loadFirstEvent(eventIds, parts));
  if (event === undefined) return undefined;
  const current = withCurrentName(event, tables);
  let settings: Promise<ParsedRepositorySettings> | undefined;
  const loadSettings = () => (settings ??= input.loadSettings(current));
  const pause = isEventPaused(input.set?.definitions, current) ? input.set?.stamp : undefined;
  const judging = { event: current, routes, sets: input.sets, pause, signal, loadSettings };
  const [inputs, context] = [await digestInputs(open, parts), await digestContext(open, judging, parts)];
  const isChanged = last?.inputs !== inputs || last.context !== context || input.isForced === true;
  const at = Math.round(runtime.wall());
  const isRefresh = last?.is === 'provisional' || (last?.isVolatile === true && input.isRefreshDue(at - last.at));
  if (!isChanged && !isRefresh) return undefined;
  const merged = { verdict: MERGED_EARLY, pull: getSubjectNumber(subject), isVolatile: false };
  const judged = isMergedEarly ? merged : await judgeCommit(reviews, judging, parts);
  if (judged === undefined) return undefined;
  const { is } = judged.verdict;
  // If this head was overridden unread, the summary is about an earlier one.
  const isUnread =
    judged.verdict.because === 'overridden' && !open.some(({ generals }) => generals.some(({ end }) => end));
  const anchor = isUnread
    ? undefined
    : await loadSummaryAnchor(`${getSubjectRepository(subject)}#${judged.pull}`, parts);
  const check = { ...buildCheck(judged, pull.head, open), anchor };
  const body = computeDigest([JSON.stringify(check)], 12);
  if (isChanged || last?.body !== body) {
    const isRefreshed = !isChanged && last?.is !== 'provisional';
    await service.perform(
      {
        ...describeCheckEffect(current, sha, key),
        body: check,
        says: encodeWrittenCheck({ inputs, is, body, at, context, isVolatile: judged.isVolatile, isRefreshed }),
      },
      signal,
    );
  }
  return is === 'provisional' ? UNCHECKED_MS : undefined;
}

function buildCheck({ verdict, pull }: CommitVerdict, head: string, open: readonly PullReview[]) {
  // The check is not written again each time that a reviewer finishes.
  const details = verdict.is === 'provisional' || open.some(isInProgress) ? '' : verdict.details;
  const hint = isPassing(verdict) ? undefined : (verdict.hint ?? formatOverrideCommand(head));
  return { ...toCheckBody({ ...verdict, details }), pull, hint };
}

/** Differs whenever the state of a review, or a decision about its findings, may lead to another result. */
async function digestInputs(reviews: readonly PullReview[], { tables }: PublishReviewParts): Promise<string> {
  const isAdvancing = (review: PullReview) => isInProgress(review) && review.state.cause !== REVIEW_CAUSES.offline;
  if (reviews.length === 1 && reviews.every(isAdvancing)) return IN_PROGRESS_INPUTS;
  const inputs: unknown[] = [];
  for (const review of reviews) {
    const { subject, state, reason, cause, generals } = review.state;
    const judged = (await loadJudgements(subject, tables)).findLast(
      (each) => each.remarks.length + each.verdicts.length,
    );
    const threadChange = (await loadDecidedEvents(subject, tables)).find(isThreadChange);
    const ends = generals.map(({ general, eventId, state }) => [general, eventId, state]);
    inputs.push(
      isAdvancing(review) ? subject : [subject, state, reason, cause, ends, judged?.at, threadChange?.eventId],
    );
  }
  return computeDigest([JSON.stringify(inputs)], 12);
}

/** Differs whenever a person's decision, the summary's address or what decides about an exclusion may lead to another result. */
async function digestContext(
  reviews: readonly PullReview[],
  { routes, sets, pause, loadSettings }: JudgeContext,
  parts: PublishReviewParts,
): Promise<string> {
  if (pause !== undefined) return computeDigest(['paused', pause.id], 12);
  const { tables } = parts;
  const inputs: unknown[] = [];
  for (const review of reviews) {
    const { subject, base, by } = review.state;
    const decisions = listOverrides(subject, tables).filter((each) => !('head' in each));
    inputs.push(base, by, review.override?.eventId, decisions.length);
    // The newest decision may name another set, although no reviewer has changed.
    const influence = isInProgress(review) ? '' : describeInfluence(review).text;
    if (influence !== '') inputs.push(influence);
    const missed = isInProgress(review) ? undefined : await loadMissedReviewers(review, sets, parts);
    if (missed !== undefined) inputs.push(missed);
    inputs.push((await loadThreadChanges(subject, tables)).map(({ remark, number }) => [remark, number]));
    if (!isInProgress(review)) inputs.push(await loadSummaryAnchor(subject, parts));
    if (review.override !== undefined || !reliesOnExclusions(review)) continue;
    const { settings, lacksExclusions } = await loadSettings();
    inputs.push(settings.reviews, lacksExclusions, routes, getRow(tables, 'pulls', subject)?.eventId);
  }
  return computeDigest([JSON.stringify(inputs)], 12);
}
