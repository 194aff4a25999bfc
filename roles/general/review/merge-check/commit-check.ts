import { type EffectKey, sharedKey } from '../../../../protocols/effects/effects.ts';
import { MAX_HOPS } from '../../../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { buildSlotId, computeDigest, type EventId } from '../../../../protocols/ids.ts';
import type { EffectRecord, MeshRecord } from '../../../../protocols/records/record.ts';
import { isThreadChange } from '../../../policy/forges/forges.ts';
import { KEY_SEPARATOR, tableKey } from '../../../ports/store/tables.ts';
import { loadEventHistory } from '../../../replica/queries/event-histories.ts';
import type { CurrentPull } from '../../../replica/queries/general-review.ts';
import { loadJudgements } from '../../../replica/queries/judgements.ts';
import { type HeadReview, loadHeadReview } from '../../../replica/queries/review-state.ts';
import { loadDecidedEvents } from '../../../replica/queries/subject-events.ts';
import { withCurrentName } from '../../../replica/tables/connections.ts';
import { getSubjectNumber, getSubjectRepository } from '../../../replica/tables/pulls.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import type { PublishReviewParts } from '../publish-review.ts';
import type { QueuedCommit } from './merge-queue.ts';
import { loadOpenFindings, UNCHECKED_MS } from './open-findings.ts';
import { IN_PROGRESS, judgeReview, MERGED_EARLY, pickWorst, toCheckBody, type Verdict } from './verdict.ts';

export interface CommitCheckInput {
  readonly subject: string;
  readonly pull: CurrentPull & { readonly isOpen: boolean; readonly isMerged: boolean };
  /** The pull request's commit in a merge queue, which gets the check in place of its head. */
  readonly queued?: QueuedCommit;
  /** Wall-clock time. Earlier reviews get no check. */
  readonly since: number;
  /** Whether a failed check of this age is compared with the forge, where people may have resolved threads. */
  readonly isRefreshDue: (ageMs: number) => boolean;
}

/** compat: 17d5b54b accepts this slot from any general, and its publisher ignores it. */
const SLOT = buildSlotId('settings');
const IN_PROGRESS_INPUTS = 'in-progress';
const REFRESHED = 'refreshed';

/** The last write of a check: digests of its inputs and its result, and its time. */
interface WrittenCheck {
  readonly inputs: string;
  readonly is: string;
  readonly body: string;
  readonly at: number;
}

/** Whether a check was rewritten because people resolved threads without an event. The summary must follow. */
export function isRefreshedCheck(record: MeshRecord): record is EffectRecord {
  return record.type === 'effect' && record.slot === SLOT && record.says?.endsWith(REFRESHED) === true;
}

/**
 * Updates the check of a commit from the open pull requests whose head it is. Sends no request to the forge if the
 * records have not changed since the last write.
 * @returns the delay in milliseconds after which to update it again, even without new records
 */
export async function updateCommitCheck(
  input: CommitCheckInput,
  parts: PublishReviewParts,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { subject, pull, queued, since } = input;
  const { runtime, service } = parts;
  const { reviews, closed, eventIds } = await loadReviewsOfCommit(input, parts);
  const sha = queued?.sha ?? pull.head;
  const key = sharedKey(getSubjectRepository(subject), `check ${sha}`);
  const last = findLastWrite(queued ? [queued.event.id] : eventIds, key, parts);
  const isOpenEnded = last?.is === 'pending' || last?.is === 'provisional';
  const isMergedEarly = reviews.length === 0 && pull.isMerged && !queued && isOpenEnded;
  const activeAt = Math.max(...reviews.flatMap(({ events }) => events.map(({ at }) => at)));
  if (!isMergedEarly && activeAt < since) return undefined;
  const inputs = await digestInputs(reviews, parts);
  const isChanged = last?.inputs !== inputs;
  const now = Math.round(runtime.wall());
  const isRefresh = last?.is === 'provisional' || (last?.is === 'serious' && input.isRefreshDue(now - last.at));
  if (!isChanged && !isRefresh) return undefined;
  const event = queued?.event ?? (await loadFirstEvent(eventIds, parts));
  if (event === undefined) return undefined;
  const current = withCurrentName(event, parts.tables);
  const verdict = isMergedEarly ? MERGED_EARLY : await judgeAll(reviews, closed, current, parts, signal);
  if (verdict === undefined) return undefined;
  const body = computeDigest([JSON.stringify(verdict)], 12);
  if (isChanged || last?.body !== body) {
    await service.perform(
      {
        eventId: event.id,
        slot: SLOT,
        name: 'check',
        kind: 'check-run',
        target: { repository: current.repository, sha },
        body: toCheckBody(verdict),
        key,
        isStanding: true,
        // The time makes each write differ from whatever this event has recorded before.
        says: [inputs, verdict.is, body, now, ...(!isChanged && last?.is === 'serious' ? [REFRESHED] : [])].join(' '),
        // The resulting webhook changes no state, and a marker in a description must not suppress a failure.
        hops: Math.min(event.hops + 1, MAX_HOPS),
        isRepeat: false,
      },
      signal,
    );
  }
  return verdict.is === 'provisional' ? UNCHECKED_MS : undefined;
}

/** Also returns the events with which a write may be recorded, the newest first. */
async function loadReviewsOfCommit({ subject, pull }: CommitCheckInput, parts: PublishReviewParts) {
  const { tables } = parts;
  const repository = getSubjectRepository(subject);
  const keys = await tables.range('pull_commits', { prefix: tableKey(repository, pull.head, '') });
  const subjects = new Set([subject, ...keys.map(([key]) => `${repository}#${key.split(KEY_SEPARATOR)[2]}`)]);
  const reviews: HeadReview[] = [];
  const closed: HeadReview[] = [];
  const events = keys.flatMap(([key]) => Object.entries<number>(getRow(tables, 'pull_commits', key)?.requests ?? {}));
  for (const each of [...subjects].sort()) {
    const current = each === subject ? pull : getRow(tables, 'pulls', each);
    if (current?.head !== pull.head) continue;
    const review = await loadHeadReview(each, current, parts);
    events.push(...review.events.map(({ eventId, at }): [string, number] => [eventId, at]));
    if (current.isOpen && review.state.reason !== 'not-requested') reviews.push(review);
    if (!current.isOpen && review.generals.some(({ end }) => end?.isSerious)) closed.push(review);
  }
  const eventIds = new Set(events.sort((a, b) => b[1] - a[1]).map(([id]) => id as EventId));
  return { reviews, closed, eventIds: [...eventIds] };
}

/** Undefined if none is known, or if the last one may have been interrupted. */
function findLastWrite(
  eventIds: readonly EventId[],
  key: EffectKey,
  { tables }: PublishReviewParts,
): WrittenCheck | undefined {
  const rows = eventIds.flatMap((id) => getRow(tables, 'effects', tableKey(id, SLOT, key)) ?? []);
  const [done] = rows.flatMap((row) => row.done ?? []).sort((a, b) => b.at - a.at);
  if (done === undefined || rows.some(({ at }) => at > done.at)) return undefined;
  const [inputs = '', is = '', body = ''] = (done.says ?? '').split(' ');
  return { inputs, is, body, at: done.at };
}

function isInProgress({ state: { reason } }: HeadReview): boolean {
  return reason === 'queued' || reason === 'running';
}

/** Differs whenever the records may lead to another result. */
async function digestInputs(reviews: readonly HeadReview[], { tables }: PublishReviewParts): Promise<string> {
  if (reviews.length === 1 && reviews.every(isInProgress)) return IN_PROGRESS_INPUTS;
  const inputs: unknown[] = [];
  for (const review of reviews) {
    const { subject, state, reason, cause, generals } = review.state;
    const judged = (await loadJudgements(subject, tables)).findLast(
      (each) => each.remarks.length + each.verdicts.length,
    );
    const threadChange = (await loadDecidedEvents(subject, tables)).find(isThreadChange);
    const ends = generals.map(({ general, eventId, state }) => [general, eventId, state]);
    inputs.push(
      isInProgress(review) ? subject : [subject, state, reason, cause, ends, judged?.at, threadChange?.eventId],
    );
  }
  return computeDigest([JSON.stringify(inputs)], 12);
}

async function loadFirstEvent(ids: readonly EventId[], parts: PublishReviewParts): Promise<MeshEvent | undefined> {
  for (const id of ids) {
    const { event } = await loadEventHistory(id, parts);
    if (event !== undefined) return event;
  }
  return undefined;
}

/** @param closed pull requests at this commit whose reviews found serious defects, which no skip may clear */
async function judgeAll(
  reviews: readonly HeadReview[],
  closed: readonly HeadReview[],
  event: MeshEvent,
  parts: PublishReviewParts,
  signal: AbortSignal,
): Promise<Verdict | undefined> {
  const verdicts = new Map<number, Verdict>();
  for (const review of reviews) {
    const findings = isInProgress(review) ? undefined : await loadOpenFindings(review, event, parts, signal);
    verdicts.set(getSubjectNumber(review.state.subject), findings ? judgeReview(review.state, findings) : IN_PROGRESS);
  }
  for (const review of reviews.every(({ state }) => state.state === 'skipped') ? closed : []) {
    const verdict = judgeReview(review.state, await loadOpenFindings(review, event, parts, signal));
    if (verdict.is === 'serious') verdicts.set(getSubjectNumber(review.state.subject), verdict);
  }
  return pickWorst(verdicts);
}
