import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { buildOrderRecords } from '#roles/policy/session-order.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { selectTasksForOrder } from '#roles/replica/queries/session-orders.ts';
import { loadOpenSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import { parseSplit, withNumber } from '../tables/issue-plan.ts';

/** Who stopped the work on which issue, and when, by the forge's clock. */
type Stop = Pick<MeshEvent, 'subject' | 'actor' | 'time'>;

/** Ignores replays, which are not an action of a person. */
export function isIssueClosing({ kind, causationid, data: { issue } }: MeshEvent): boolean {
  return kind === 'issue_closed' && causationid === undefined && issue?.isPullRequest === false;
}

/**
 * Cancels the developer's tasks, and thus their runs, for the issue of an event and for its parts.
 * @param at wall-clock time at which the event was received
 * @param textHash only the development of this text. Default: of any.
 */
export async function buildStopRecords(
  event: Stop,
  { at, textHash }: { readonly at: number; readonly textHash?: string },
  parts: EventHistoryParts,
): Promise<NewRecord[]> {
  const conversation = getConversation(event.subject, parts.tables);
  const { plan } = textHash === undefined || textHash === conversation?.textHash ? parseSplit(conversation) : {};
  const records = await buildCancellations(event, { at, textHash }, parts);
  for (const number of plan?.issues ?? [])
    records.push(
      ...(await buildCancellations({ ...event, subject: withNumber(event.subject, number) }, { at }, parts)),
    );
  return records;
}

async function buildCancellations(
  { subject, actor: by, time }: Stop,
  { at, textHash }: { readonly at: number; readonly textHash?: string },
  parts: EventHistoryParts,
): Promise<NewRecord[]> {
  const records: NewRecord[] = [];
  for (const eventId of await loadOpenSubjectEventIds(subject, parts.tables)) {
    const history = await loadEventHistory(eventId, parts);
    const development = history.distribution?.development;
    if (development === undefined || (textHash !== undefined && development.textHash !== textHash)) continue;
    // A late delivery must not stop work that started after the issue was reopened. Forges report whole seconds.
    if (Date.parse(history.event?.time ?? time) >= Date.parse(time) + 1_000) continue;
    const tasks = selectTasksForOrder(history, 'cancel').filter(({ slot }) =>
      hasTrait(generalOfSlot(slot), 'develops'),
    );
    records.push(...tasks.flatMap((task) => buildOrderRecords(task, { order: 'cancel', by, at })));
  }
  return records;
}
