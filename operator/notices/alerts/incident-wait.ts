import { listAlertKeys } from '#agents/investigate/incidents/keys.ts';
import { areRelated } from '#agents/investigate/incidents/membership.ts';
import { compareByArrival, loadNotification, type Notification } from '#agents/investigate/incidents/notifications.ts';
import { FLAP_WINDOW_MS } from '#roles/policy/alerts.ts';
import { eachListed } from '#roles/replica/queries/listed-events.ts';
import { EVENT_LISTS } from '#roles/replica/tables/event-lists.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import type { MessageScope } from '../message.ts';
import { hasOwnThread } from './notifications.ts';

/** Long enough for another orchestrator to take over, and short enough to announce an alert within a minute. */
export const INCIDENT_WAIT_MS = 55_000;
/** Time for a decision, in case another aggregator has just received a related alert. */
export const SHORT_WAIT_MS = 1_000;
const MAX_SCANNED_EVENTS = 2_000;

/**
 * Returns how long new alerts wait for the decision about their incident before they open a thread; undefined if they do
 * not wait. Only those that could join the thread of earlier ones wait long.
 */
export async function getDecisionWaitMs(opening: Notification, scope: MessageScope): Promise<number | undefined> {
  const { expectsDecisions, tables, now } = scope;
  const { eventId, at } = opening.row;
  if (!expectsDecisions || hasOwnThread(eventId, scope)) return undefined;
  // The clock of the node that received the event may be ahead.
  if (Math.abs(now - at) >= INCIDENT_WAIT_MS) return undefined;
  if (listRecordPositions(eventId, tables, { types: ['distribution'] }).length > 0) return undefined;
  if (await hasRelated(opening, scope)) return at + INCIDENT_WAIT_MS - now;
  return Math.abs(now - at) < SHORT_WAIT_MS ? at + SHORT_WAIT_MS - now : undefined;
}

async function hasRelated({ row: opening, event }: Notification, scope: MessageScope): Promise<boolean> {
  const keys = listAlertKeys(event, scope.clusterLabel);
  let scanned = 0;
  for await (const row of eachListed(EVENT_LISTS.notifications, scope.tables)) {
    if (row.at < opening.at - FLAP_WINDOW_MS || ++scanned > MAX_SCANNED_EVENTS) break;
    if (compareByArrival(row, opening) >= 0 && !hasOwnThread(row.eventId, scope)) continue;
    if (row.subject === opening.subject) return true;
    const other = await loadNotification(row.eventId, scope);
    if (other && areRelated(keys, listAlertKeys(other.event, scope.clusterLabel))) return true;
  }
  return false;
}
