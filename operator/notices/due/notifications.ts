import type { MeshEvent } from '../../../protocols/events/event.ts';
import { compareText, type EventId, EventIdSchema } from '../../../protocols/ids.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { FLAP_WINDOW_MS } from '../../../roles/policy/alerts.ts';
import { loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import { getEventRow, loadDecidedEventIds } from '../../../roles/replica/queries/subject-events.ts';
import type { Row } from '../../../roles/replica/tables/rows.ts';
import { getMessageRow, type MessageScope } from '../message.ts';
import { pickDiagnosis } from './investigations.ts';

export type EventRow = Row<'events'>;

/** How many firings are searched for a diagnosis. A flapping alert is investigated again long before that. */
const MAX_SEARCHED_FIRINGS = 60;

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

/** Whether a notification would open a thread in the channel. */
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
): Promise<readonly (readonly EventRow[])[]> {
  const toRows = (ids: readonly EventId[]) => ids.flatMap((id) => getEventRow(id, tables) ?? []);
  // Open ones first: an event that is decided and settled in between is then in the second list.
  const openRows = toRows((await tables.range('open')).map(([key]) => EventIdSchema.parse(key)));
  const open = Map.groupBy(openRows, ({ subject }) => subject);
  return Array.fromAsync(subjects, async (subject) => {
    const rows = [...(open.get(subject) ?? []), ...toRows(await loadDecidedEventIds(subject, tables))];
    return [...new Map(rows.map((row) => [row.eventId, row])).values()].sort(compareByArrival);
  });
}

/** Splits the notifications of a group into its threads. An alert that fires again soon after its end keeps its thread. */
export function splitThreads(rows: readonly EventRow[]): readonly (readonly EventRow[])[] {
  const threads: EventRow[][] = [];
  for (const row of rows.filter(({ eventId }) => isAlertNotification(eventId))) {
    const last = threads.at(-1)?.at(-1);
    if (last === undefined || (isResolved(last) && row.at - last.at > FLAP_WINDOW_MS)) threads.push([]);
    threads.at(-1)?.push(row);
  }
  return threads;
}

export interface Diagnosis {
  /** The notification or replay that was investigated. */
  readonly eventId: EventId;
  readonly result: Result;
}

/**
 * Returns an investigation of a thread or of a replay of it, if the channel gets results.
 * @param all the events to search, the preferred one last
 */
export async function findDiagnosis(
  thread: readonly EventRow[],
  all: readonly EventRow[],
  scope: MessageScope,
): Promise<Diagnosis | undefined> {
  const ids = new Set(thread.map(({ eventId }) => eventId));
  const firings = all
    .filter(({ eventId }) => ids.has(eventId) || isReplay(eventId))
    .filter((row) => !isResolved(row) && scope.channel.results.includes(row.kind));
  for (const { eventId } of firings.slice(-MAX_SEARCHED_FIRINGS).reverse()) {
    const history = await loadEventHistory(eventId, scope);
    const result = pickDiagnosis(history);
    if (result === undefined) continue;
    const notification = history.event && (await findNotification(history.event, scope));
    if (ids.has(notification?.id ?? eventId)) return { eventId, result };
  }
  return undefined;
}
