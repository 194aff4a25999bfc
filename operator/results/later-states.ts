import { loadCampaignRow } from '#agents/automate/campaigns/row.ts';
import type { SubjectLine } from '#protocols/api/results.ts';
import { formatCampaignState } from '#protocols/display/campaign-text.ts';
import { buildSlotId } from '#protocols/ids.ts';
import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isCancelled } from '#roles/replica/queries/session-orders.ts';
import { toSubjectLine } from './subject-line.ts';
import type { EventSummary } from './summary.ts';
import { findUnknownSeverity } from './unknown-findings.ts';

// What a stored summary cannot know, because it is in the history of no event, or of another one.

/** Tells the tasks that a person cancelled from dead letters. */
export function withCancellations(summary: EventSummary, tables: Pick<Tables, 'get'>): EventSummary {
  const { line } = summary;
  const tasks = summary.tasks.map((task) =>
    isCancelled(line.eventId, { state: task.state, slot: buildSlotId(task.general) }, tables)
      ? { ...task, state: 'cancelled' }
      : task,
  );
  const has = (state: string) => tasks.some((task) => task.state === state);
  return { ...summary, tasks, line: has('cancelled') && !has('dead') ? { ...line, isCancelled: true } : line };
}

/**
 * A repository of a campaign has the state of its row: its task is done as soon as it has proposed something.
 * @param events newest first
 */
export async function loadSubjectLine(
  subject: string,
  events: readonly EventSummary[],
  parts: EventHistoryParts,
): Promise<SubjectLine> {
  const current = events.map((each) => withCancellations(each, parts.tables));
  const unknownUpTo = findUnknownSeverity(subject, events, parts.tables);
  const line = { ...toSubjectLine(subject, current), ...(unknownUpTo && { unknownUpTo }) };
  const newest = events[0]?.line;
  if (line.state !== 'done' || newest?.type !== REPOSITORY_TASK_TYPE) return line;
  const row = await loadCampaignRow(await loadEventHistory(newest.eventId, parts), false, parts);
  return { ...line, state: formatCampaignState(row), proposal: row.proposal?.subject };
}
