import { areRelated, INCIDENT_GAP_MS } from '../../../agents/investigate/incidents/membership.ts';
import { MINUTE_MS } from '../../../protocols/time.ts';
import { iterateNewestEvents } from '../../../roles/replica/queries/subject-events.ts';
import { listRecordPositions } from '../../../roles/replica/tables/record-positions.ts';
import type { MessageScope } from '../message.ts';
import { compareByArrival, type EventRow, hasOwnThread, isAlertNotification, isAnnounced } from './notifications.ts';

/** Long enough for another orchestrator to take over. */
export const INCIDENT_WAIT_MS = MINUTE_MS;
const MAX_SCANNED_EVENTS = 2_000;

/**
 * Returns how long a group waits for the decision about its incident before it opens a thread; undefined if it does
 * not wait. Only a group that could join the thread of an earlier one waits.
 */
export async function getDecisionWaitMs(opening: EventRow, scope: MessageScope): Promise<number | undefined> {
  const { sharesThreads, expectsDecisions, tables, now } = scope;
  if (!sharesThreads || !expectsDecisions) return undefined;
  // The clock of the node that received the event may be ahead.
  if (Math.abs(now - opening.at) >= INCIDENT_WAIT_MS) return undefined;
  if (listRecordPositions(opening.eventId, tables, { types: ['distribution'] }).length > 0) return undefined;
  return (await hasRelatedGroup(opening, scope)) ? opening.at + INCIDENT_WAIT_MS - now : undefined;
}

async function hasRelatedGroup(opening: EventRow, scope: MessageScope): Promise<boolean> {
  const { alerts, tables } = scope;
  const keys = (await alerts.load(opening.eventId))?.keys ?? [];
  let scanned = 0;
  for await (const row of iterateNewestEvents(tables)) {
    if (row.at < opening.at - INCIDENT_GAP_MS || ++scanned > MAX_SCANNED_EVENTS) break;
    if (row.subject === opening.subject || !isAlertNotification(row.eventId) || !isAnnounced(row, scope)) continue;
    const isEarlier = compareByArrival(row, opening) < 0 || hasOwnThread(row.eventId, scope);
    if (isEarlier && areRelated(keys, (await alerts.load(row.eventId))?.keys ?? [])) return true;
  }
  return false;
}
