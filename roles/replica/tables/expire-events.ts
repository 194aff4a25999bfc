import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { EVENT_TABLES, TASK_TABLES } from '#protocols/tables/tables.ts';
import { type BulkTables, newestFirst, type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import { isEventClosed, isEventKnown, isWithoutRecords, loadActiveEventIds } from './closed.ts';
import { macId } from './events.ts';
import { getKeptCopies, getNewestPosition } from './kept.ts';
import type { ExpireParts, Projection } from './projection.ts';
import { positionKey, remove } from './projection.ts';
import { listRecordPositions } from './record-positions.ts';
import { decodeRows, eachPage, eachRow, getRow, rangeRows } from './rows.ts';
import { expireSummaries, putLine } from './summaries.ts';
import { subjectEventKey } from './work.ts';

export interface DeletionParts {
  readonly tables: BulkTables;
  readonly projections: readonly Projection[];
}

/** Events examined and expired at a time. */
const PAGE_SIZE = 512;

/**
 * Expires events that ended before the cutoff and of which no log holds a record any more. Until then a duplicate event
 * is recognised by its id (L10). Returns how many events expired.
 * @param retained events that stay for their dead letters or their open subjects
 */
export async function expireEvents(
  cutoff: number,
  retained: ReadonlySet<string>,
  parts: ExpireParts & DeletionParts,
): Promise<number> {
  let expired = 0;
  for await (const page of eachPage(parts.tables, 'events', { after: newestFirst(cutoff), limit: PAGE_SIZE })) {
    const atWork = await loadActiveEventIds(parts.tables);
    const expiring = decodeRows('events', page)
      .map(([, { eventId }]) => eventId)
      .filter(
        (id) => !retained.has(id) && isEventClosed(id, cutoff, atWork, parts.tables) && isWithoutRecords(id, parts),
      );
    expired += expiring.length;
    if (expiring.length === 0) continue;
    await parts.replica.note(await buildEventDeletions(expiring, parts), expireSummaries(expiring));
  }
  return expired;
}

/** Deletes the rows of decisions about expired events. */
export async function expireDecisions(cutoff: number, { tables, replica }: ExpireParts): Promise<void> {
  for await (const page of eachPage(tables, 'distributions', { after: newestFirst(cutoff), limit: PAGE_SIZE })) {
    const expiring = decodeRows('distributions', page).filter(([, { eventId }]) => !isEventKnown(eventId, tables));
    const ops = expiring.flatMap(([key, row]) => [
      remove('distributions', key),
      remove('subject_events', subjectEventKey(row)),
    ]);
    if (ops.length > 0) await replica.note(ops);
  }
}

/** Deletes the marks and lines of subjects that have no events left. Only an orchestrator removes them earlier. */
export async function expireStaleSubjects({ tables, replica }: ExpireParts): Promise<void> {
  const ops: TableOp[] = [];
  for await (const [subject] of eachRow(tables, 'stale_subjects')) {
    const decisions = await tables.range('subject_events', { prefix: tableKey(subject, ''), limit: 1 });
    if (decisions.length === 0) ops.push(remove('stale_subjects', subject));
  }
  const emptied: (readonly [subject: string, mark: number])[] = [];
  for await (const [subject, mark] of eachRow(tables, 'stale_lines')) {
    const ids = await tables.range('subject_ids', { prefix: tableKey(subject, ''), limit: 1 });
    if (ids.length === 0) emptied.push([subject, mark]);
  }
  if (ops.length + emptied.length === 0) return;
  await replica.note(ops, (rows) =>
    emptied.flatMap(([subject, mark]) =>
      rows.get('stale_lines', subject) === mark
        ? [...putLine(subject, undefined, rows), remove('stale_lines', subject)]
        : [],
    ),
  );
}

/** True if an event was received after the cutoff. */
export function isReceivedAfter(eventId: EventId, cutoff: number, tables: Pick<Tables, 'get'>): boolean {
  return (getRow(tables, 'ids', eventId)?.at ?? 0) > cutoff;
}

/**
 * Returns open events from before the cutoff whose record other nodes have dropped: they settled these events long ago.
 */
export async function findOpenBelowFloor(
  floor: SignedHead,
  cutoff: number,
  tables: Tables,
): Promise<readonly EventId[]> {
  const rows = await rangeRows(tables, 'open');
  const isCut = (row: { origin: string; epoch: string; seq: number }) =>
    row.origin === floor.origin && row.epoch === floor.epoch && row.seq < floor.length;
  return rows
    .filter(([, row]) => isCut(getNewestPosition(row, tables)))
    .map(([key]) => EventIdSchema.parse(key))
    .filter((eventId) => !isReceivedAfter(eventId, cutoff, tables));
}

/** Returns the deletions of everything stored about these events, except their summaries. */
export async function buildEventDeletions(
  ids: readonly EventId[],
  { tables, projections }: DeletionParts,
): Promise<readonly TableOp[]> {
  const prefixes = ids.map((id) => tableKey(id, ''));
  const taskDeletions = TASK_TABLES.map(async (table) =>
    (await tables.beginningWith(table, prefixes)).map(([key]) => remove(table, key)),
  );
  const deleters = [buildOwnRowDeletions, ...projections.flatMap(({ expireWithEvent }) => expireWithEvent ?? [])];
  return [
    ...ids.flatMap((id) => deleters.flatMap((build) => build(id, tables))),
    ...(await Promise.all(taskDeletions)).flat(),
  ];
}

/** Rows whose keys are the event's id or are derived from it. */
function buildOwnRowDeletions(eventId: EventId, tables: Tables): readonly TableOp[] {
  const known = getRow(tables, 'ids', eventId);
  const rowKey = known && tableKey(newestFirst(known.at), eventId);
  const row = rowKey === undefined ? undefined : getRow(tables, 'events', rowKey);
  const { mac, act, subject } = row ?? {};
  const group = subject === undefined ? undefined : getRow(tables, 'alert_groups', subject);
  const endsGroup = subject !== undefined && group?.eventId === eventId && !group.alerts?.on.length;
  return [
    remove('ids', eventId),
    ...(rowKey === undefined ? [] : [remove('events', rowKey)]),
    ...(mac === undefined ? [] : [remove('ids', macId(mac))]),
    // Other events that report the same act are just as old.
    ...(act === undefined ? [] : [remove('acts', act)]),
    ...(endsGroup ? [remove('alert_groups', subject), remove('firing_groups', subject)] : []),
    // Left over if this node jumped over the copies.
    ...listRecordPositions(eventId, tables)
      .filter((position) => getKeptCopies(position, tables).length > 0)
      .map((position) => remove('kept', positionKey(position))),
    ...EVENT_TABLES.map((table) => remove(table, eventId)),
  ];
}
