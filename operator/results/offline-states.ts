import type { EventLine } from '#protocols/api/operator.ts';
import type { SubjectLine } from '#protocols/api/results.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadOpenSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import { eventLineFromHistory } from '../events/line.ts';

// A node that crashes writes no record, so stored lines still show its work as in progress.

export async function withOfflineHold(line: EventLine, parts: EventHistoryParts): Promise<EventLine> {
  const hold = isActive(line) ? eventLineFromHistory(await loadEventHistory(line.eventId, parts))?.hold : undefined;
  return hold === undefined ? line : { ...line, hold };
}

export async function withOfflineState<Line extends Pick<SubjectLine, 'subject' | 'state'>>(
  line: Line,
  parts: EventHistoryParts,
): Promise<Line> {
  for (const id of isActive(line) ? await loadOpenSubjectEventIds(line.subject, parts.tables) : []) {
    const { tasks } = await loadEventHistory(id, parts);
    if (tasks.some(({ isOffline }) => isOffline)) return { ...line, state: 'waiting' };
  }
  return line;
}

function isActive({ state }: { readonly state?: string }): boolean {
  return state === 'running' || state === 'accepted';
}
