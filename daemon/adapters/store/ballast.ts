import { randomBytes } from 'node:crypto';
import { type FileHandle, open, rename, rm, stat } from 'node:fs/promises';
import type { BallastFile } from '#roles/ports/store/disk-space.ts';

export interface BallastOptions {
  readonly file: string;
  /** 0 disables the ballast. */
  readonly bytes: number;
}

const CHUNK_BYTES = 1024 * 1024;
const BLOCK_BYTES = 512;

/**
 * Reserves disk space while there is plenty and releases it when the disk is full, so that accepted work can be
 * finished, and a process that ended on a full disk can start again (L8).
 */
export class Ballast implements BallastFile {
  readonly bytes: number;
  readonly #file: string;

  constructor({ file, bytes }: BallastOptions) {
    this.#file = file;
    this.bytes = bytes;
  }

  /** Whether the file exists, is complete and occupies real blocks. */
  async isHeld(): Promise<boolean> {
    if (this.bytes === 0) return false;
    const { size, blocks } = await stat(this.#file).catch(() => ({ size: 0, blocks: 0 }));
    // Windows does not report blocks.
    return size === this.bytes && (process.platform === 'win32' || blocks * BLOCK_BYTES >= this.bytes);
  }

  /** @returns whether the file exists now; without enough free space none is kept */
  async make(): Promise<boolean> {
    const tempFile = `${this.#file}.part`;
    try {
      const handle = await open(tempFile, 'w', 0o600);
      try {
        await fill(handle, this.bytes);
      } finally {
        await handle.close();
      }
      await rename(tempFile, this.#file);
      return true;
    } catch {
      // A partial file would only waste space. If even its removal fails, there is nothing left to try.
      await rm(tempFile, { force: true }).catch(() => undefined);
      return false;
    }
  }

  /** Releases the reserved space. */
  async release(): Promise<void> {
    await rm(this.#file, { force: true });
    await rm(`${this.#file}.part`, { force: true });
  }
}

/** Writes random bytes: a sparse file occupies no space, and neither do zeros on a compressing file system. */
async function fill(handle: FileHandle, bytes: number): Promise<void> {
  const chunk = randomBytes(Math.min(CHUNK_BYTES, bytes));
  for (let offset = 0; offset < bytes; offset += chunk.length) {
    await handle.write(chunk, 0, Math.min(chunk.length, bytes - offset));
    // Synced in small steps, because one large sync would delay those of the log on the same disk.
    await handle.datasync();
  }
  await handle.sync();
}
