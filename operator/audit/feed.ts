import { toApprovalLine, toAuditLine } from '#agents/people/audit/lines.ts';
import { sumBy } from '#lib/sum.ts';
import type { AuditCursor, AuditFeed, AuditFeedQuery } from '#protocols/api/audit.ts';
import { toSetHeader } from '#protocols/definitions/signed-set.ts';
import { type LogId, logKey } from '#protocols/ids.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { Disk } from '#roles/ports/store/disk.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { Replica } from '#roles/replica/replica.ts';
import { resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { type AuditedSets, listArrivalActions } from '../definitions/audit.ts';

export interface AuditFeedParts {
  readonly replica: Pick<Replica, 'have' | 'isLogProjected' | 'readBatch' | 'writers'>;
  readonly disk: Pick<Disk, 'floors'>;
  readonly tables: Tables;
  readonly sets?: AuditedSets;
}

/** No further batch is read once a response has this many records or lines. */
const PAGE_LIMITS = { records: 2_000, lines: 200 };
/** A record that is so much younger than its set is a copy, which the retention made (L10). */
const SET_COPY_AGE_MS = 60_000;

/** A reader's position in one log, and where this node's copy of it starts. */
interface FeedPosition {
  readonly log: LogId;
  readonly floor: number;
  read: number;
}

/**
 * Returns the actions that follow a cursor. It holds a position in each log and no time, so it also finds records that
 * arrive late, and is the same after a restart.
 */
export async function readAuditFeed(query: AuditFeedQuery, parts: AuditFeedParts): Promise<AuditFeed> {
  const { replica } = parts;
  const since = query.cursor?.since ?? query.since;
  const { places, missed } = await resolvePositions(query.cursor, parts);
  const isWanted = createFilter({ ...query, since }, parts.tables);
  const lines: AuditLine[] = [];
  let records = 0;
  const isFull = () => records >= PAGE_LIMITS.records || lines.length >= PAGE_LIMITS.lines;
  for (const position of places) {
    const { log } = position;
    // Whether a record counts is known only once the credentials before it are in the tables.
    while (!isFull() && replica.isLogProjected(log)) {
      const batch = await replica.readBatch(log, position.read);
      if (batch === undefined || !replica.isLogProjected(log)) break;
      for (const [i, bytes] of batch.records.entries()) {
        const decoded = replica.writers.read({ ...log, seq: batch.from + i }, bytes);
        if (!decoded.ok) continue;
        const { record } = decoded;
        const line = toLine(record);
        if (line !== undefined && isWanted(line)) lines.push(line);
        const ofSet = listSetLines(record, { ...query, since }, parts.sets);
        lines.push(...ofSet.filter((line) => !lines.some(({ id }) => id === line.id)));
      }
      records += batch.records.length;
      position.read = batch.head.length;
    }
  }
  return { lines: lines.sort((a, b) => a.at - b.at), missed, more: isFull(), cursor: buildCursor(since, places) };
}

/** Returns where to continue in each log, and how many records the retention has dropped before they were read. */
async function resolvePositions(cursor: AuditCursor | undefined, { replica, disk }: AuditFeedParts) {
  const places = new Map<string, FeedPosition>();
  for (const [origin, epoch] of replica.have()) {
    places.set(logKey({ origin, epoch }), { log: { origin, epoch }, floor: 0, read: 0 });
  }
  for (const { origin, epoch, length } of await disk.floors()) {
    places.set(logKey({ origin, epoch }), { log: { origin, epoch }, floor: length, read: length });
  }
  if (cursor === undefined) return { places: [...places.values()], missed: 0 };
  let unlisted = sumFloors([...places.values()]);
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
function buildCursor(since: number, positions: readonly FeedPosition[]): AuditCursor {
  const begun = positions.filter(({ read, floor }) => read > floor);
  const logs = begun.map(({ log, read }): AuditCursor['logs'][number] => [log.origin, log.epoch, read]);
  return { since, logs, dropped: sumFloors(positions) - sumFloors(begun) };
}

function sumFloors(positions: readonly FeedPosition[]): number {
  return sumBy(positions, ({ floor }) => floor);
}

function toLine(record: MeshRecord): AuditLine | undefined {
  if (record.type === 'action') return toAuditLine(record);
  return record.type === 'approval' ? toApprovalLine(record) : undefined;
}

function createFilter({ since, subject: subjectName, general }: AuditFeedQuery, tables: Tables) {
  const subject = subjectName === undefined ? undefined : resolveKnownSubject(subjectName, tables);
  return (line: AuditLine) =>
    line.at >= since &&
    (subject === undefined || line.subject === subject) &&
    (general === undefined || line.general === general) &&
    // A repeated step records its action again; the first one counts.
    line.at <= (getRow(tables, 'agent_actions', line.id)?.created_at ?? line.at);
}

function listSetLines(
  record: MeshRecord,
  { since, subject, general }: AuditFeedQuery,
  sets?: AuditedSets,
): AuditLine[] {
  const set = record.type === 'card' ? record.definitions : undefined;
  if (set === undefined || sets === undefined || subject !== undefined || record.at - set.at > SET_COPY_AGE_MS)
    return [];
  return listArrivalActions(toSetHeader(set).id, sets).filter(
    (line) => line.at >= since && (general === undefined || line.general === general),
  );
}
