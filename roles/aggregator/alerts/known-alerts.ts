import type { JsonObject } from '#lib/json.ts';
import { buildEventId, computeDigest } from '#protocols/ids.ts';
import type { AlertsState } from '#protocols/records/record.ts';
import type { Row } from '../../replica/tables/rows.ts';
import { attachFullBody } from '../delivery.ts';
import type { EventDelivery } from '../prepare-delivery.ts';
import { normalizeAlertmanager, normalizeGrafana } from './normalize.ts';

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
  const { written, whole: _, notification, ...rest } = delivery;
  const { mac, event } = delivery;
  if (last === undefined || notification === undefined) return delivery;
  if (isSameState(delivery, last)) return undefined;
  const [source = ''] = event.id.split(':', 1);
  const id = isKnown ? buildEventId(source, computeDigest([event.id, last.eventId], 32)) : event.id;
  // The newest event counts, and the clock of the node that stored the last one may be ahead.
  const at = Math.max(written?.at ?? now, last.at + 1);
  const normalize = source === 'grafana' ? normalizeGrafana : normalizeAlertmanager;
  const payload: JsonObject = JSON.parse(new TextDecoder().decode(notification));
  const compared = normalize('', id, payload, { org: event.org, receivedAt: at, previous: last });
  return { ...rest, at, mac: mac.replace(event.id, id), ...attachFullBody(compared.event, notification) };
}

function isSameState({ event, alerts }: AlertsDelivery, last: Row<'alert_groups'>): boolean {
  // compat: 0.1.0 records no state of the group, but derives the event id from the content.
  if (last.alerts === undefined) return last.eventId === event.id;
  const { on, leftOut } = last.alerts;
  return leftOut === alerts.leftOut && on.length === alerts.on.length && on.every((each, i) => each === alerts.on[i]);
}
