import { isListPartial, loadCampaignView } from '#agents/automate/campaigns/view.ts';
import type { EventId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { buildRepositoryEventId } from '#protocols/work/campaign.ts';
import { takesChatOf } from '#roles/policy/definitions/chat.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { getMessageRow, type Message, type MessageScope } from '../message.ts';
import { buildCampaignNotice } from '../messages/campaign-notice.ts';
import { withDetails } from '../messages/details.ts';

/** Returns the subject of a record whose type may change a table. Runs for every record. */
export function findChangedSubject(record: MeshRecord, tables: Pick<Tables, 'get'>): string | undefined {
  switch (record.type) {
    case 'approval':
      return record.subject;
    case 'conversation':
    case 'code-generation':
      return record.conversationId;
    case 'event':
      return record.event.subject;
    case 'distribution':
    case 'done':
    case 'dead':
    case 'retried':
    case 'settled':
      return getEventRow(record.eventId, tables)?.subject;
    default:
      return undefined;
  }
}

/** Returns the table of a campaign: posted when all proposals are in and something is new, and edited from then on. */
export async function listCampaignMessages(eventId: EventId, scope: MessageScope): Promise<readonly Message[]> {
  const { channel, since, tables, dashboardUrl } = scope;
  const history = await loadEventHistory(eventId, scope);
  const started = history.event?.data.campaign;
  if (started === undefined || !takesChatOf(started.general, channel.schedules)) return [];
  const message = { eventId, name: `${channel.name} campaign`, isLive: true };
  const isPosted = getMessageRow(message, tables)?.done !== undefined;
  const ids = isPosted ? [] : started.repositories.map((name) => buildRepositoryEventId(eventId, name));
  const isOpen = ids.some((id) => getRow(tables, 'open', id) !== undefined);
  const isRecent = [eventId, ...ids].some((id) => (getRow(tables, 'settled', id)?.at ?? 0) >= since);
  if (!isPosted && (isOpen || !isRecent)) return [];
  const campaign = await loadCampaignView(history, scope);
  if (campaign === undefined) return [];
  const { rows } = campaign;
  const isPending = rows.some(({ state }) => state === 'queued' || state === 'running');
  // Silence would mean that no repository needs anything.
  const hasNews = isListPartial(started) || rows.some(({ isNew }) => isNew);
  if (!isPosted && (isPending || !hasNews)) return [];
  return [{ ...message, notice: withDetails(buildCampaignNotice(eventId, campaign), eventId, dashboardUrl) }];
}
