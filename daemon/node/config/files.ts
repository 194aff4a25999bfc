import { readFile, stat } from 'node:fs/promises';
import { ignoreError } from '#lib/ignore-error.ts';
import { computeFileStamp } from './file-stamp.ts';

/** The part of the file system that loading needs. */
export interface ConfigFileSystem {
  /** Returns undefined if the file does not exist. Throws other errors. */
  read(path: string): Promise<Uint8Array | undefined>;
  /** Follows symbolic links. */
  owner(path: string): Promise<{ readonly mode: number; readonly gid: number }>;
  /** Groups of this process; undefined on systems whose files have no groups (Windows). */
  groups(): readonly number[] | undefined;
  /** See `computeFileStamp`. Default: a file may have changed at any time. */
  stamp?(path: string): string | undefined;
}

export const REAL_FILE_SYSTEM: ConfigFileSystem = {
  stamp: (path) => computeFileStamp([path]),
  read: (path) => ignoreError(readFile(path), isMissing),
  owner: async (path) => {
    const { mode, gid } = await stat(path);
    return { mode, gid };
  },
  groups: () => {
    if (process.getgroups === undefined || process.getegid === undefined) return undefined;
    return [process.getegid(), ...process.getgroups()];
  },
};

function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
