import { statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { DiskRoom } from '../../roles/ports/room.ts';
import { cachedByStamp, stampOf } from '../config/file-stamp.ts';
import { sizeOfFolder } from './folder-size.ts';

/** Measures the disk of the store. @param dir directory of the store, which must exist */
export function roomOf(dir: string): DiskRoom {
  /** LevelDB appends every write to these. Whatever else it does creates or deletes a file, which changes the folder. */
  let journals: readonly string[] = [];
  const measure = async () => {
    const { bytes, names } = await sizeOfFolder(dir);
    journals = names.filter((name) => name.endsWith('.log')).map((name) => join(dir, name));
    return bytes;
  };
  return {
    read: async () => {
      const { bavail, blocks, bsize } = await statfs(dir);
      return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
    },
    storeBytes: cachedByStamp(() => stampOf([dir, ...journals]), measure),
  };
}
