import { isRowSubject } from '#agents/automate/campaigns/lookup.ts';
import { INTERIM_ACTION } from '#agents/investigate/interim-result.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { type EventId, EventIdSchema, generalOfSlot, type SlotId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { parseCronRoute } from '#protocols/work/cron.ts';
import { isFromSlack } from '#protocols/work/question.ts';
import { takesChatOf } from '#roles/policy/definitions/chat.ts';
import type { NoticeChannel } from '#roles/ports/notice-channel.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { isAlertNotification } from '#roles/replica/tables/events.ts';
import { listRecordRefs } from '#roles/replica/tables/record-positions.ts';
import { eachRow, getRow, type Row } from '#roles/replica/tables/rows.ts';
import { matchesGlob } from '#roles/text/patterns/glob.ts';
import { getMessageRow, LOOKBACK_MS } from '../message.ts';

const MAX_SCANNED_EVENTS = 20_000;

/** Returns the event for which a record may make a message due. Must be cheap: it runs for every record. */
export function findAffectedEventId(
  record: MeshRecord,
  channel: NoticeChannel,
  tables: Pick<Tables, 'get'>,
): EventId | undefined {
  switch (record.type) {
    case 'event': {
      const { id, kind } = record.event;
      // Records of the work on the event may have arrived first, in another log.
      const isLate = channel.waiting && Object.keys(getRow(tables, 'facts', id) ?? {}).length > 1;
      return isLate || isOfInterest({ eventId: id, kind }, channel, tables) ? id : undefined;
    }
    // A task is known only with its decision, which may come after its end.
    case 'distribution':
    case 'done': {
      // An alert may wait for the decision about its incident.
      if (record.type === 'distribution' && isAlertNotification(record.eventId)) return record.eventId;
      if (record.type === 'done' && record.result.proposal !== undefined) return record.eventId;
      const line = getEventRow(record.eventId, tables);
      const isWanted = line !== undefined && (hasResults(line, channel) || mayHaveChatOutput(line, channel, tables));
      return isWanted ? record.eventId : undefined;
    }
    // The leads of an investigation are posted if its model fails or takes long.
    case 'action':
      return record.actionType === INTERIM_ACTION.type ? record.eventId : undefined;
    case 'failed':
      return isAlertNotification(record.eventId) ? record.eventId : undefined;
    case 'dead':
      return record.eventId;
    case 'approval-asked':
    case 'conversation':
      return channel.waiting || isFromSlack(record.eventId) ? record.eventId : undefined;
    default:
      return undefined;
  }
}

/** Returns the events for which a message may have become due since a wall-clock time, oldest first. */
export async function loadRecentEventIds(channel: NoticeChannel, since: number, tables: Tables): Promise<EventId[]> {
  const ids: EventId[] = [];
  let scanned = 0;
  for await (const [, line] of eachRow(tables, 'events')) {
    if (line.at < since - (channel.id === undefined ? 0 : LOOKBACK_MS) || ++scanned > MAX_SCANNED_EVENTS) break;
    if (!isOfInterest(line, channel, tables) && !isRowSubject(line.subject, tables)) continue;
    const endedAt = getRow(tables, 'settled', line.eventId)?.at ?? Number.POSITIVE_INFINITY;
    if (line.at >= since || endedAt >= since || mayBeUnannounced(line, channel, tables)) ids.push(line.eventId);
  }
  return [...ids.reverse(), ...(channel.id === undefined ? [] : await loadWaitingEventIds(since, tables))];
}

function mayBeUnannounced({ eventId, kind, subject }: Row<'events'>, { name }: NoticeChannel, tables: Tables): boolean {
  const isFiring = kind === 'needs_attention' && Boolean(getRow(tables, 'alert_groups', subject)?.alerts?.on.length);
  return isFiring && getMessageRow({ eventId, name }, tables)?.done === undefined;
}

async function loadWaitingEventIds(since: number, tables: Tables): Promise<EventId[]> {
  const ids: EventId[] = [];
  for await (const [key, { letter }] of eachRow(tables, 'dead')) {
    if (letter !== undefined && letter.at >= since) ids.push(EventIdSchema.parse(key.split(KEY_SEPARATOR, 1)[0]));
  }
  for await (const [, { at, eventId }] of eachRow(tables, 'approvals_asked')) if (at >= since) ids.push(eventId);
  for (const status of ['needs_clarification', 'ready_for_dev']) {
    for (const [key] of await tables.range('conversations_status', { prefix: tableKey(status, '') })) {
      const conversation = getConversation(key.slice(status.length + 1), tables);
      if (conversation !== undefined && conversation.updated_at >= since) ids.push(conversation.eventId);
    }
  }
  return ids;
}

type EventName = Pick<Row<'events'>, 'eventId' | 'kind'>;

function isOfInterest(event: EventName, channel: NoticeChannel, tables: Pick<Tables, 'get'>): boolean {
  const mayContinueThread = channel.id !== undefined && isAlertNotification(event.eventId);
  if (mayContinueThread || mayEndRevert(event, channel) || channel.events.includes(event.kind)) return true;
  return hasResults(event, channel) || mayHaveChatOutput(event, channel, tables);
}

export function mayEndRevert({ kind }: Pick<EventName, 'kind'>, { commands = [] }: NoticeChannel): boolean {
  return (kind === 'pr_merged' || kind === 'pr_closed') && commands.includes('revert');
}

/** Only the result shows its output, so this looks for one of a general that is not built in. */
function mayHaveChatOutput({ eventId }: EventName, channel: NoticeChannel, tables: Pick<Tables, 'get'>): boolean {
  return listRecordRefs(eventId, tables).some(({ type, slot }) => {
    const general = type === 'done' && slot !== undefined ? generalOfSlot(slot as SlotId) : undefined;
    return general !== undefined && findGeneralKind(general) === undefined && takesChatOf(general, channel.schedules);
  });
}

/** Whether the channel gets the results of an event. */
export function hasResults({ eventId, kind }: EventName, { results, schedules, askers = [] }: NoticeChannel): boolean {
  if (isFromSlack(eventId)) return askers.length > 0;
  const route = parseCronRoute(eventId);
  if (route === undefined) return results.includes(kind);
  // The schedule of a Markdown general is named after its file.
  return schedules.some((glob) => matchesGlob(glob, route) || matchesGlob(`${glob}.md`, route));
}
