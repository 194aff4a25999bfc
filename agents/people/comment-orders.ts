import type { MeshEvent } from '#protocols/events/event.ts';
import type { SessionAction } from '#protocols/work/session-action.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { judgeOrder } from '#roles/replica/queries/session-actions.ts';
import { loadOpenSubjectEventIds } from '#roles/replica/queries/subject-events.ts';

/** Judges the order in a comment for all open events of its subject except the comment's own. */
export async function judgeCommentOrder(
  { id, subject }: MeshEvent,
  order: SessionAction['order'],
  parts: EventHistoryParts,
): Promise<ReturnType<typeof judgeOrder>> {
  const ids = (await loadOpenSubjectEventIds(subject, parts.tables)).filter((each) => each !== id);
  const histories = await Array.fromAsync(ids, (each) => loadEventHistory(each, parts));
  return histories.flatMap((history) => judgeOrder(history, order, parts.tables));
}
