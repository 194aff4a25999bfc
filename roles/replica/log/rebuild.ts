import { comparePositions, type LogId, logKey, type Position } from '#protocols/ids.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import type { Disk } from '../../ports/store/disk.ts';
import { type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import { Draft } from '../tables/draft.ts';
import { type Projection, put, remove, storedVersion } from '../tables/projection.ts';
import type { Projector } from '../tables/projector.ts';
import { eachPage, getRow, type Row, rangeRows } from '../tables/rows.ts';
import { resetAuthorisation, Writers } from '../tables/writers.ts';
import { BATCH_LIMITS } from './check-batch.ts';

export interface RebuildParts {
  readonly disk: Disk;
  readonly tables: Tables;
  readonly projector: Projector;
  /** Default: every record is accepted, and the next start of the node corrects the tables. */
  readonly writers?: Writers;
}

/** Maximum rows deleted in one batch. */
const WIPE_ROWS = 4_096;

/**
 * Brings every projection to the end of every log. Wipes and rebuilds projections of another version (L9). After a
 * crash the next call continues. Returns the names of the rebuilt projections.
 */
export async function catchUpProjections(parts: RebuildParts): Promise<readonly string[]> {
  const stale = parts.projector.projections.filter(
    (projection) => getRow(parts.tables, 'versions', projection.name) !== storedVersion(projection),
  );
  const floors = new Map((await parts.disk.floors()).map((floor) => [logKey(floor), floor.length]));
  if (stale.length > 0) await wipe(stale, floors, parts);
  const heads = [...(await parts.disk.heads())].sort((a, b) => comparePositions({ ...a, seq: 0 }, { ...b, seq: 0 }));
  for (const head of heads) {
    await catchUpLog(head, { floor: floors.get(logKey(head)) ?? 0, length: head.length }, parts);
  }
  return heads.length > 0 ? stale.map(({ name }) => name) : [];
}

/** Rebuilds every table, for `mindmesh check --rebuild`. */
export async function rebuildProjections(parts: RebuildParts): Promise<void> {
  const ops = parts.projector.projections.map(({ name }) => remove('versions', name));
  await parts.disk.commit({ batches: [], ops: [...ops, ...resetAuthorisation(parts.tables)] });
  await catchUpProjections(parts);
}

/** Writes the versions last, together with the positions, so that an interrupted wipe starts again. */
async function wipe(
  stale: readonly Projection[],
  floors: ReadonlyMap<string, number>,
  { disk, tables }: RebuildParts,
): Promise<void> {
  const isCut = (position: Position) => position.seq < (floors.get(logKey(position)) ?? 0);
  for (const projection of stale) {
    for (const table of projection.tables) {
      const keeps = (key: string, row: unknown) => projection.keeps?.(table, key, row, isCut) ?? false;
      await clearTable(table, keeps, { disk, tables });
    }
  }
  const names = new Set(stale.map(({ name }) => name));
  const ops: TableOp[] = stale.map((projection) => put('versions', projection.name, storedVersion(projection)));
  for (const [key, row] of await rangeRows(tables, 'positions')) {
    const kept = Object.entries(row).filter(([name]) => !names.has(name));
    ops.push(put('positions', key, Object.fromEntries(kept)));
  }
  await disk.commit({ batches: [], ops });
}

async function clearTable(
  table: TableName,
  keeps: (key: string, row: unknown) => boolean,
  { disk, tables }: Pick<RebuildParts, 'disk' | 'tables'>,
): Promise<void> {
  for await (const rows of eachPage(tables, table, { limit: WIPE_ROWS })) {
    const stale = rows.filter(([key, row]) => !keeps(key, row));
    await disk.commit({ batches: [], ops: stale.map(([key]) => remove(table, key)) });
  }
}

async function catchUpLog(
  log: LogId,
  { floor, length }: { readonly floor: number; readonly length: number },
  { disk, tables, projector, writers = new Writers(undefined) }: RebuildParts,
): Promise<void> {
  const seen: Row<'positions'> = getRow(tables, 'positions', tableKey(log.origin, log.epoch)) ?? {};
  let from = Math.max(floor, Math.min(...projector.projections.map(({ name }) => seen[name] ?? 0)));
  while (from < length) {
    const batch = await disk.read(log, from, BATCH_LIMITS);
    if (batch === undefined) return;
    const draft = new Draft(tables);
    batch.records.forEach((bytes, i) => {
      const position = { origin: log.origin, epoch: log.epoch, seq: batch.from + i };
      projector.project(position, writers.read(position, bytes), draft, seen);
    });
    draft.apply([projector.markProjected(log, batch.head.length, seen)]);
    await disk.commit({ batches: [], ops: draft.ops() });
    from = batch.head.length;
  }
}
