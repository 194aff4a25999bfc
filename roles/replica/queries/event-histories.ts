import type { EventId, PeerId, Position } from '#protocols/ids.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { type EventHistory, type Fact, findActiveNode, type Task } from '../tables/event-history.ts';
import { listRecordPositions, type RecordFilter } from '../tables/record-positions.ts';
import { foldEventHistory } from './fold-history.ts';
import { withCommand } from './sent-command.ts';
import { withPauses } from './session-orders.ts';

export interface EventHistoryParts {
  readonly journal: Journal;
  readonly tables: Tables;
  /** See `withOfflineNodes`. Absent: no task says that its node is offline. */
  readonly isOffline?: (peer: PeerId) => boolean;
}

/** Returns everything this node's logs say about one event. The history of an unknown event has no `event`. */
export async function loadEventHistory(
  eventId: EventId,
  parts: EventHistoryParts,
  within: RecordFilter = {},
): Promise<EventHistory> {
  const history = foldEventHistory(eventId, await loadFacts(eventId, parts, within));
  return withCommand(withPauses(withOfflineTasks(history, parts), parts.tables), parts.tables);
}

function withOfflineTasks(history: EventHistory, { isOffline }: EventHistoryParts): EventHistory {
  if (isOffline === undefined) return history;
  const mark = (task: Task): Task => {
    const peer = findActiveNode(task);
    return peer !== undefined && isOffline(peer) ? { ...task, isOffline: true } : task;
  };
  return { ...history, tasks: history.tasks.map(mark) };
}

/** Returns the records behind a history, for callers that keep adding to them. */
export async function loadFacts(
  eventId: EventId,
  { journal, tables }: EventHistoryParts,
  within: RecordFilter = {},
): Promise<Fact[]> {
  const facts = await Promise.all(
    listRecordPositions(eventId, tables, within).map((position) => loadFact(position, journal)),
  );
  return facts.filter((fact) => fact !== undefined);
}

async function loadFact(position: Position, journal: Journal): Promise<Fact | undefined> {
  const decoded = await journal.read(position);
  return decoded?.ok ? { position, record: decoded.record } : undefined;
}
