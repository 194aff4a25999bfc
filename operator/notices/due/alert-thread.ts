import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { EventId } from '../../../protocols/ids.ts';
import { loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import { type DueMessages, getMessageRow, type Message, type MessageScope } from '../message.ts';
import { type AlertState, buildAlertNotice, buildRootNotice } from '../messages/alert-notice.ts';
import { findIncident, findSharedRootId } from './incident-thread.ts';
import { getDecisionWaitMs } from './incident-wait.ts';
import {
  type EventRow,
  findDiagnosis,
  hasOwnThread,
  isAnnounced,
  isResolved,
  loadSubjectRows,
  splitThreads,
} from './notifications.ts';

/**
 * Returns the messages of the thread that a notification belongs to: the root, and the recent replies that are not
 * posted yet. None if the channel does not announce the alert, and only the root if an incident's groups share it.
 */
export async function loadAlertThread(event: MeshEvent, scope: MessageScope): Promise<DueMessages> {
  const [all = []] = await loadSubjectRows([event.subject], scope);
  const thread = splitThreads(all).find((rows) => rows.some(({ eventId }) => eventId === event.id)) ?? [];
  const posted = thread.find(({ eventId }) => hasOwnThread(eventId, scope));
  const first = posted ?? thread.find((row) => isAnnounced(row, scope) && row.at >= scope.since);
  // Before the incident is read, because the decision may arrive in between.
  const waitMs = posted === undefined && first !== undefined ? await getDecisionWaitMs(first, scope) : undefined;
  if (waitMs !== undefined) return { messages: [], waitMs };
  const incident = findIncident(thread, scope);
  const rootId = incident && (await findSharedRootId(incident, event.subject, scope));
  // A group that was posted before its incident was decided keeps its thread. The incident lists it too.
  if (rootId !== undefined && (posted === undefined || posted.eventId === rootId))
    return { messages: await loadRoot(rootId, scope), incident };
  if (first === undefined) return { messages: [] };
  const messages = await listGroupMessages(thread.slice(thread.indexOf(first)), { thread, all }, scope);
  return { messages, incident: rootId && incident };
}

async function loadRoot(eventId: EventId, scope: MessageScope): Promise<readonly Message[]> {
  const { event } = await loadEventHistory(eventId, scope);
  return event === undefined ? [] : [{ eventId, name: scope.channel.name, notice: buildRootNotice(event, 'firing') }];
}

/** @param shown the notifications from the one that opens the thread */
async function listGroupMessages(
  shown: readonly EventRow[],
  { thread, all }: { readonly thread: readonly EventRow[]; readonly all: readonly EventRow[] },
  scope: MessageScope,
): Promise<readonly Message[]> {
  const { channel, since, tables } = scope;
  const [first, ...later] = shown;
  const opening = first && (await loadEventHistory(first.eventId, scope)).event;
  if (first === undefined || opening === undefined) return [];
  // The latest state and diagnosis, whichever reply carries them, because logs arrive in any order.
  const diagnosis = (await findDiagnosis(thread, all, scope))?.result;
  const latest = buildRootNotice(opening, isResolved(later.at(-1) ?? first) ? 'resolved' : 'firing', diagnosis);
  const root = { eventId: opening.id, name: channel.name, notice: buildRootNotice(opening, 'firing'), latest };
  const messages: Message[] = [root];
  for (const [i, row] of later.entries()) {
    const place = { eventId: row.eventId, name: channel.name };
    if (row.at < since || getMessageRow(place, tables)?.done !== undefined) continue;
    const { event } = await loadEventHistory(row.eventId, scope);
    if (event === undefined) continue;
    const state = classify(row, shown[i]);
    messages.push({ ...place, notice: buildAlertNotice(event, state), root, updatesRoot: state !== 'changed' });
  }
  return messages;
}

function classify(row: EventRow, previous: EventRow | undefined): AlertState {
  if (isResolved(row)) return 'resolved';
  return previous !== undefined && isResolved(previous) ? 'again' : 'changed';
}
