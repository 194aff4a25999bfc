import { isFiringAlert } from '#roles/policy/alerts.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import {
  type EventRow,
  eachNeighbour,
  isResolved,
  type Notification,
  type ReportedAlert,
  readNotifications,
} from './notifications.ts';

export interface AlertEnd {
  /** The notification that shows it. */
  readonly row: EventRow;
  /** `gone`: the group no longer lists the alert, as after a silence or with `send_resolved: false`. */
  readonly state: 'resolved' | 'gone';
  readonly at: number;
}

/** One start of an alert. Times are wall-clock milliseconds. */
export interface TrackedAlert extends ReportedAlert {
  /** The one that reported its start. */
  readonly notification: Notification;
  readonly startedAt: number;
  readonly end?: AlertEnd;
}

/** An alert that has not ended so far. */
interface OpenAlert {
  readonly alert: TrackedAlert;
  /** An entry that stands for unlisted alerts ends with the last alert that its group had at that time. */
  ids: ReadonlySet<string> | undefined;
  state: AlertEnd['state'];
}

/**
 * Follows the new alerts of some notifications through the later notifications of their group.
 * @param starts of one group, oldest first
 */
export async function trackAlerts(starts: readonly Notification[], parts: EventHistoryParts): Promise<TrackedAlert[]> {
  const [first] = starts;
  if (first === undefined) return [];
  const coming = new Set(starts.slice(1).map(({ row }) => row.eventId));
  const open = new Set(openAlerts(first));
  const ended: TrackedAlert[] = [];
  for await (const next of readNotifications(eachNeighbour(first.row, 'forward', parts.tables), parts)) {
    for (const each of open) {
      if (!advance(each, next)) continue;
      open.delete(each);
      ended.push(endAlert(each.alert, next, each.state));
    }
    if (coming.delete(next.row.eventId)) for (const each of openAlerts(next)) open.add(each);
    if (open.size + coming.size === 0) break;
  }
  return [...ended, ...open.values().map(({ alert }) => alert)];
}

function openAlerts(notification: Notification): OpenAlert[] {
  return notification.started.map((alert) => ({
    alert: startAlert(alert, notification),
    ids: alert.id === undefined ? notification.firing : new Set([alert.id]),
    state: 'resolved',
  }));
}

/** @returns whether the alert ends with this notification */
function advance(open: OpenAlert, next: Notification): boolean {
  const { alert, ids } = open;
  const { row, resolved, isLegacy } = next;
  if (alert.id === undefined && !isResolved(row) && (isLegacy || ids === undefined)) {
    open.ids = next.firing;
    return false;
  }
  const { ended = [], firing } = Object.groupBy(ids ?? [], (id) => (mayFire(id, next) ? 'firing' : 'ended'));
  // If an alert flaps between two notifications, its end has another start.
  const isReported = (id: string) => resolved.some((each) => each.id === id || each.identity === alert.identity);
  if (!(isLegacy && isResolved(row)) && !ended.every(isReported)) open.state = 'gone';
  open.ids = new Set(firing);
  return firing === undefined;
}

export function startAlert(alert: ReportedAlert, notification: Notification): TrackedAlert {
  return { ...alert, notification, startedAt: readSenderTime(alert.startsAt, notification.row) };
}

/** Only a notification that resolves its whole group has the time of that end. */
export function endAlert(alert: TrackedAlert, { event, row }: Notification, state: AlertEnd['state']): TrackedAlert {
  const at = readSenderTime(isFiringAlert(event) ? undefined : event.time, row, alert.startedAt);
  return { ...alert, end: { row, state, at } };
}

/** Prefers the sender's time, because a notification may wait for minutes. */
function readSenderTime(text: string | undefined, { at }: EventRow, earliest = 1): number {
  const time = Date.parse(text ?? '');
  return time >= earliest && time <= at ? time : Math.max(at, earliest);
}

function mayFire(id: string, { firing, resolved }: Notification): boolean {
  return firing?.has(id) ?? !resolved.some((each) => each.id === id);
}

/** Returns the earlier notifications of a group whose alerts may have ended with this one, the latest first. */
export async function listEndedStarts(latest: Notification, parts: EventHistoryParts): Promise<Notification[]> {
  const starts: Notification[] = [];
  let previous: Notification | undefined;
  const isEnding = (id: string) => mayFire(id, previous ?? latest) && !mayFire(id, latest);
  for await (const each of readNotifications(eachNeighbour(latest.row, 'backward', parts.tables), parts)) {
    previous ??= each;
    if (each.firing?.values().some(isEnding) === false) break;
    if (each.started.some(({ id }) => id === undefined || isEnding(id))) starts.push(each);
  }
  return starts;
}

/** Returns the notifications that have started the alerts which still fire after this one, the latest first. */
export async function listFiringStarts(latest: Notification, parts: EventHistoryParts): Promise<Notification[]> {
  const starts = latest.started.length > 0 ? [latest] : [];
  const rest = new Set(latest.firing).difference(new Set(latest.started.map(({ id }) => id)));
  const isComplete = () => latest.firing !== undefined && rest.size === 0;
  if (isComplete()) return starts;
  for await (const each of readNotifications(eachNeighbour(latest.row, 'backward', parts.tables), parts)) {
    if (isResolved(each.row)) break;
    const own = each.started.filter(({ id }) => id === undefined || latest.firing === undefined || rest.delete(id));
    if (own.length > 0) starts.push(each);
    if (isComplete()) break;
  }
  return starts;
}
