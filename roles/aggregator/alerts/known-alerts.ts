import { buildEventId, computeDigest } from '../../../protocols/ids.ts';
import type { AlertsState } from '../../../protocols/records/record.ts';
import type { Row } from '../../replica/tables/rows.ts';
import type { EventDelivery } from '../prepare-delivery.ts';

/** A notification about a group of alerts. */
export type AlertsDelivery = EventDelivery & { readonly alerts: AlertsState };

export interface KnownAlerts {
  /** The last event of the group; undefined if there is none. */
  readonly last: Row<'alert_groups'> | undefined;
  /** True if an event exists with the id that the notification's content yields. */
  readonly isKnown: boolean;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

/**
 * Returns a notification as an event, or undefined if its group is unchanged: a reminder, another replica's copy, a
 * repeated resolution. The same content may be new again if the group has changed since. The new id is derived from the
 * last event, so that two aggregators with the same state produce one event.
 */
export function dedupeAlerts(delivery: AlertsDelivery, { last, isKnown, now }: KnownAlerts): EventDelivery | undefined {
  const { written, ...rest } = delivery;
  const { alerts, mac, event } = delivery;
  if (last === undefined) return delivery;
  if (isSameState(delivery, last)) return undefined;
  const [source = ''] = event.id.split(':', 1);
  const id = isKnown ? buildEventId(source, computeDigest([event.id, last.eventId], 32)) : event.id;
  const isOnlyResolving = last.alerts !== undefined && hasNoNewAlerts(alerts, last.alerts);
  const kind = isOnlyResolving ? 'status_changed' : event.kind;
  // The newest event counts, and the clock of the node that stored the last one may be ahead.
  const at = Math.max(written?.at ?? now, last.at + 1);
  return { ...rest, at, mac: mac.replace(event.id, id), event: { ...event, id, correlationid: id, kind } };
}

function isSameState({ event, alerts }: AlertsDelivery, last: Row<'alert_groups'>): boolean {
  // compat: 1b75ea3 records no state of the group, but derives the event id from the content.
  if (last.alerts === undefined) return last.eventId === event.id;
  const { on, leftOut } = last.alerts;
  return leftOut === alerts.leftOut && on.length === alerts.on.length && on.every((each, i) => each === alerts.on[i]);
}

/** True if some alerts ended and the remaining ones were known before, so that nobody must be alerted again. */
function hasNoNewAlerts(current: AlertsState, previous: AlertsState): boolean {
  // With all listed alerts resolved, the omitted ones are all that remains, and nobody has seen them.
  if (current.on.length === 0 && previous.on.length > 0) return false;
  return current.leftOut <= previous.leftOut && current.on.every((each) => previous.on.includes(each));
}
