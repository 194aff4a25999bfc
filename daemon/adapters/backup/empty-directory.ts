import { mkdir, readdir, rename, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { syncDirectory } from '../../node/config/write-file.ts';

/** A data directory that is being filled. A part becomes valid once it is committed. */
export interface EmptyDirectory {
  /** Returns the temporary path of the part that will be called `name`. */
  part(name: string): string;
  /** Renames a finished part to its final name, durably. */
  commit(name: string): Promise<void>;
  /** Removes every part, and the directory if it was created here. */
  rollback(): Promise<void>;
}

/** New file systems contain this directory. */
const LOST_AND_FOUND = 'lost+found';
const MAX_LISTED_NAMES = 3;

/**
 * Prepares an empty data directory, and creates a missing one.
 * @throws MeshError `data-dir-not-empty`, `data-dir-unusable`
 */
export async function prepareEmptyDirectory(dir: string): Promise<EmptyDirectory> {
  const found = await listEntries(dir);
  const foreign = found?.filter((name) => name !== LOST_AND_FOUND) ?? [];
  if (foreign.length > 0) throw new MeshError('data-dir-not-empty', { dir, found: summarizeNames(foreign) });
  await wrapDirError(dir, mkdir(dir, { recursive: true, mode: 0o700 }));
  const part = (name: string) => join(dir, `${name}.part`);
  const parts = new Set<string>();
  return {
    part: (name) => {
      parts.add(part(name));
      return part(name);
    },
    commit: async (name) => {
      await wrapDirError(dir, rename(part(name), join(dir, name)));
      await wrapDirError(dir, syncDirectory(dir));
    },
    rollback: async () => {
      for (const each of parts) await rm(each, { recursive: true, force: true });
      // Fails only if another process has written to the directory.
      if (found === undefined) await rmdir(dir).catch(() => undefined);
    },
  };
}

/** Returns undefined if there is no such directory. */
async function listEntries(dir: string): Promise<readonly string[] | undefined> {
  try {
    return await readdir(dir);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw unusableDirError(dir, error);
  }
}

function summarizeNames(names: readonly string[]): string {
  const shown = names.slice(0, MAX_LISTED_NAMES).join(', ');
  return names.length > MAX_LISTED_NAMES ? `${shown} and ${names.length - MAX_LISTED_NAMES} more` : shown;
}

async function wrapDirError<T>(dir: string, work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    throw unusableDirError(dir, error);
  });
}

function unusableDirError(dir: string, error: unknown): MeshError {
  return new MeshError('data-dir-unusable', { dir, problem: errorMessage(error) }, { cause: error });
}
