import { hasOpenInvestigation, isInvestigation } from '#agents/investigate/diagnosis.ts';
import type { DiagnosedAlert } from '#agents/investigate/incidents/diagnoses.ts';
import type { Incident } from '#agents/investigate/incidents/incident.ts';
import { getAlertDecision } from '#agents/investigate/incidents/queries.ts';
import { describeLimit, REPETITION } from '#protocols/display/alert-text.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { isQuiet } from '#roles/policy/alerts.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistory, findLastFailure, isEnded } from '#roles/replica/tables/event-history.ts';
import { listWaiting } from '../results/summary.ts';

/**
 * Says what the investigation of an incident waits for, or why the latest has brought no diagnosis.
 * @param worst its most urgent alert
 */
export function describeProgress(incident: Incident, worst: DiagnosedAlert, tables: Tables): string | undefined {
  const { investigations, diagnoses, notifications } = incident;
  const open = investigations.find((each) => each.event && (hasOpenInvestigation(each) || !each.distribution));
  if (open !== undefined) return describeOpen(open);
  const [diagnosis] = diagnoses;
  const isLater = (at = 0) => at > (diagnosis?.investigation.receivedAt ?? 0);
  const ids = [...notifications.map(({ row }) => row.eventId), ...investigations.map(({ eventId }) => eventId)];
  const decisions = ids.flatMap((id) => getAlertDecision(id, tables) ?? []);
  const { limit } = decisions.findLast((each) => each.limit !== undefined && isLater(each.receivedAt)) ?? {};
  if (limit !== undefined) return `Not investigated${diagnosis ? ' again' : ''}, because ${describeLimit(limit)}.`;
  const { dead, done } =
    investigations
      .filter((each) => isLater(each.receivedAt) && !diagnoses.some(({ investigation }) => investigation === each))
      .sort((a, b) => (b.receivedAt ?? 0) - (a.receivedAt ?? 0))
      .flatMap(({ tasks }) => tasks)
      .find(isInvestigation) ?? {};
  if (dead) return `The ${diagnosis ? 'latest ' : ''}investigation failed permanently: ${dead.reason}`;
  if (diagnosis !== undefined) {
    const { incomplete, isFromLeads } = done?.result ?? {};
    const hasFailed = incomplete !== undefined && (isFromLeads || incomplete.state === 'not-done');
    return hasFailed ? `The latest investigation has no diagnosis, because ${formatCause(incomplete)}.` : undefined;
  }
  // The summary of fixed rules only repeats the alert.
  if (done && !getAnswerer(done.result).judges && done.result.incomplete === undefined)
    return 'No diagnosis, because no model investigated the alert.';
  if (done) return `No diagnosis. ${done.result.answer.summary}`;
  if (decisions.some(({ reason }) => reason === 'repeated')) return `Not investigated, because ${REPETITION}.`;
  if (worst.notification.started.length === 0) return 'The start of this alert is not stored.';
  return `Not investigated, because ${isQuiet(worst.severity) ? `its severity is ${worst.severity}` : 'no route sends it to a general that investigates'}.`;
}

function describeOpen(history: EventHistory): string {
  const task = history.tasks.find((each) => isInvestigation(each) && !isEnded(each));
  if (task?.isOffline) return 'The investigation waits, because its node is offline. It continues automatically.';
  if (task?.state === 'running') return 'The investigation is in progress, and waits for the model’s answer.';
  const problem = task ? findLastFailure(task)?.message : listWaiting(history).find(isInvestigation)?.reason;
  if (problem !== undefined) return `The investigation waits, and continues automatically: ${problem}`;
  const isPostponed = history.distribution?.alert?.startsAt !== undefined;
  return `The investigation waits for ${isPostponed ? 'further alerts of the incident, or for ' : ''}a general that can start it.`;
}
