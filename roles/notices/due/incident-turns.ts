import type { EventId } from '../../../protocols/ids.ts';
import { rankSeverity } from '../alert-summaries.ts';
import type { GroupState, TurnFacts } from '../messages/incident-notice.ts';
import type { EventRow } from './notifications.ts';

/** A notification, and the state in which it leaves its group. */
export interface Change extends GroupState {
  readonly row: EventRow;
}

/** A change that alters the state of the whole incident, and so gets a reply. */
export interface Turn extends TurnFacts {
  readonly change: Change;
  /** The event with which the incident last started to fire. */
  readonly since: EventId;
}

/**
 * @param changes oldest first
 * @param rootId the event that the channel has seen
 */
export function listTurns(changes: readonly Change[], rootId: EventId): readonly Turn[] {
  const turns: Turn[] = [];
  const [known, firing] = [new Set<string>(), new Set<string>()];
  let since = rootId;
  let peak = rankSeverity(changes.find(({ row }) => row.eventId === rootId)?.alert.severity ?? 'info');
  for (const change of changes) {
    const { subject, eventId } = change.row;
    const rank = rankSeverity(change.alert.severity);
    const isNew = !known.has(subject);
    const wasOver = known.size > 0 && firing.size === 0;
    known.add(subject);
    const facts = { change, since, groups: known.size };
    if (!change.isFiring) {
      if (firing.delete(subject) && firing.size === 0) turns.push({ ...facts, type: 'resolved', isBroadcast: false });
      continue;
    }
    firing.add(subject);
    if (wasOver) {
      turns.push({ ...facts, type: 'again', isBroadcast: isNew || rank > peak });
      since = eventId;
    } else if (rank > peak) turns.push({ ...facts, type: 'escalated', isBroadcast: true });
    peak = wasOver ? rank : Math.max(peak, rank);
  }
  return turns;
}
