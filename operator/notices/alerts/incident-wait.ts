import { areRelated } from '#agents/investigate/incidents/membership.ts';
import { FLAP_WINDOW_MS } from '#roles/policy/alerts.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import type { MessageScope } from '../message.ts';
import { compareByArrival, hasOwnThread, isAlertNotification } from './notifications.ts';
import type { AlertSummary } from './summaries.ts';

/** Long enough for another orchestrator to take over, and short enough to announce an alert within a minute. */
export const INCIDENT_WAIT_MS = 55_000;
/** Time for a decision, in case another aggregator has just received a related alert. */
export const SHORT_WAIT_MS = 1_000;
const MAX_SCANNED_EVENTS = 2_000;

/**
 * Returns how long new alerts wait for the decision about their incident before they open a thread; undefined if they do
 * not wait. Only those that could join the thread of earlier ones wait long.
 */
export async function getDecisionWaitMs(opening: AlertSummary, scope: MessageScope): Promise<number | undefined> {
  const { expectsDecisions, tables, now } = scope;
  const { eventId, at } = opening.row;
  if (!expectsDecisions || hasOwnThread(eventId, scope)) return undefined;
  // The clock of the node that received the event may be ahead.
  if (Math.abs(now - at) >= INCIDENT_WAIT_MS) return undefined;
  if (listRecordPositions(eventId, tables, { types: ['distribution'] }).length > 0) return undefined;
  if (await hasRelated(opening, scope)) return at + INCIDENT_WAIT_MS - now;
  return Math.abs(now - at) < SHORT_WAIT_MS ? at + SHORT_WAIT_MS - now : undefined;
}

async function hasRelated({ row: opening, keys }: AlertSummary, scope: MessageScope): Promise<boolean> {
  let scanned = 0;
  for await (const [, row] of eachRow(scope.tables, 'events')) {
    if (row.at < opening.at - FLAP_WINDOW_MS || ++scanned > MAX_SCANNED_EVENTS) break;
    if (!isAlertNotification(row.eventId)) continue;
    if (compareByArrival(row, opening) >= 0 && !hasOwnThread(row.eventId, scope)) continue;
    if (row.subject === opening.subject || areRelated(keys, (await scope.alerts.load(row.eventId))?.keys ?? []))
      return true;
  }
  return false;
}
