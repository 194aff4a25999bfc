import { logKey } from '#protocols/ids.ts';
import type { Disk } from '../../ports/store/disk.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { type Projection, remove } from './projection.ts';
import { getRow } from './rows.ts';

/**
 * Deletes the version of each projection that needs a rebuild because a release without it has run. Such a release
 * writes the positions of its own projections only.
 */
export async function invalidateBypassed(
  projections: readonly Projection[],
  { disk, tables }: { readonly disk: Disk; readonly tables: Tables },
): Promise<void> {
  const floors = new Map((await disk.floors()).map((floor) => [logKey(floor), floor.length]));
  // A rebuild writes no position for a log without records.
  const logs = (await disk.heads()).filter((head) => head.length > (floors.get(logKey(head)) ?? 0));
  const positions = logs.map(({ origin, epoch }) => getRow(tables, 'positions', tableKey(origin, epoch)));
  const wasBypassed = (name: string) => positions.some((seen) => seen !== undefined && seen[name] === undefined);
  const ops = projections
    .filter(({ name, isRebuiltAfterDowngrade }) => isRebuiltAfterDowngrade && wasBypassed(name))
    .map(({ name }) => remove('versions', name));
  if (ops.length > 0) await disk.commit({ batches: [], ops });
}
