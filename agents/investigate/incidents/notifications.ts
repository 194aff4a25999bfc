import { BoundedMap } from '#lib/bounded-map.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText, computeDigest, type EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import {
  type Alert,
  isFiringAlert,
  listFiringIds,
  listResolvedAlerts,
  listStartedAlerts,
} from '#roles/policy/alerts.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

export type EventRow = Row<'events'>;

export interface ReportedAlert extends Alert {
  /** The same for each start of the alert. */
  readonly identity: string;
}

/** What a monitoring system has reported about a group of alerts. */
export interface Notification {
  readonly row: EventRow;
  readonly event: MeshEvent;
  readonly started: readonly ReportedAlert[];
  readonly resolved: readonly ReportedAlert[];
  /** Ids of all firing alerts of its group; undefined if they are not all known. */
  readonly firing: ReadonlySet<string> | undefined;
  /** compat: 0.2.0 lists no alerts, so a notification stands for its whole group. */
  readonly isLegacy: boolean;
}

const MAX_CACHED = 5_000;
/** For each node, because every change in a storm needs all its notifications. */
const CACHES = new WeakMap<Journal, BoundedMap<EventId, Notification>>();

/** Undefined if the event is neither a notification nor a replay of one, or is not here. */
export async function loadNotification(id: EventId, parts: EventHistoryParts): Promise<Notification | undefined> {
  const row = getEventRow(id, parts.tables);
  if (row === undefined || !isMonitoringAlert(row)) return undefined;
  const cache = CACHES.getOrInsertComputed(parts.journal, () => new BoundedMap(MAX_CACHED));
  const cached = cache.get(id);
  if (cached?.row.at === row.at) return cached;
  const [fact] = await loadFacts(id, parts, { types: ['event'] });
  if (fact?.record.type !== 'event') return undefined;
  const { event, alerts } = fact.record;
  const identify = (alert: Alert) => {
    const labels = Object.entries(alert.labels).sort().flat();
    return { ...alert, identity: alert.id === undefined ? event.subject : computeDigest(labels, 20) };
  };
  const firing = isFiringAlert(event) ? listFiringIds(alerts) : [];
  const notification = {
    row,
    event,
    started: listStartedAlerts(event).map(identify),
    resolved: listResolvedAlerts(event).map(identify),
    firing: firing && new Set(firing),
    isLegacy: event.data.alertChanges === undefined,
  };
  cache.set(id, notification);
  return notification;
}

/** Yields the other notifications of a group in one direction, the nearest first. */
export function eachNeighbour(
  row: EventRow,
  direction: 'backward' | 'forward',
  tables: Tables,
): AsyncIterable<EventRow> {
  return eachListed(EVENT_LISTS[direction](row.subject), tables, row);
}

export async function* readNotifications(
  rows: AsyncIterable<EventRow> | Iterable<EventRow>,
  parts: EventHistoryParts,
): AsyncGenerator<Notification> {
  for await (const { eventId } of rows) {
    const notification = await loadNotification(eventId, parts);
    if (notification !== undefined) yield notification;
  }
}

export function isResolved({ type }: EventRow): boolean {
  return type.endsWith('.resolved');
}

export function compareByArrival(a: EventRow, b: EventRow): number {
  return a.at - b.at || compareText(a.eventId, b.eventId);
}
