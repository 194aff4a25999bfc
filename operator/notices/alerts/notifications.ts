import { type EventRow, isResolved } from '#agents/investigate/incidents/notifications.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isAlertNotification } from '#roles/replica/tables/events.ts';
import { getMessageRow, type MessageScope } from '../message.ts';

function isReplay(eventId: string): boolean {
  return eventId.startsWith('replay:');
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

/** Returns the notification that an event is or replays, if any. */
export async function findNotification(event: MeshEvent, scope: MessageScope): Promise<MeshEvent | undefined> {
  if (isAlertNotification(event.id)) return event;
  if (!isReplay(event.id) || event.data.alert === undefined) return undefined;
  const causeId = EventIdSchema.safeParse(event.causationid).data;
  const cause = causeId && (await loadEventHistory(causeId, scope)).event;
  return cause && findNotification(cause, scope);
}
