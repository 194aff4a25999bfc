import type { Disk } from '../../../roles/ports/store/disk.ts';
import type { SimDisk } from './disk.ts';
import type { Plant } from './plants.ts';

/** Returns the disk of a node; with one plant it writes rows before the records that they come from. */
export function plantedDisk(plant: Plant | undefined, disk: SimDisk): Disk {
  if (plant !== 'table ahead of its log') return disk;
  return withCommit(disk, async ({ ops, ...logs }) => {
    if (ops.length > 0) await disk.commit({ batches: [], ops });
    await disk.commit({ ...logs, ops: [] });
  });
}

export function withCommit(disk: Disk, commit: Disk['commit']): Disk {
  return {
    heads: () => disk.heads(),
    floors: () => disk.floors(),
    read: (log, from, limits) => disk.read(log, from, limits),
    headAt: (log, length) => disk.headAt(log, length),
    record: (log, seq) => disk.record(log, seq),
    reclaim: () => disk.reclaim(),
    commit,
  };
}
