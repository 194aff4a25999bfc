import { open } from 'node:fs/promises';
import { CorruptionError, computeChecksum } from './coding.ts';
import { CHUNK_BYTES, readAt } from './read-at.ts';

/**
 * The format of LevelDB's journal and of its MANIFEST (doc/log_format.md there): blocks with fragments of records.
 *
 *     u32 checksum of type and data | u16 length | u8 type | data
 */
const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
const FRAGMENT_TYPES = { full: 1, first: 2, middle: 3, last: 4 } as const;
const SECTOR_BYTES = 512;

/**
 * Verifies a journal. A torn write at its end is not damage: it was never synced, so nothing of it was acknowledged.
 * @param onRecord called with each complete record
 * @throws CorruptionError
 */
export async function readJournal(path: string, onRecord?: (record: Buffer) => void): Promise<void> {
  await using file = await open(path);
  const { size } = await file.stat();
  const fragments: Buffer[] = [];
  const collect = (fragment: Buffer) => {
    const type = fragment[HEADER_BYTES - 1];
    fragments.push(fragment.subarray(HEADER_BYTES));
    if (type === FRAGMENT_TYPES.full || type === FRAGMENT_TYPES.last) onRecord?.(Buffer.concat(fragments.splice(0)));
  };
  for (let start = 0; start < size; start += CHUNK_BYTES) {
    const bad = findFirstBadFragment(
      await readAt(file, start, Math.min(CHUNK_BYTES, size - start)),
      onRecord && collect,
    );
    if (bad === undefined) continue;
    const offset = start + bad;
    if (isTornWrite(await readAt(file, offset, size - offset), offset)) return;
    throw new CorruptionError(`the record at byte ${offset} has a wrong checksum`);
  }
}

/** @param chunk begins with a block */
function findFirstBadFragment(chunk: Buffer, onFragment?: (fragment: Buffer) => void): number | undefined {
  for (let offset = 0; offset < chunk.length;) {
    const end = findValidEnd(chunk, offset);
    if (end === undefined) return offset;
    onFragment?.(chunk.subarray(offset, end));
    const remaining = BLOCK_BYTES - (end % BLOCK_BYTES);
    offset = remaining < HEADER_BYTES ? end + remaining : end;
  }
  return undefined;
}

/** Returns where the fragment ends according to its header. */
function readClaimedEnd(bytes: Buffer, offset: number): number {
  return offset + HEADER_BYTES + (offset + HEADER_BYTES > bytes.length ? 0 : bytes.readUInt16LE(offset + 4));
}

/** Returns where the fragment ends; undefined if it is truncated or corrupt. */
function findValidEnd(bytes: Buffer, offset: number, end = readClaimedEnd(bytes, offset)): number | undefined {
  const type = bytes[offset + HEADER_BYTES - 1] ?? 0;
  if (end > bytes.length || type < FRAGMENT_TYPES.full || type > FRAGMENT_TYPES.last) return undefined;
  return computeChecksum(bytes.subarray(offset + HEADER_BYTES - 1, end)) === bytes.readUInt32LE(offset)
    ? end
    : undefined;
}

/**
 * An interrupted write leaves a fragment that is truncated, or whose last sectors are zeros, and nothing after it.
 * @param rest the file from the bad fragment on, which is at `position`
 */
function isTornWrite(rest: Buffer, position: number): boolean {
  const written = rest.findLastIndex((byte) => byte !== 0) + 1;
  if (written === 0) return true;
  const sectorEnd = Math.ceil((position + written) / SECTOR_BYTES) * SECTOR_BYTES - position;
  const end = readClaimedEnd(rest, 0);
  if (end <= Math.min(sectorEnd, rest.length)) return false;
  // A damaged length also looks like truncation.
  if (written > BLOCK_BYTES || findValidEnd(rest, 0, rest.length) !== undefined) return false;
  for (let offset = 1; offset < written; offset++) if (findValidEnd(rest, offset) !== undefined) return false;
  return true;
}
