import type { MeshEvent } from '#protocols/events/event.ts';
import { hasReviewableChange } from '#roles/policy/review.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { pickNewestHead } from './tables/reviews.ts';

/**
 * Whether the forge's API still returns the pull request as it was before this event. GitHub sends webhooks before a
 * push has reached all its replicas.
 */
export function isLagging(pull: ForgePullRequest, event: MeshEvent, tables: Pick<Tables, 'get'>): boolean {
  const { pullRequest: eventPull, facts } = event.data;
  if (eventPull === undefined || event.causationid !== undefined || !hasReviewableChange(event)) return false;
  const heads = getRow(tables, 'pull_heads', event.subject);
  const time = Date.parse(event.time);
  const newest = heads !== undefined && heads.at >= time ? pickNewestHead(heads) : undefined;
  if (newest !== undefined && (newest.head !== eventPull.head.sha || newest.base !== eventPull.base.ref)) return false;
  if (pull.state === 'closed') return event.data.action === 'reopened' && (heads?.at ?? 0) <= time;
  if (pull.head.sha === eventPull.head.sha) return pull.base.ref === facts?.oldBase;
  const requests = Object.values(getRow(tables, 'reviews', event.subject) ?? {});
  const own = getRow(tables, 'reviews', event.subject)?.[event.id];
  const isOlder = requests.some(({ head, number }) => head === pull.head.sha && number < (own?.number ?? 0));
  return pull.head.sha === facts?.before || (isOlder && newest !== undefined);
}
