import { readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { BackupFile, BackupFileRef } from '#protocols/backup.ts';
import { MeshError } from '#protocols/errors.ts';
import { markRestored } from '../../adapters/credentials/record.ts';
import type { NodePaths } from '../../node/config/node-paths.ts';
import { createFileAtomic } from '../../node/config/write-file.ts';
import { resolveRestorePath } from '../../node/node-files.ts';

export interface RestoredFile extends BackupFileRef {
  /** Absent if this version does not know the kind, so that the file is not restored. */
  readonly path?: string;
  /** A file with different content already existed, and is unchanged. */
  readonly isKept?: true;
}

/** Writes the key and the other files of a backup. It never replaces a file, and can remove what it wrote. */
export class FileRestorer {
  readonly #paths: NodePaths;
  readonly #written: string[] = [];

  constructor(paths: NodePaths) {
    this.#paths = paths;
  }

  /** @throws MeshError `file-exists` for another key, `file-unusable` */
  async restoreKey(bytes: Uint8Array): Promise<void> {
    const { keyFile: file } = this.#paths;
    const fix = 'The file is the key of another node. Move it aside, or restore with --data-dir.';
    if (!(await this.#write(file, bytes))) throw new MeshError('file-exists', { file }, { fix });
  }

  /** @throws MeshError `file-unusable` */
  async restoreFile({ bytes, ...file }: BackupFile): Promise<RestoredFile> {
    const path = resolveRestorePath(file, this.#paths);
    if (path === undefined) return file;
    const content = file.kind === 'known-revocations' ? markRestored(bytes) : bytes;
    return { ...file, path, ...(!(await this.#write(path, content)) && { isKept: true }) };
  }

  async undo(): Promise<void> {
    for (const path of this.#written) {
      await rm(path, { force: true });
      // Succeeds after the last file of a directory.
      if (dirname(path).startsWith(join(this.#paths.dataDir, '/'))) await rmdir(dirname(path)).catch(() => undefined);
    }
  }

  /** Returns whether the file has this content now. */
  async #write(path: string, bytes: Uint8Array): Promise<boolean> {
    // Read first, because the directory may be a read-only mount.
    const existing = await readFile(path).catch(() => undefined);
    if (existing !== undefined) return existing.equals(bytes);
    const isNew = await createFileAtomic(path, bytes);
    if (isNew) this.#written.push(path);
    return isNew;
  }
}
