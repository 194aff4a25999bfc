import type { EventId } from '#protocols/ids.ts';
import type { MessageScope } from '../message.ts';
import type { EventRow } from './notifications.ts';
import { isResolved, readSummaries, splitAround } from './notifications.ts';
import type { AlertSummary, ShownAlert } from './summaries.ts';

interface AlertEnd {
  /** The notification that shows it. */
  readonly row: EventRow;
  /** `gone`: the group no longer lists the alert, as after a silence or with `send_resolved: false`. */
  readonly state: 'resolved' | 'gone';
}

export interface TrackedAlert extends ShownAlert {
  /** The notification that reported its start. */
  readonly eventId: EventId;
  readonly end?: AlertEnd;
}

/** Follows the new alerts of a notification through the later notifications of its group. */
export function trackAlerts(
  start: AlertSummary,
  group: readonly EventRow[],
  scope: MessageScope,
): Promise<TrackedAlert[]> {
  const { later } = splitAround(start.row, group);
  return Array.fromAsync(start.started, async (alert) => {
    const end = await findEnd(alert, start, readSummaries(later, scope));
    return { ...alert, eventId: start.row.eventId, end };
  });
}

/** An entry that stands for unlisted alerts ends with the last alert that its group had at that time. */
async function findEnd(
  alert: ShownAlert,
  start: AlertSummary,
  later: AsyncIterable<AlertSummary>,
): Promise<AlertEnd | undefined> {
  let ids = alert.id === undefined ? start.firing : new Set([alert.id]);
  let state: AlertEnd['state'] = 'resolved';
  for await (const next of later) {
    const { row, resolved, isLegacy } = next;
    if (alert.id === undefined && !isResolved(row) && (isLegacy || ids === undefined)) {
      ids = next.firing;
      continue;
    }
    const { ended = [], firing } = Object.groupBy(ids ?? [], (id) => (mayFire(id, next) ? 'firing' : 'ended'));
    // If an alert flaps between two notifications, its end has another start.
    const isReported = (id: string) => resolved.some((each) => each.id === id || each.identity === alert.identity);
    if (!(isLegacy && isResolved(row)) && !ended.every(isReported)) state = 'gone';
    if (firing === undefined) return { row, state };
    ids = new Set(firing);
  }
  return undefined;
}

function mayFire(id: string, { firing, resolved }: AlertSummary): boolean {
  return firing?.has(id) ?? !resolved.some((each) => each.id === id);
}

/** Returns the earlier notifications of a group whose alerts may have ended with this one. */
export async function listEndedStarts(
  latest: AlertSummary,
  group: readonly EventRow[],
  scope: MessageScope,
): Promise<AlertSummary[]> {
  const starts: AlertSummary[] = [];
  let previous: AlertSummary | undefined;
  const isEnding = (id: string) => mayFire(id, previous ?? latest) && !mayFire(id, latest);
  for await (const each of readSummaries(splitAround(latest.row, group).earlier, scope)) {
    previous ??= each;
    if (each.firing?.values().some(isEnding) === false) break;
    if (each.started.some(({ id }) => id === undefined || isEnding(id))) starts.push(each);
  }
  return starts;
}
