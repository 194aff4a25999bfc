import { open } from 'node:fs/promises';
import { Corruption, checksumOf } from './coding.ts';
import { CHUNK_BYTES, readAt } from './read-at.ts';

/**
 * The format of LevelDB's journal and of its MANIFEST (doc/log_format.md there): blocks with fragments of records.
 *
 *     u32 checksum of type and data | u16 length | u8 type | data
 */
const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
const TYPES = { full: 1, first: 2, middle: 3, last: 4 } as const;
const SECTOR_BYTES = 512;

/**
 * Verifies a journal. A torn write at its end is no damage: it was never synced, so nothing of it was acknowledged.
 * @param onRecord called with each complete record
 * @throws Corruption
 */
export async function readJournal(path: string, onRecord?: (record: Buffer) => void): Promise<void> {
  await using file = await open(path);
  const { size } = await file.stat();
  const fragments: Buffer[] = [];
  const collect = (fragment: Buffer) => {
    const type = fragment[HEADER_BYTES - 1];
    fragments.push(fragment.subarray(HEADER_BYTES));
    if (type === TYPES.full || type === TYPES.last) onRecord?.(Buffer.concat(fragments.splice(0)));
  };
  for (let start = 0; start < size; start += CHUNK_BYTES) {
    const bad = firstBad(await readAt(file, start, Math.min(CHUNK_BYTES, size - start)), onRecord && collect);
    if (bad === undefined) continue;
    const at = start + bad;
    if (isTorn(await readAt(file, at, size - at), at)) return;
    throw new Corruption(`the record at byte ${at} has a wrong checksum`);
  }
}

/** @param chunk begins with a block */
function firstBad(chunk: Buffer, onFragment?: (fragment: Buffer) => void): number | undefined {
  for (let at = 0; at < chunk.length; ) {
    const end = soundEnd(chunk, at);
    if (end === undefined) return at;
    onFragment?.(chunk.subarray(at, end));
    const left = BLOCK_BYTES - (end % BLOCK_BYTES);
    at = left < HEADER_BYTES ? end + left : end;
  }
  return undefined;
}

/** Returns where the fragment ends according to its header. */
function claimedEnd(bytes: Buffer, at: number): number {
  return at + HEADER_BYTES + (at + HEADER_BYTES > bytes.length ? 0 : bytes.readUInt16LE(at + 4));
}

/** Returns where the fragment ends; undefined if it is not whole. */
function soundEnd(bytes: Buffer, at: number, end = claimedEnd(bytes, at)): number | undefined {
  const type = bytes[at + HEADER_BYTES - 1] ?? 0;
  if (end > bytes.length || type < TYPES.full || type > TYPES.last) return undefined;
  return checksumOf(bytes.subarray(at + HEADER_BYTES - 1, end)) === bytes.readUInt32LE(at) ? end : undefined;
}

/**
 * An interrupted write leaves a fragment that is cut, or whose last sectors are zeros, and nothing after it.
 * @param rest the file from the bad fragment on, which is at `position`
 */
function isTorn(rest: Buffer, position: number): boolean {
  const written = rest.findLastIndex((byte) => byte !== 0) + 1;
  if (written === 0) return true;
  const sectorEnd = Math.ceil((position + written) / SECTOR_BYTES) * SECTOR_BYTES - position;
  const end = claimedEnd(rest, 0);
  if (end <= Math.min(sectorEnd, rest.length)) return false;
  // A damaged length also looks like a cut.
  if (written > BLOCK_BYTES || soundEnd(rest, 0, rest.length) !== undefined) return false;
  for (let at = 1; at < written; at++) if (soundEnd(rest, at) !== undefined) return false;
  return true;
}
