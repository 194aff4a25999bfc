import { omitUndefined } from '#lib/omit-undefined.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText } from '#protocols/ids.ts';
import { isBorrowedName } from '#protocols/orgs/lent-work.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { isPullRequestChange } from '#roles/policy/forges/forges.ts';
import { getHeadToReview, hasReviewableChange, type ReviewedHead } from '#roles/policy/review.ts';
import { type TableOp, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { CARRIED_LIMITS } from '#roles/replica/retention/open-subjects.ts';
import {
  byType,
  type EntryOf,
  type OpenSubject,
  type Projection,
  put,
  type RowReader,
  remove,
} from '#roles/replica/tables/projection.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { isAboutReview } from './review-ends.ts';

/** Maximum number of stored review requests per head. */
const MAX_REQUESTS = 50;

/** Pull requests as their newest events describe them, and who was asked to review each head (W12). */
export const PULLS: Projection = {
  name: 'pulls',
  version: 2,
  tables: ['pulls', 'open_pulls', 'pull_commits'],
  // A pull request stays open longer than any log lasts. `expireReviews` removes it.
  keeps: () => true,
  ignoresCopies: 'outdated',
  listOpenSubjects: listOpenPulls,
  project: byType({
    event: (entry, rows) => [...projectPull(entry, rows), ...projectRequest(entry, rows)],
    distribution: projectDecision,
  }),
};

/** An open pull request needs its newest description and its reviews, but not its comments or checks. */
async function* listOpenPulls(tables: Tables): AsyncGenerator<OpenSubject> {
  for (const [subject] of await tables.range('open_pulls', { limit: CARRIED_LIMITS.subjects })) {
    const pull = getRow(tables, 'pulls', subject);
    if (pull === undefined) continue;
    const requests = getRow(tables, 'pull_commits', pullCommitKey(subject, pull))?.requests ?? {};
    const reviews = (await loadDecidedEventIds(subject, tables, Number.POSITIVE_INFINITY)).filter((eventId) => {
      const ends = getRow(tables, 'review_ends', eventId);
      return eventId in requests || (ends !== undefined && isAboutReview(ends));
    });
    yield { subject, eventIds: [pull.eventId, ...reviews.slice(0, CARRIED_LIMITS.events)] };
  }
}

/** Returns the part of a pull request's subject that names its repository. */
export function getSubjectRepository(subject: string): string {
  return parseIssueSubject(subject)?.repository ?? subject;
}

export function getSubjectNumber(subject: string): number {
  return parseIssueSubject(subject)?.number ?? Number.NaN;
}

/** Pull requests of a repository that share a commit have adjacent keys. */
export function pullCommitKey(subject: string, { base, head }: ReviewedHead): string {
  return tableKey(getSubjectRepository(subject), head, getSubjectNumber(subject), base);
}

function projectPull({ record: { event, at } }: EntryOf<'event'>, rows: RowReader): readonly TableOp[] {
  const { pullRequest, asked } = event.data;
  const time = Date.parse(event.time);
  // A replay repeats an old description.
  const isCurrent = event.causationid === undefined && asked === undefined && isPullRequestChange(event);
  if (pullRequest === undefined || !isCurrent || !isPullSubject(event) || !(time >= 0)) return [];
  const known = rows.get('pulls', event.subject);
  // Forges count whole seconds, so the order of arrival decides within one.
  const order = known && (time - known.time || at - known.at || compareText(event.id, known.eventId));
  if (known && (order || compareText(pullRequest.head.sha, known.head)) <= 0) return [];
  const { state, merged: isMerged, draft: isDraft, base, head } = pullRequest;
  const isOpen = state === 'open' && !isMerged;
  const described = { base: base.ref, head: head.sha };
  return [
    put('pulls', event.subject, { time, at, eventId: event.id, isOpen, isMerged, isDraft, ...described }),
    isOpen ? put('open_pulls', event.subject, true) : remove('open_pulls', event.subject),
  ];
}

function projectRequest({ record: { event, at } }: EntryOf<'event'>, rows: RowReader): readonly TableOp[] {
  const wanted = getHeadToReview(event);
  if (wanted === undefined || !isPullSubject(event)) return [];
  const isForAll = event.kind === 'pr_created' || hasReviewableChange(event);
  return merge(pullCommitKey(event.subject, wanted), { at, requests: { [event.id]: at }, isForAll }, rows);
}

function projectDecision({ record }: EntryOf<'distribution'>, rows: RowReader): readonly TableOp[] {
  const { review, reviewedFor = [], slots, waiting, subject, eventId, kind, at, revision } = record;
  if (review === undefined || revision > 0) return [];
  // No review waits for a partner's second opinion.
  const isRequired = (general: string) =>
    slots.some((slot) => slot.general === general && !slot.isSecondOpinion) ||
    (!slots.some((slot) => slot.general === general) && !isBorrowedName(general)) ||
    (review.generals.length === 1 && waiting.length === 1 && reviewedFor.length === 0);
  const generals = [...review.generals, ...reviewedFor.map(({ general }) => general)].filter(isRequired);
  const isCommand = kind === 'pr_commented' || kind === 'review_commented';
  const row = { at, requests: { [eventId]: at }, isForAll: isCommand, generals };
  const details = { isRequested: isCommand || undefined, unrouted: record.unrouted && { at, ...record.unrouted } };
  const { definedReview, definitions } = record;
  const defined = definedReview && {
    defined: definedReview.reviewers,
    definedReview: { at, ...definedReview, ...omitUndefined({ definitions }) },
  };
  return merge(pullCommitKey(subject, review), { ...row, ...details, ...defined }, rows);
}

function merge(key: string, next: Row<'pull_commits'>, rows: RowReader): readonly TableOp[] {
  const known = rows.get('pull_commits', key) ?? next;
  const requests = new Map(Object.entries<number>(known.requests));
  for (const [id, at] of Object.entries<number>(next.requests)) requests.set(id, Math.max(at, requests.get(id) ?? at));
  const newest = [...requests].sort((a, b) => b[1] - a[1] || compareText(a[0], b[0])).slice(0, MAX_REQUESTS);
  const generals = [...new Set([...(known.generals ?? []), ...(next.generals ?? [])])].sort(compareText);
  const [unrouted] = [known.unrouted ?? [], next.unrouted ?? []]
    .flat()
    .sort((a, b) => b.at - a.at || compareText(`${a.labels} ${a.routes}`, `${b.labels} ${b.routes}`));
  const row = {
    at: Math.max(known.at, next.at),
    requests: Object.fromEntries(newest),
    isForAll: known.isForAll || next.isForAll,
    ...((known.generals ?? next.generals) && { generals }),
    ...omitUndefined({ isRequested: known.isRequested ?? next.isRequested, unrouted }),
    ...mergeDefinitions(known, next),
  };
  return [put('pull_commits', key, row)];
}

function mergeDefinitions(...rows: Row<'pull_commits'>[]): Pick<Row<'pull_commits'>, 'defined' | 'definedReview'> {
  const [definedReview] = rows
    .flatMap((row) => row.definedReview ?? [])
    .sort((a, b) => b.at - a.at || compareText(JSON.stringify(a), JSON.stringify(b)));
  const byContent = new Map(rows.flatMap((row) => row.defined ?? []).map((each) => [JSON.stringify(each), each]));
  const defined = [...byContent].sort(([a], [b]) => compareText(a, b)).map(([, each]) => each);
  return { ...(defined.length > 0 && { defined }), ...(definedReview && { definedReview }) };
}

function isPullSubject({ subject }: MeshEvent): boolean {
  return parseIssueSubject(subject) !== undefined;
}
