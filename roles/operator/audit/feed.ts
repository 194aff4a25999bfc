import type { AuditCursor, AuditFeed, AuditFeedQuery, AuditLine } from '../../../protocols/api/audit.ts';
import { generalOfSlot, type LogId, logKey } from '../../../protocols/ids.ts';
import type { ActionRecord } from '../../../protocols/records/agent-records.ts';
import type { Disk } from '../../ports/disk.ts';
import type { Tables } from '../../ports/tables.ts';
import type { Replica } from '../../replica/replica.ts';
import { knownSubject } from '../../replica/tables/repository-names.ts';
import { getRow } from '../../replica/tables/rows.ts';

export interface AuditFeedParts {
  readonly replica: Pick<Replica, 'have' | 'isLogProjected' | 'readBatch' | 'writers'>;
  readonly disk: Pick<Disk, 'floors'>;
  readonly tables: Tables;
}

/** No further batch is read for an answer beyond this many records, or lines. */
const MOST = { records: 2_000, lines: 200 };

/** How far a reader is in one log, and where this node's copy of it begins. */
interface Place {
  readonly log: LogId;
  readonly floor: number;
  read: number;
}

/**
 * Returns the actions that follow a cursor. It holds a position in each log and no time, so it also finds records that
 * arrive late, and is the same after a restart.
 */
export async function auditFeed(query: AuditFeedQuery, parts: AuditFeedParts): Promise<AuditFeed> {
  const { replica } = parts;
  const since = query.cursor?.since ?? query.since;
  const { places, missed } = await placesOf(query.cursor, parts);
  const isWanted = filterOf({ ...query, since }, parts.tables);
  const lines: AuditLine[] = [];
  let records = 0;
  const isFull = () => records >= MOST.records || lines.length >= MOST.lines;
  for (const place of places) {
    const { log } = place;
    // Whether a record counts is known only once the credentials before it are in the tables.
    while (!isFull() && replica.isLogProjected(log)) {
      const batch = await replica.readBatch(log, place.read);
      if (batch === undefined || !replica.isLogProjected(log)) break;
      for (const [i, bytes] of batch.records.entries()) {
        const decoded = replica.writers.read({ ...log, seq: batch.from + i }, bytes);
        if (decoded.ok && decoded.record.type === 'action' && isWanted(decoded.record))
          lines.push(lineOf(decoded.record));
      }
      records += batch.records.length;
      place.read = batch.head.length;
    }
  }
  return { lines: lines.sort((a, b) => a.at - b.at), missed, more: isFull(), cursor: cursorOf(since, places) };
}

/** Returns where to continue in each log, and how many records the retention has dropped before they were read. */
async function placesOf(cursor: AuditCursor | undefined, { replica, disk }: AuditFeedParts) {
  const places = new Map<string, Place>();
  for (const [origin, epoch] of replica.have()) {
    places.set(logKey({ origin, epoch }), { log: { origin, epoch }, floor: 0, read: 0 });
  }
  for (const { origin, epoch, length } of await disk.floors()) {
    places.set(logKey({ origin, epoch }), { log: { origin, epoch }, floor: length, read: length });
  }
  if (cursor === undefined) return { places: [...places.values()], missed: 0 };
  let unlisted = floorsOf([...places.values()]);
  let missed = 0;
  for (const [origin, epoch, read] of cursor.logs) {
    const log = { origin, epoch };
    const floor = places.get(logKey(log))?.floor ?? 0;
    places.set(logKey(log), { log, floor, read: Math.max(floor, read) });
    missed += Math.max(0, floor - read);
    unlisted -= floor;
  }
  return { places: [...places.values()], missed: missed + Math.max(0, unlisted - cursor.dropped) };
}

/** Each start of a node adds a log. Those that continue at their floor are only summed up, so the cursor stays short. */
function cursorOf(since: number, places: readonly Place[]): AuditCursor {
  const begun = places.filter(({ read, floor }) => read > floor);
  const logs = begun.map(({ log, read }): AuditCursor['logs'][number] => [log.origin, log.epoch, read]);
  return { since, logs, dropped: floorsOf(places) - floorsOf(begun) };
}

function floorsOf(places: readonly Place[]): number {
  return places.reduce((sum, { floor }) => sum + floor, 0);
}

function filterOf({ since, subject: named, general }: AuditFeedQuery, tables: Tables) {
  const subject = named === undefined ? undefined : knownSubject(named, tables);
  return ({ at, actionId, conversationId, slot }: ActionRecord) =>
    at >= since &&
    (subject === undefined || conversationId === subject) &&
    (general === undefined || generalOfSlot(slot) === general) &&
    // A repeated step records its action again; the first one counts.
    at <= (getRow(tables, 'agent_actions', actionId)?.created_at ?? at);
}

function lineOf(record: ActionRecord): AuditLine {
  const {
    actionId: id,
    at,
    actionType: action,
    conversationId: subject,
    eventId,
    slot,
    actor,
    payload = null,
  } = record;
  const general = generalOfSlot(slot);
  return { id, at, general, action, ...(subject !== undefined && { subject }), actor, eventId, slot, payload };
}
