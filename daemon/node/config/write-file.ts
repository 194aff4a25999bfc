import { randomUUID } from 'node:crypto';
import { link, mkdir, open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** Default: mode 0600, owned by the user of this process. */
interface FileAccess {
  readonly mode?: number;
  readonly owner?: FileOwner;
}

/**
 * Replaces a file atomically, with fsync: after a crash it has either the old or the new content.
 * @throws MeshError `file-unusable`
 */
export function writeFileAtomic(file: string, content: Content, access?: FileAccess): Promise<void> {
  return writeViaTemporary(file, content, (temporary) => rename(temporary, file), access);
}

/**
 * Creates a file atomically. Returns false if it already exists, so exactly one of several concurrent processes succeeds.
 * @throws MeshError `file-unusable`
 */
export async function createFileAtomic(file: string, content: Content): Promise<boolean> {
  let isNew = true;
  // Unlike a rename, a hard link never replaces a file.
  await writeViaTemporary(file, content, (temporary) =>
    link(temporary, file).catch((error: unknown) => {
      if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
      isNew = false;
    }),
  );
  return isNew;
}

type Content = string | Uint8Array;

async function writeViaTemporary(
  file: string,
  content: Content,
  commit: (temporary: string) => Promise<void>,
  access: FileAccess = {},
): Promise<void> {
  const dir = dirname(file);
  const temporary = join(dir, `.${basename(file)}.${randomUUID()}.tmp`);
  try {
    await mkdir(dir, { recursive: true, mode: 0o700 });
    try {
      await writeSynced(temporary, content, access);
      await commit(temporary);
    } finally {
      await rm(temporary, { force: true });
    }
    await syncDirectory(dir);
  } catch (error) {
    throw new MeshError('file-unusable', { file, problem: errorMessage(error) }, { cause: error });
  }
}

async function writeSynced(file: string, content: Content, { mode, owner }: FileAccess): Promise<void> {
  const handle = await open(file, 'wx', 0o600);
  try {
    if (owner !== undefined) await handle.chown(owner.uid, owner.gid);
    if (mode !== undefined) await handle.chmod(mode);
    await handle.writeFile(content);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Without this sync, a power cut can undo a rename or lose a new file. Windows has no such call and needs none. */
export async function syncDirectory(dir: string): Promise<void> {
  if (process.platform === 'win32') return;
  const handle = await open(dir, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
