import { createHash, type Hash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Transform, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { syncDirectory } from '../../node/config/write-file.ts';
import type { EncryptStream } from './age.ts';

export interface BackupFileInfo {
  readonly bytes: number;
  /** Hash of the file, as `sha256sum` prints it. */
  readonly sha256: string;
}

export interface WriteOptions {
  readonly signal: AbortSignal;
  readonly encrypt?: EncryptStream;
}

/** Level 1: records are text, which compresses well at any level, and a backup must not slow down the machine. */
const GZIP = { level: 1 };

/**
 * Writes atomically: compresses into FILE.part (mode 0600), syncs it, then renames it to FILE.
 * @throws MeshError `file-unusable`, and errors of the input stream
 */
export async function writeBackup(
  file: string,
  chunks: AsyncIterable<Uint8Array>,
  options: WriteOptions,
): Promise<BackupFileInfo> {
  const part = `${file}.part`;
  try {
    // An aborted backup may have left this file behind, with different permissions.
    await rm(part, { force: true });
    const written = await compress(chunks, createWriteStream(part, { flags: 'wx', mode: 0o600, flush: true }), options);
    await rename(part, file);
    await syncDirectory(dirname(file));
    return written;
  } catch (error) {
    await rm(part, { force: true });
    throw toFileError(error, file);
  }
}

/** Writes a backup to standard output, which stays open. */
export async function sendBackup(chunks: AsyncIterable<Uint8Array>, options: WriteOptions): Promise<BackupFileInfo> {
  try {
    return await compress(chunks, process.stdout, options);
  } catch (error) {
    throw toFileError(error, 'standard output');
  }
}

/** @throws MeshError `file-exists` */
export async function assertNew(file: string): Promise<void> {
  const found = await stat(file).catch(() => undefined);
  if (found !== undefined) throw new MeshError('file-exists', { file });
}

async function compress(
  chunks: AsyncIterable<Uint8Array>,
  destination: Writable,
  { signal, encrypt = (plain) => plain }: WriteOptions,
): Promise<BackupFileInfo> {
  const hash = createHash('sha256');
  const meter = createMeter(hash);
  const end = destination !== process.stdout;
  await pipeline(chunks, createGzip(GZIP), encrypt, meter, destination, { signal, end });
  return { bytes: meter.bytes(), sha256: hash.digest('hex') };
}

function createMeter(hash: Hash): Transform & { bytes(): number } {
  let bytes = 0;
  const transform = new Transform({
    transform: (chunk: Uint8Array, _, done) => {
      bytes += chunk.length;
      hash.update(chunk);
      done(null, chunk);
    },
  });
  return Object.assign(transform, { bytes: () => bytes });
}

function toFileError(error: unknown, file: string): MeshError {
  if (error instanceof MeshError) return error;
  return new MeshError('file-unusable', { file, problem: errorMessage(error) }, { cause: error });
}
