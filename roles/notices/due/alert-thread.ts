import type { MeshEvent } from '../../../protocols/events/event.ts';
import { compareText, EventIdSchema } from '../../../protocols/ids.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { FLAP_WINDOW_MS } from '../../policy/alerts.ts';
import { loadEventHistory } from '../../replica/queries/event-histories.ts';
import { getEventRow, loadDecidedEventIds, loadOpenSubjectEventIds } from '../../replica/queries/subject-events.ts';
import type { Row } from '../../replica/tables/rows.ts';
import { getMessageRow, type Message, type MessageScope } from '../message.ts';
import { type AlertState, buildAlertNotice, buildRootNotice } from '../messages/alert-notice.ts';
import { pickDiagnosis } from './investigations.ts';

type EventRow = Row<'events'>;

/** How many firings are searched for a diagnosis. A flapping alert is investigated again long before that. */
const MAX_SEARCHED_FIRINGS = 60;

/** Whether an event comes directly from a monitoring system. A replay says nothing about the state of the alert. */
export function isAlertNotification(eventId: string): boolean {
  return /^(?:alertmanager|grafana):/.test(eventId);
}

function isReplay(eventId: string): boolean {
  return eventId.startsWith('replay:');
}

/** Returns the notification that an event is or replays, if any. */
export async function findNotification(event: MeshEvent, scope: MessageScope): Promise<MeshEvent | undefined> {
  if (isAlertNotification(event.id)) return event;
  if (!isReplay(event.id) || event.data.alert === undefined) return undefined;
  const causeId = EventIdSchema.safeParse(event.causationid).data;
  const cause = causeId && (await loadEventHistory(causeId, scope)).event;
  return cause && findNotification(cause, scope);
}

/**
 * Returns the messages of the thread that a notification belongs to: the root, and the recent replies that are not
 * posted yet. Empty if the channel does not announce the alert.
 */
export async function loadAlertThread(event: MeshEvent, scope: MessageScope): Promise<readonly Message[]> {
  const { channel, since, tables } = scope;
  const findMessageRow = ({ eventId }: EventRow) => getMessageRow({ eventId, name: channel.name }, tables);
  const all = await loadSubjectRows(event.subject, scope);
  const thread = splitThreads(all.filter(({ eventId }) => isAlertNotification(eventId))).find((rows) =>
    rows.some(({ eventId }) => eventId === event.id),
  );
  const opensThread = (row: EventRow) =>
    !isResolved(row) && channel.events.includes(row.kind) && (row.at >= since || findMessageRow(row) !== undefined);
  const first = thread?.find(opensThread);
  const opening = first && (await loadEventHistory(first.eventId, scope)).event;
  if (thread === undefined || first === undefined || opening === undefined) return [];
  // The latest state and diagnosis, whichever reply carries them, because logs arrive in any order.
  const diagnosis = await findDiagnosis(thread, all, scope);
  const latest = buildRootNotice(opening, isResolved(thread.at(-1) ?? first) ? 'resolved' : 'firing', diagnosis);
  const root = { eventId: opening.id, name: channel.name, notice: buildRootNotice(opening, 'firing'), latest };
  const messages: Message[] = [root];
  for (const [i, row] of thread.entries()) {
    if (i <= thread.indexOf(first) || row.at < since || findMessageRow(row)?.done !== undefined) continue;
    const { event: later } = await loadEventHistory(row.eventId, scope);
    if (later === undefined) continue;
    const state = classify(row, thread[i - 1]);
    const notice = buildAlertNotice(later, state);
    messages.push({ eventId: later.id, name: channel.name, notice, root, updatesRoot: state !== 'changed' });
  }
  return messages;
}

/** Returns the newest investigation of a thread or of a replay of it, if the channel gets results. */
async function findDiagnosis(
  thread: readonly EventRow[],
  all: readonly EventRow[],
  scope: MessageScope,
): Promise<Result | undefined> {
  const ids = new Set(thread.map(({ eventId }) => eventId));
  const firings = all
    .filter(({ eventId }) => ids.has(eventId) || isReplay(eventId))
    .filter((row) => !isResolved(row) && scope.channel.results.includes(row.kind));
  for (const { eventId } of firings.slice(-MAX_SEARCHED_FIRINGS).reverse()) {
    const history = await loadEventHistory(eventId, scope);
    const diagnosis = pickDiagnosis(history);
    if (diagnosis === undefined) continue;
    const notification = history.event && (await findNotification(history.event, scope));
    if (ids.has(notification?.id ?? eventId)) return diagnosis;
  }
  return undefined;
}

/** Returns the oldest first. */
async function loadSubjectRows(subject: string, { tables }: MessageScope): Promise<readonly EventRow[]> {
  // Open ones first: an event that is decided and settled in between is then in the second list.
  const open = await loadOpenSubjectEventIds(subject, tables);
  return [...new Set([...open, ...(await loadDecidedEventIds(subject, tables))])]
    .flatMap((id) => getEventRow(id, tables) ?? [])
    .sort((a, b) => a.at - b.at || compareText(a.eventId, b.eventId));
}

/** An alert that fires again soon after its end keeps its thread. */
function splitThreads(rows: readonly EventRow[]): readonly (readonly EventRow[])[] {
  const threads: EventRow[][] = [];
  for (const row of rows) {
    const last = threads.at(-1)?.at(-1);
    if (last === undefined || (isResolved(last) && row.at - last.at > FLAP_WINDOW_MS)) threads.push([]);
    threads.at(-1)?.push(row);
  }
  return threads;
}

function classify(row: EventRow, previous: EventRow | undefined): AlertState {
  if (isResolved(row)) return 'resolved';
  return previous !== undefined && isResolved(previous) ? 'again' : 'changed';
}

function isResolved({ type }: EventRow): boolean {
  return type.endsWith('.resolved');
}
