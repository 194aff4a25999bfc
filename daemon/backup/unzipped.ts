import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { MeshError, messageOf } from '../../protocols/errors.ts';
import { AGE_MAGIC, decrypted, type Unlock } from './age.ts';

/**
 * Reads the content of a gzip file, which may be encrypted, or of standard input for `-`.
 * @throws MeshError `file-unusable`, `backup-encrypted`, and `backup-damaged` if the file is truncated or not in gzip
 * format
 */
export async function* unzipped(file: string, unlock: Unlock = {}): AsyncGenerator<Uint8Array> {
  const source = file === '-' ? process.stdin : createReadStream(file);
  try {
    // An error of the pipeline also ends its last stream.
    yield* pipeline(plain(bytesOf(source, file), file, unlock), createGunzip(), () => undefined);
  } catch (error) {
    if (error instanceof MeshError) throw error;
    throw new MeshError('backup-damaged', { file, problem: messageOf(error) }, { cause: error });
  } finally {
    source.destroy();
  }
}

async function* bytesOf(source: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  try {
    yield* source;
  } catch (error) {
    throw new MeshError('file-unusable', { file, problem: messageOf(error) }, { cause: error });
  }
}

async function* plain(chunks: AsyncGenerator<Uint8Array>, file: string, unlock: Unlock): AsyncGenerator<Uint8Array> {
  let begin = Buffer.alloc(0);
  while (begin.length < AGE_MAGIC.length) {
    const { done, value } = await chunks.next();
    if (done) break;
    begin = Buffer.concat([begin, value]);
  }
  const whole = async function* (): AsyncGenerator<Uint8Array> {
    yield begin;
    yield* chunks;
  };
  yield* begin.subarray(0, AGE_MAGIC.length).equals(AGE_MAGIC) ? decrypted(whole(), file, unlock) : whole();
}
