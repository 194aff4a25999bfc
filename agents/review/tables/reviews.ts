import { compareText } from '#protocols/ids.ts';
import { isPullRequestChange } from '#roles/policy/forges/forges.ts';
import type { TableOp } from '#roles/ports/store/tables.ts';
import { byType, type EntryOf, type Projection, put, type RowReader } from '#roles/replica/tables/projection.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { expireReviews } from './expire-reviews.ts';

/** Maximum number of events of one pull request whose review requests are stored. */
const MAX_REQUESTS = 200;

/** Which generals were asked to review which head of a pull request, and which head is the newest. */
export const REVIEWS: Projection = {
  name: 'reviews',
  version: 1,
  tables: ['reviews', 'pull_heads'],
  // A reviewed head counts longer than any log lasts. `expireReviews` removes it.
  keeps: () => true,
  ignoresCopies: 'outdated',
  expire: expireReviews,
  project: byType({ distribution: projectRequest, event: projectHead }),
};

type ReviewRequests = Row<'reviews'>;
type ReviewRequest = ReviewRequests[keyof ReviewRequests];

function projectRequest({ record }: EntryOf<'distribution'>, rows: RowReader): readonly TableOp[] {
  const { review, subject, eventId, at, number } = record;
  if (review === undefined || review.generals.length === 0) return [];
  const known = rows.get('reviews', subject) ?? {};
  const { base, head, generals } = review;
  const request = mergeRequests({ at, number, base, head, generals: [...generals].sort(compareText) }, known[eventId]);
  const requests = Object.entries<ReviewRequest>({ ...known, [eventId]: request })
    .sort((a, b) => b[1].number - a[1].number || compareText(a[0], b[0]))
    .slice(0, MAX_REQUESTS);
  return [put('reviews', subject, Object.fromEntries(requests))];
}

/** Owners on both sides of a partition may decide about one event. Both requests count. */
function mergeRequests(request: ReviewRequest, known: ReviewRequest | undefined): ReviewRequest {
  if (known === undefined) return request;
  const [first] = [request, known].sort((a, b) => compareText(a.head, b.head) || compareText(a.base, b.base));
  return {
    at: Math.min(request.at, known.at),
    number: Math.min(request.number, known.number),
    base: first?.base ?? request.base,
    head: first?.head ?? request.head,
    generals: [...new Set([...request.generals, ...known.generals])].sort(compareText),
  };
}

type PullHeadsRow = Row<'pull_heads'>;

function projectHead({ record: { event } }: EntryOf<'event'>, rows: RowReader): readonly TableOp[] {
  const { pullRequest, facts } = event.data;
  const at = Date.parse(event.time);
  // Other events only mention the head, and their time is not that of the head.
  if (pullRequest === undefined || !isPullRequestChange(event) || !(at >= 0)) return [];
  const known = rows.get('pull_heads', event.subject);
  if (known !== undefined && known.at > at) return [];
  const before = typeof facts?.before === 'string' && { before: facts.before };
  const head = { base: pullRequest.base.ref, head: pullRequest.head.sha, ...before, eventId: event.id };
  const heads = known?.at === at ? known.heads : [];
  return [put('pull_heads', event.subject, { at, heads: dedupeHeads([...heads, head]) })];
}

function dedupeHeads(heads: PullHeadsRow['heads']): PullHeadsRow['heads'] {
  const keyOf = ({ base, head, before = '' }: PullHeadsRow['heads'][number]) => `${base}\n${head}\n${before}`;
  const byKey = Map.groupBy(heads, keyOf);
  return [...byKey]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([, same]) => same.sort((a, b) => compareText(a.eventId, b.eventId)).slice(0, 1));
}

/**
 * Returns the newest head; undefined if none is known, or if events of the same moment name several and their order is
 * unclear.
 */
export function pickNewestHead(
  row: PullHeadsRow | undefined,
): Omit<PullHeadsRow['heads'][number], 'before'> | undefined {
  const heads = row?.heads ?? [];
  const last = heads.filter(({ head }) => !heads.some((other) => other.before === head && other.head !== head));
  const [first] = last;
  return last.every(({ base, head }) => base === first?.base && head === first.head) ? first : undefined;
}
