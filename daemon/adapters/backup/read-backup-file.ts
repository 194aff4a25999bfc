import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { AGE_MAGIC, type DecryptionKeys, decrypt } from './age.ts';

/**
 * Reads the content of a gzip file, which may be encrypted, or of standard input for `-`.
 * @throws MeshError `file-unusable`, `backup-encrypted`, and `backup-damaged` if the file is truncated or not in gzip
 * format
 */
export async function* readBackupFile(file: string, unlock: DecryptionKeys = {}): AsyncGenerator<Uint8Array> {
  const source = file === '-' ? process.stdin : createReadStream(file);
  try {
    // An error of the pipeline also ends its last stream.
    yield* pipeline(decryptIfNeeded(readChunks(source, file), file, unlock), createGunzip(), () => undefined);
  } catch (error) {
    if (error instanceof MeshError) throw error;
    throw new MeshError('backup-damaged', { file, problem: errorMessage(error) }, { cause: error });
  } finally {
    source.destroy();
  }
}

async function* readChunks(source: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  try {
    yield* source;
  } catch (error) {
    throw new MeshError('file-unusable', { file, problem: errorMessage(error) }, { cause: error });
  }
}

async function* decryptIfNeeded(
  chunks: AsyncGenerator<Uint8Array>,
  file: string,
  unlock: DecryptionKeys,
): AsyncGenerator<Uint8Array> {
  let header = Buffer.alloc(0);
  while (header.length < AGE_MAGIC.length) {
    const { done, value } = await chunks.next();
    if (done) break;
    header = Buffer.concat([header, value]);
  }
  const allChunks = async function* (): AsyncGenerator<Uint8Array> {
    yield header;
    yield* chunks;
  };
  yield* header.subarray(0, AGE_MAGIC.length).equals(AGE_MAGIC) ? decrypt(allChunks(), file, unlock) : allChunks();
}
