import type { Kind } from '#protocols/events/event.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import { matchesGlob } from '../../../text/patterns/glob.ts';

/** Kinds of event that may ask for the review of a head. */
const REVIEW_KINDS: readonly Kind[] = [
  'pr_created',
  'pr_updated',
  'pr_commented',
  'review_started',
  'review_submitted',
  'review_commented',
];

/** False only if no event that asks for a review can match the route. */
export function mayMatchReview({ match, schedule }: RouteRule): boolean {
  if ((schedule ?? match.development ?? match.severity ?? match.alertLabels) !== undefined) return false;
  return [match.kind ?? '*'].flat().some((pattern) => REVIEW_KINDS.some((kind) => matchesGlob(pattern, kind)));
}
