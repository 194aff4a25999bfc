import type { MeshEvent } from '#protocols/events/event.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { FLAP_WINDOW_MS, readAlertLabels } from '#roles/policy/alerts.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow, loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { getAlertDecision } from './incidents/queries.ts';

/** How many earlier notifications of a group are read. Enough for half an hour of flapping. */
const MAX_EARLIER_EVENTS = 60;

/** URLs of a query or a panel may contain a timestamp, so they are not compared. */
const LINK_LABEL = 'url';

/** Yields the other events in which the group fired, newest first. */
async function* readEarlierFirings(event: MeshEvent, parts: EventHistoryParts): AsyncGenerator<EventHistory> {
  const rows = await loadDecidedEvents(event.subject, parts.tables);
  const firings = rows.filter((row) => row.eventId !== event.id && row.kind === 'needs_attention');
  for (const { eventId } of firings.filter(isMonitoringAlert).slice(0, MAX_EARLIER_EVENTS))
    yield await loadEventHistory(eventId, parts);
}

/**
 * Returns why a flapping alert is skipped: this general recently answered it with a model in this cluster. A replay is
 * always answered.
 */
export async function explainFlap(
  { event, general }: TaskContext,
  cluster: string,
  parts: EventHistoryParts,
): Promise<string | undefined> {
  const receivedAt = getEventRow(event.id, parts.tables)?.at;
  if (receivedAt === undefined || event.causationid !== undefined) return undefined;
  // The owner has compared an alert of an incident, and other groups may rely on this investigation.
  if (getAlertDecision(event.id, parts.tables)?.incident !== undefined) return undefined;
  for await (const earlier of readEarlierFirings(event, parts)) {
    const ageMs = receivedAt - (earlier.receivedAt ?? 0);
    if (ageMs > FLAP_WINDOW_MS) break;
    const results = earlier.tasks.flatMap((task) => (task.general === general.name ? (task.done?.result ?? []) : []));
    const isAnswered = results.some((each) => getAnswerer(each).judges && each.cluster === cluster);
    if (ageMs < 0 || !isAnswered || earlier.event === undefined || hasNewLabelValue(event, earlier.event)) continue;
    return `the same alerts were answered ${Math.round(ageMs / MINUTE_MS)} min earlier, in ${earlier.eventId}`;
  }
  return undefined;
}

/** Another service, cluster or severity in a group may be another incident. */
function hasNewLabelValue(event: MeshEvent, earlier: MeshEvent): boolean {
  const known = readAlertLabels(earlier);
  const hasGrown = Number(event.data.facts?.firing) > Number(earlier.data.facts?.firing);
  return (
    hasGrown ||
    [...readAlertLabels(event)].some(
      ([name, values]) => name !== LINK_LABEL && values.some((value) => known.get(name)?.includes(value) !== true),
    )
  );
}

/** Returns the number of the newest issue that the records show for this alert name and group in a repository. */
export async function findEarlierIssue(
  event: MeshEvent,
  repository: string,
  parts: EventHistoryParts,
): Promise<number | undefined> {
  for await (const { tasks, event: earlier } of readEarlierFirings(event, parts)) {
    if (earlier?.data.alert?.name !== event.data.alert?.name) continue;
    const numbers = tasks
      .flatMap(({ effects }) => effects)
      .flatMap(({ kind, target, done }) =>
        kind === 'issue' && target.repository === repository && done ? [Number(done.ref.id)] : [],
      );
    if (numbers.length > 0) return Math.max(...numbers);
  }
  return undefined;
}
