import { type FileHandle, open } from 'node:fs/promises';
import { uncompress } from 'snappyjs';
import { ByteCursor, CorruptionError, computeChecksum } from './coding.ts';
import { CHUNK_BYTES, readAt } from './read-at.ts';

/**
 * A table file of LevelDB (doc/table_format.md there) consists of blocks, each followed by its compression (u8) and its
 * checksum (u32). The footer points to two index blocks, which point to the others.
 */
export interface Block {
  readonly offset: number;
  readonly size: number;
}

const TRAILER_BYTES = 5;
const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;
const SNAPPY = 1;

/**
 * Returns the blocks with a wrong checksum. The Node addon never enables LevelDB's own verification.
 * @throws CorruptionError if the footer or an index is damaged, so that the blocks cannot be found
 */
export async function findBadBlocks(path: string): Promise<readonly Block[]> {
  await using file = await open(path);
  const bad: Block[] = [];
  let chunk: { readonly offset: number; readonly bytes: Buffer } = { offset: 0, bytes: Buffer.alloc(0) };
  for (const block of await listBlocks(file)) {
    const { offset } = block;
    const length = block.size + TRAILER_BYTES;
    if (offset < chunk.offset || offset + length > chunk.offset + chunk.bytes.length) {
      chunk = { offset, bytes: await readAt(file, offset, Math.max(length, CHUNK_BYTES)) };
    }
    if (!hasValidChecksum(chunk.bytes.subarray(offset - chunk.offset), block)) bad.push(block);
  }
  return bad;
}

/** Gives blocks an unknown compression, so that LevelDB skips them instead of reading wrong rows. */
export async function invalidateBlocks(path: string, blocks: readonly Block[]): Promise<void> {
  await using file = await open(path, 'r+');
  for (const { offset, size } of blocks) await file.write(Uint8Array.of(0xff), 0, 1, offset + size);
}

async function listBlocks(file: FileHandle): Promise<readonly Block[]> {
  const { size } = await file.stat();
  const footer = await readAt(file, Math.max(0, size - FOOTER_BYTES), FOOTER_BYTES);
  if (footer.length < FOOTER_BYTES || footer.readBigUInt64LE(FOOTER_BYTES - 8) !== MAGIC) {
    throw new CorruptionError('the file is truncated, or its footer is corrupt');
  }
  const cursor = new ByteCursor(footer);
  const [metaIndex, index] = [readBlockHandle(cursor), readBlockHandle(cursor)];
  return [...(await readIndexBlock(index, file, size)), ...(await readIndexBlock(metaIndex, file, size))];
}

/** An index is a list of keys with block handles as values, followed by restart points and their number (u32 each). */
async function readIndexBlock(index: Block, file: FileHandle, fileBytes: number): Promise<readonly Block[]> {
  const isInside = index.offset + index.size < fileBytes;
  const stored = isInside ? await readAt(file, index.offset, index.size + TRAILER_BYTES) : Buffer.alloc(0);
  if (!hasValidChecksum(stored, index)) throw new CorruptionError('the index block has a wrong checksum');
  const content = stored.subarray(0, index.size);
  const bytes = stored[index.size] === SNAPPY ? uncompress(content) : content;
  const cursor = new ByteCursor(bytes.subarray(0, bytes.length - 4 * (1 + bytes.readUInt32LE(bytes.length - 4))));
  const blocks: Block[] = [];
  while (!cursor.isAtEnd) {
    const [, keyBytes, valueBytes] = [cursor.varint(), cursor.varint(), cursor.varint()];
    cursor.bytes(keyBytes);
    blocks.push(readBlockHandle(new ByteCursor(cursor.bytes(valueBytes))));
  }
  return blocks;
}

function readBlockHandle(cursor: ByteCursor): Block {
  return { offset: cursor.varint(), size: cursor.varint() };
}

/** @param bytes begin with the block */
function hasValidChecksum(bytes: Buffer, { size }: Block): boolean {
  return (
    bytes.length >= size + TRAILER_BYTES &&
    computeChecksum(bytes.subarray(0, size + 1)) === bytes.readUInt32LE(size + 1)
  );
}
