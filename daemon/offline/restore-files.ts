import { readFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { BackupFile, FileInBackup } from '../../protocols/backup.ts';
import { MeshError } from '../../protocols/errors.ts';
import { JOINED_SECRET_FILE, withSecretFile } from '../config/joined.ts';
import type { NodePlaces } from '../config/places.ts';
import { writeNew } from '../config/write-file.ts';
import { placeOf } from '../node/node-files.ts';

export interface RestoredFile extends FileInBackup {
  /** Absent if this build does not know the kind, so that the file is not restored. */
  readonly path?: string;
  /** A file with another content was there, and is unchanged. */
  readonly isKept?: true;
}

/** Writes the key and the other files of a backup. It never replaces a file, and can remove what it wrote. */
export class FileRestorer {
  readonly #places: NodePlaces;
  readonly #written: string[] = [];

  constructor(places: NodePlaces) {
    this.#places = places;
  }

  /** @throws MeshError `file-exists` for another key, `file-unusable` */
  async key(bytes: Uint8Array): Promise<void> {
    const { keyFile: file } = this.#places;
    const fix = 'It is the key of another node. Move it away, or restore with --data-dir.';
    if (!(await this.#write(file, bytes))) throw new MeshError('file-exists', { file }, { fix });
  }

  /** @throws MeshError `file-unusable` */
  async file({ bytes, ...file }: BackupFile): Promise<RestoredFile> {
    const path = placeOf(file, this.#places);
    if (path === undefined) return file;
    const secretFile = join(this.#places.orgDir, JOINED_SECRET_FILE);
    const content =
      file.kind === 'joined' ? Buffer.from(withSecretFile(Buffer.from(bytes).toString(), secretFile)) : bytes;
    return { ...file, path, ...(!(await this.#write(path, content)) && { isKept: true }) };
  }

  async undo(): Promise<void> {
    for (const path of this.#written) {
      await rm(path, { force: true });
      // Succeeds after the last file of a folder.
      if (dirname(path).startsWith(join(this.#places.dataDir, '/'))) await rmdir(dirname(path)).catch(() => undefined);
    }
  }

  /** Returns whether the file has this content now. */
  async #write(path: string, bytes: Uint8Array): Promise<boolean> {
    // Looked at first, because the folder may be a read-only mount.
    const there = await readFile(path).catch(() => undefined);
    if (there !== undefined) return there.equals(bytes);
    const isNew = await writeNew(path, bytes);
    if (isNew) this.#written.push(path);
    return isNew;
  }
}
