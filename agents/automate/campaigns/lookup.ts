import type { MeshEvent } from '#protocols/events/event.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import { buildRepositoryEventId, GENERALS_INFIX, REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import { buildCronSubject } from '#protocols/work/cron.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getBrief } from '#roles/replica/queries/proposals.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** Bounds the work for one record. An hourly schedule starts this many in a week. */
const MAX_UPDATED_CAMPAIGNS = 168;

/** Returns the campaign of a repository's event. A replay has none. */
export function getCampaignId({ id, type, causationid, repository }: MeshEvent): EventId | undefined {
  const cause = type === REPOSITORY_TASK_TYPE ? EventIdSchema.safeParse(causationid).data : undefined;
  return cause && buildRepositoryEventId(cause, repository) === id ? cause : undefined;
}

export async function findNewestCampaign(general: string, parts: EventHistoryParts): Promise<EventId | undefined> {
  const [newest] = await loadDecidedEventIds(buildCronSubject(`${general}.md`), parts.tables, 1);
  return newest && (await loadEventHistory(newest, parts)).event?.data.campaign && newest;
}

/** Whether this is the subject of repository events, or the issue of a brief. */
export function isRowSubject(subject: string | undefined, tables: Pick<Tables, 'get'>): subject is string {
  return subject !== undefined && (subject.includes(GENERALS_INFIX) || getBrief(subject, tables) !== undefined);
}

/**
 * Returns the campaigns whose rows may change with such a subject, the newest first.
 * @param since wall clock. A row that settled earlier changes only with its brief.
 */
export async function loadRowCampaigns(
  subject: string,
  parts: EventHistoryParts,
  since = 0,
): Promise<{ readonly id: EventId; readonly textHash?: string }[]> {
  const { tables } = parts;
  const brief = getBrief(subject, tables);
  const shared = brief ? subject.replace(/#\d+$/, GENERALS_INFIX + brief.general) : subject;
  const all = await loadDecidedEventIds(shared, tables, MAX_UPDATED_CAMPAIGNS);
  const ids = all.filter((id) => brief !== undefined || (getRow(tables, 'settled', id)?.at ?? since) >= since);
  const histories = await Array.fromAsync(ids, (id) => loadEventHistory(id, parts));
  return histories.flatMap(({ event, tasks }) => {
    const id = event && getCampaignId(event);
    return id === undefined ? [] : [{ id, textHash: tasks[0]?.done?.result.proposal?.textHash }];
  });
}

/** Whether an event starts a campaign, belongs to one of its repositories, or builds or announces one of its briefs. */
export async function isShownInCampaign(
  { event, distribution }: EventHistory,
  parts: EventHistoryParts,
): Promise<boolean> {
  if (event === undefined) return false;
  if (event.data.campaign !== undefined || getCampaignId(event) !== undefined) return true;
  const { subject } = event;
  if (getBrief(subject, parts.tables) === undefined) return false;
  const conversation = getConversation(subject, parts.tables);
  const text = distribution?.development ?? (conversation?.eventId === event.id ? conversation : undefined);
  return text !== undefined && (await loadRowCampaigns(subject, parts)).some((row) => row.textHash === text.textHash);
}
