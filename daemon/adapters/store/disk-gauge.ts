import { statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { DiskSpaceProbe } from '#roles/ports/store/disk-space.ts';
import { cacheByStamp, computeFileStamp } from '../../node/config/file-stamp.ts';
import { measureDirectory } from './directory-size.ts';

/** Measures the disk of the store. @param dir directory of the store, which must exist */
export function createDiskGauge(dir: string): DiskSpaceProbe {
  /** LevelDB appends every write to these. Any other change creates or deletes a file, which updates the directory. */
  let journals: readonly string[] = [];
  const measure = async () => {
    const { bytes, names } = await measureDirectory(dir);
    journals = names.filter((name) => name.endsWith('.log')).map((name) => join(dir, name));
    return bytes;
  };
  return {
    read: async () => {
      const { bavail, blocks, bsize } = await statfs(dir);
      return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
    },
    storeBytes: cacheByStamp(() => computeFileStamp([dir, ...journals]), measure),
  };
}
