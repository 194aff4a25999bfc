import { sumBy } from '#lib/sum.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { buildEventId, computeDigest, type EventId } from '#protocols/ids.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { DAY_MS } from '#protocols/time.ts';
import { isPolled, isPush, isThreadChange } from '#roles/policy/forges/forges.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import { getEventRow, loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { listFindingOverrides } from '../../review/overrides/overrides.ts';
import { loadJudgements } from '../../review/queries/judgements.ts';
import { isReviewPending } from '../../review/queries/pending-reviews.ts';
import type { ReviewStateParts } from '../../review/queries/review-state.ts';
import { loadThreadChanges } from '../../review/queries/thread-changes.ts';
import { pickNewestHead } from '../../review/tables/reviews.ts';
import { CHECKS_ENDED, type ChecksEnd, REPAIR_TYPE } from '../routing/repair.ts';

/** Older causes are ignored, for example after an upgrade. */
export const MAX_CAUSE_AGE_MS = DAY_MS;
/** A general may see the end of a review a little later than the owner, and is then asked again. */
const MAX_EARLY_LOOKS = 3;

/**
 * Returns the events that are due for a developer's pull request: one for the developer if it may need a repair, and
 * one for the general that keeps it a draft. Their ids are derived from their causes, so each is written once. The
 * generals decide based on the forge's current state.
 * @param now wall clock
 * @returns undefined once the pull request is closed
 */
export async function findDueEvents(
  subject: string,
  now: number,
  parts: ReviewStateParts,
): Promise<readonly MeshEvent[] | undefined> {
  const { tables } = parts;
  const newest = pickNewestHead(getRow(tables, 'pull_heads', subject));
  const { event } = newest === undefined ? {} : await loadEventHistory(newest.eventId, parts);
  const pull = event?.data.pullRequest;
  const generation = event && lookupEventPull(event, tables)?.generation;
  if (event === undefined || pull === undefined || generation === undefined) return [];
  if (pull.state !== 'open') return undefined;
  const head = pull.head.sha;
  // One repair then covers the checks and the findings.
  if (await isReviewPending(subject, head, parts)) return [];
  const isFresh = (at = 0) => at > now - MAX_CAUSE_AGE_MS;
  const ends = (await loadSubjectActions(subject, CHECKS_ENDED, tables)).filter((each) => each.head === head);
  const checks = ends.at(-1);
  const reviews = await summarizeReviews(subject, parts);
  const base = { repository: parseIssueSubject(subject)?.repository ?? '', branch: pull.base.ref };
  const baseChange = await findBaseChange(base, Math.max(generation.created_at, now - MAX_CAUSE_AGE_MS), tables);
  const causes = [
    checks?.hasFailed === true && isFresh(getEventRow(checks.eventId, tables)?.at) ? checks.eventId : '',
    reviews.isSerious && isFresh(reviews.at) ? reviews.state : '',
    baseChange ?? '',
  ];
  const due = causes.some((cause) => cause !== '') ? [createRepairEvent(event, [head, ...causes], now)] : [];
  if (checks?.heldBy === undefined || !pull.draft) return due;
  const looks = Math.min(MAX_EARLY_LOOKS, ends.filter(({ heldBy }) => heldBy === 'reviews').length);
  return [...due, ...(await createLookEvents(checks, [subject, head, reviews.state, `${looks}`], parts))];
}

/** Returns the id of the latest event that may have moved a base branch. Polling reports no pushes, but it does merges. */
async function findBaseChange(
  { repository, branch }: { readonly repository: string; readonly branch: string },
  after: number,
  tables: Tables,
): Promise<EventId | undefined> {
  const push = (await loadDecidedEvents(`${repository}@refs/heads/${branch}`, tables)).find(isPush);
  for await (const { at, eventId, kind, subject } of eachListed(EVENT_LISTS.changes, tables)) {
    if (at <= Math.max(after, push?.at ?? 0)) break;
    if (kind === 'pr_merged' && isPolled({ id: eventId }) && subject.startsWith(`${repository}#`)) return eventId;
  }
  return push !== undefined && push.at > after ? push.eventId : undefined;
}

/** `state` differs whenever the open remarks may differ. */
async function summarizeReviews(subject: string, parts: EventHistoryParts) {
  const { tables } = parts;
  const lines = await loadDecidedEvents(subject, tables);
  const judged = (await loadJudgements(subject, tables)).filter(
    (each) => each.remarks.length + each.verdicts.length > 0,
  );
  const summary = { count: 0, isSerious: false, at: judged.at(-1)?.at ?? 0 };
  for (const { eventId } of lines) {
    if (listRecordPositions(eventId, tables, { types: ['done'] }).length === 0) continue;
    for (const { done } of (await loadEventHistory(eventId, parts)).tasks) {
      if (done?.result.review === undefined || done.result.review.ofChecks === true) continue;
      summary.count += 1;
      summary.at = Math.max(summary.at, done.at);
      summary.isSerious ||= done.result.answer.findings.some(({ severity }) => isAtLeast(severity, 'high'));
    }
  }
  const recorded = sumBy(await loadThreadChanges(subject, tables), ({ number }) => number + 1);
  const decisions = lines.filter(isThreadChange).length + recorded + listFindingOverrides(subject, tables).length;
  return { ...summary, state: `${summary.count} ${judged.length} ${decisions}` };
}

function createRepairEvent(newest: MeshEvent, causes: readonly string[], now: number): MeshEvent {
  const { action: _action, label: _label, facts: _facts, asked: _asked, ...data } = newest.data;
  const name = `repair-${computeDigest([newest.subject, ...causes], 24)}`;
  return deriveEvent(newest, { name, type: REPAIR_TYPE, data }, now);
}

export function deriveEvent(
  { dataref: _dataref, severity: _severity, ...cause }: MeshEvent,
  { name, type, data }: Pick<MeshEvent, 'type' | 'data'> & { readonly name: string },
  now: number,
): MeshEvent {
  return {
    ...cause,
    id: buildEventId('replay', name),
    causationid: cause.id,
    type,
    kind: 'status_changed',
    time: new Date(now).toISOString(),
    actor: 'mindmesh',
    actortype: 'bot',
    authorassociation: 'NONE',
    data,
  };
}

/** Replays the end of the checks for the general that saw it. */
async function createLookEvents(
  { eventId, general }: ChecksEnd,
  causes: readonly string[],
  parts: EventHistoryParts,
): Promise<readonly MeshEvent[]> {
  const { event } = await loadEventHistory(eventId, parts);
  if (event === undefined) return [];
  const id = buildEventId('replay', `draft-${computeDigest(causes, 24)}`);
  return [{ ...event, id, causationid: event.id, data: { ...event.data, asked: { generals: [general] } } }];
}
