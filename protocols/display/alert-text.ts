import { plural } from '../../lib/plural.ts';
import type { EventLine } from '../api/operator.ts';
import type { AlertOutcome } from '../records/alert-decision.ts';
import { toDisplayState } from '../work/incomplete.ts';

/** Returns the display state of an event. An alert that another investigation covers is `grouped`, not `done`. */
export function toEventDisplayState({
  state,
  incomplete,
  alert,
}: Pick<EventLine, 'state' | 'incomplete' | 'alert'>): string {
  if (state !== 'done' || alert === undefined || !isSkippedAlert(alert)) return toDisplayState(state, incomplete);
  return alert.reason === 'limit' ? 'not done' : 'grouped';
}

/** True for a firing group that has no investigation of its own. */
export function isSkippedAlert({ isInvestigated, reason }: AlertOutcome): boolean {
  return !isInvestigated && reason !== 'resolved';
}

/** Says in a few words what became of a group that has no investigation of its own. */
export function describeSkippedAlert({ reason }: AlertOutcome): string {
  if (reason === 'covered') return 'included in the investigation of another group';
  return reason === 'repeated' ? 'not investigated again' : 'not investigated';
}

/** Says why a firing group is investigated or not; undefined if that needs no explanation. */
export function explainInvestigation(alert: AlertOutcome, eventId: string): string | undefined {
  const { isInvestigated, reason, startsAt, coveredBy, limit } = alert;
  if (reason === 'first' || reason === 'resolved') return undefined;
  if (reason === 'more-severe') return 'yes: the group is more severe than all that were investigated in its incident';
  if (reason === 'new-critical' && startsAt === undefined) return 'yes: this critical alert is new in its incident';
  if (isInvestigated)
    return `yes: ${startsAt ? describePostponement(startsAt) : 'the group has changed or fires again'}`;
  const replay = `To investigate it anyway, run \`mindmesh replay ${eventId}\`.`;
  if (limit !== undefined)
    return `no: the limit of ${plural(limit, 'investigation')} per hour was reached (alerts.investigationsPerHour). ${replay}`;
  if (coveredBy !== undefined)
    return `as part of ${coveredBy}. To investigate this group on its own, run \`mindmesh replay ${eventId}\`.`;
  return `no: nothing is new since an earlier notification of this group. ${replay}`;
}

export function describePostponement(startsAt: number): string {
  return `scheduled for ${new Date(startsAt).toISOString()}, to include further groups of the incident`;
}
