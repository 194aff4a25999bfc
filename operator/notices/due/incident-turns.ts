import type { EventId } from '../../../protocols/ids.ts';
import { HOUR_MS } from '../../../protocols/time.ts';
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

/** How often within an hour an incident shows a further or a returning critical alert in the channel. */
export const MAX_CRITICAL_BROADCASTS = 10;

/** The critical alerts that the channel has seen since the incident last started to fire. */
class CriticalNames {
  readonly #shown = new Set<string>();
  readonly #times: number[] = [];

  add({ alert }: Change): void {
    if (alert.severity === 'critical') this.#shown.add(alert.name);
  }

  /** Returns true, and counts it, if a change is a critical alert that the channel should see. */
  admit({ alert, row }: Change): boolean {
    if (alert.severity !== 'critical' || this.#shown.has(alert.name)) return false;
    if (this.#times.filter((at) => row.at - at < HOUR_MS).length >= MAX_CRITICAL_BROADCASTS) return false;
    this.#times.push(row.at);
    this.#shown.add(alert.name);
    return true;
  }

  clear(): void {
    this.#shown.clear();
  }
}

/**
 * @param changes oldest first
 * @param rootId the event that the channel has seen
 */
export function listTurns(changes: readonly Change[], rootId: EventId): readonly Turn[] {
  const turns: Turn[] = [];
  const [known, firing] = [new Set<string>(), new Set<string>()];
  let since = rootId;
  const root = changes.find(({ row }) => row.eventId === rootId);
  let peak = rankSeverity(root?.alert.severity ?? 'info');
  const critical = new CriticalNames();
  if (root !== undefined) critical.add(root);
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
      critical.clear();
      turns.push({ ...facts, type: 'again', isBroadcast: critical.admit(change) || isNew || rank > peak });
      critical.add(change);
      since = eventId;
    } else if (rank > peak) {
      turns.push({ ...facts, type: 'escalated', isBroadcast: true });
      critical.add(change);
    } else if (critical.admit(change)) turns.push({ ...facts, type: 'critical', isBroadcast: true });
    peak = wasOver ? rank : Math.max(peak, rank);
  }
  return turns;
}
