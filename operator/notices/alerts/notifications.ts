import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText, type EventId, EventIdSchema } from '#protocols/ids.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow, loadDecidedEventIds, loadOpenSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { getMessageRow, type MessageScope } from '../message.ts';
import type { AlertSummary } from './summaries.ts';

export type EventRow = Row<'events'>;

/** Whether an event comes directly from a monitoring system. A replay says nothing about the state of the alert. */
export function isAlertNotification(eventId: string): boolean {
  return /^(?:alertmanager|grafana):/.test(eventId);
}

export function isReplay(eventId: string): boolean {
  return eventId.startsWith('replay:');
}

export function isResolved({ type }: EventRow): boolean {
  return type.endsWith('.resolved');
}

/** Whether a notification is of a kind whose new alerts the channel shows. */
export function isAnnounced(row: EventRow, { channel }: MessageScope): boolean {
  return !isResolved(row) && channel.events.includes(row.kind);
}

/** Whether some node has posted a notification as the first message of a thread, or has tried to. */
export function hasOwnThread(eventId: EventId, { channel, tables }: MessageScope): boolean {
  const row = getMessageRow({ eventId, name: channel.name }, tables);
  return row !== undefined && row.target.thread === undefined;
}

export function compareByArrival(a: EventRow, b: EventRow): number {
  return a.at - b.at || compareText(a.eventId, b.eventId);
}

/** Returns the notification that an event is or replays, if any. */
export async function findNotification(event: MeshEvent, scope: MessageScope): Promise<MeshEvent | undefined> {
  if (isAlertNotification(event.id)) return event;
  if (!isReplay(event.id) || event.data.alert === undefined) return undefined;
  const causeId = EventIdSchema.safeParse(event.causationid).data;
  const cause = causeId && (await loadEventHistory(causeId, scope)).event;
  return cause && findNotification(cause, scope);
}

/** Returns the events of each subject, oldest first. */
export async function loadSubjectRows(
  subjects: readonly string[],
  { tables }: MessageScope,
): Promise<ReadonlyMap<string, readonly EventRow[]>> {
  const entries = await Array.fromAsync(new Set(subjects), async (subject) => {
    // Open ones first: an event that is decided and settled in between is then in the second list.
    const open = await loadOpenSubjectEventIds(subject, tables);
    const ids = new Set([...open, ...(await loadDecidedEventIds(subject, tables))]);
    return [subject, [...ids].flatMap((id) => getEventRow(id, tables) ?? []).sort(compareByArrival)] as const;
  });
  return new Map(entries);
}

/** Returns the notifications of a group before and after one, each list with the nearest first. */
export function splitAround(
  row: EventRow,
  group: readonly EventRow[],
): { readonly earlier: EventRow[]; readonly later: EventRow[] } {
  const others = group.filter(({ eventId }) => isAlertNotification(eventId));
  return {
    earlier: others.filter((each) => compareByArrival(each, row) < 0).reverse(),
    later: others.filter((each) => compareByArrival(each, row) > 0),
  };
}

export async function* readSummaries(
  rows: readonly EventRow[],
  { alerts }: MessageScope,
): AsyncGenerator<AlertSummary> {
  for (const { eventId } of rows) {
    const summary = await alerts.load(eventId);
    if (summary !== undefined) yield summary;
  }
}
