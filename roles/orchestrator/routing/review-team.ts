import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { formReviewTeam } from '#protocols/work/review-team.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import { listNamedSpecialists } from '../../policy/review.ts';
import type { Demand, ReviewContext } from './demand.ts';

/**
 * Gives the reviewers of an event their team, if a route lets the code reviewer read first. Without a code reviewer
 * to rely on, no specialist waits for a signal: a change could pass unread.
 */
export function assignTeam(
  demands: readonly Demand[],
  rules: readonly RouteRule[],
  event: MeshEvent,
  { isReviewer, canReadFirst = () => true }: ReviewContext,
): readonly Demand[] {
  const builtIn = new Set(rules.flatMap(({ name, oneReviewer }) => (oneReviewer ? [name] : [])));
  if (builtIn.size === 0) return demands;
  const members = demands.filter(({ general, rule }) => builtIn.has(rule) || isReviewer(general));
  // A partner's general does not learn of the team.
  const isReliable = ({ general, orgs }: Demand) =>
    !hasTrait(general, 'reads-first') || (orgs === undefined && canReadFirst(general));
  const chosen = members.flatMap(({ general, rule }) => (builtIn.has(rule) ? [] : [general]));
  const team = formReviewTeam(
    'one',
    members.filter(isReliable).map(({ general }) => general),
    [...chosen, ...listNamedSpecialists(event)],
  );
  return team === undefined ? demands : demands.map((each) => (members.includes(each) ? { ...each, team } : each));
}
