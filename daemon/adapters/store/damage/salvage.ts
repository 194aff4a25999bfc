import { copyFile, link, mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Level } from 'level';
import { logKey } from '#protocols/ids.ts';
import { chainHash, genesisHash, type SignedHead } from '#protocols/records/log-chain.ts';
import { isJournal, isTableFile } from '../files/names.ts';
import { findBadBlocks, invalidateBlocks } from '../files/table-file.ts';
import { asDamage } from '../files/verify.ts';
import { readFloor } from '../floor-row.ts';
import { SCHEMA, SCHEMA_KEY } from '../migrations.ts';
import { readSegment, readSegmentHead, readSegmentRecords } from '../segment.ts';
import { type Database, SUBLEVELS } from '../tables.ts';

export interface SalvageOptions {
  /** The damaged store, which is only read. */
  readonly from: string;
  /** A new directory, which the caller deletes. */
  readonly scratch: string;
  /** The new store. */
  readonly to: string;
  /** Whether the head is signed by its origin. */
  readonly verify: (head: SignedHead) => boolean;
  readonly signal: AbortSignal;
}

const BATCH_BYTES = 4 * 1024 * 1024;

/**
 * Builds a new store from the rows with a valid checksum, and from each log up to its first gap. Its tables are rebuilt
 * when it is first used. Returns the number of readable records that were skipped because they follow a gap.
 */
export async function salvageStore({ from, scratch, to, verify, signal }: SalvageOptions): Promise<number> {
  await copyReadable(from, scratch, signal);
  await repairDatabase(scratch);
  await mkdir(to, { mode: 0o700 });
  // A repaired database may return a stale value for a lookup. Its iterators do not.
  await using source: Database = new Level<string, Buffer>(scratch, { valueEncoding: 'buffer' });
  await using target: Database = new Level<string, Buffer>(to, { valueEncoding: 'buffer' });
  await Promise.all([source.open(), target.open()]);
  const logs = new ChainVerifier(verify);
  // A default, in case the schema row is lost.
  let batch = target.batch().put(`!${SUBLEVELS.meta}!${SCHEMA_KEY}`, Buffer.from(String(SCHEMA)));
  let bytes = 0;
  for await (const [key, value] of source.iterator()) {
    signal.throwIfAborted();
    if (!shouldKeep(key, value, logs)) continue;
    batch.put(key, value);
    bytes += key.length + value.length;
    if (bytes < BATCH_BYTES) continue;
    await batch.write({ sync: true });
    [batch, bytes] = [target.batch(), 0];
  }
  await batch.write({ sync: true });
  return logs.skippedRecords;
}

async function copyReadable(from: string, to: string, signal: AbortSignal): Promise<void> {
  await mkdir(to, { mode: 0o700 });
  for (const name of await readdir(from)) {
    signal.throwIfAborted();
    const [source, copy] = [join(from, name), join(to, name)];
    try {
      if (isJournal(name)) await copyFile(source, copy);
      if (isTableFile(name)) await copyTable(source, copy);
    } catch (error) {
      // The file is unreadable and is skipped. Errors other than damage are rethrown.
      asDamage(name, error);
    }
  }
}

async function copyTable(source: string, copy: string): Promise<void> {
  const bad = await findBadBlocks(source);
  // LevelDB never changes a table file, so an intact one is hard-linked.
  if (bad.length === 0) return link(source, copy).catch(() => copyFile(source, copy));
  await copyFile(source, copy);
  await invalidateBlocks(copy, bad);
}

/** Writes a MANIFEST for the existing files. `level` exports classic-level's class, but not its types. */
function repairDatabase(dir: string): Promise<void> {
  return (Level as typeof Level & { repair(location: string): Promise<void> }).repair(dir);
}

/** @param key with the prefix of its sublevel: `!name!` */
function shouldKeep(key: string, value: Buffer, logs: ChainVerifier): boolean {
  const end = key.indexOf('!', 1);
  const [sublevel, sublevelKey] = [key.slice(1, end), key.slice(end + 1)];
  if (sublevel === SUBLEVELS.floors) return logs.acceptFloor(sublevelKey, value);
  if (sublevel === SUBLEVELS.segments) return logs.acceptSegment(sublevelKey, value);
  if (DROPPED_SUBLEVELS.includes(sublevel)) return false;
  return sublevel === SUBLEVELS.blobs || tryRead(() => JSON.parse(value.toString())) !== undefined;
}

/** Without the first two, every table is rebuilt (L9). */
const DROPPED_SUBLEVELS: readonly string[] = ['versions', 'positions', SUBLEVELS.modelCache];

/** Follows the chain of each log. Floors sort before segments. */
class ChainVerifier {
  skippedRecords = 0;
  readonly #verify: (head: SignedHead) => boolean;
  readonly #tips = new Map<string, SignedHead>();

  constructor(verify: (head: SignedHead) => boolean) {
    this.#verify = verify;
  }

  acceptFloor(key: string, value: Buffer): boolean {
    const floor = tryRead(() => readFloor([key, value]));
    return floor !== undefined && this.#advanceTip(floor);
  }

  acceptSegment(key: string, value: Buffer): boolean {
    const parsed = tryRead(() => {
      const segment = readSegment(key, value);
      return { from: segment.from, head: readSegmentHead(key, segment), records: readSegmentRecords(segment) };
    });
    if (parsed === undefined) return false;
    const { from, head, records } = parsed;
    const { length, hash } = this.#tips.get(logKey(head)) ?? { length: 0, hash: genesisHash(head) };
    if (from === length && Buffer.compare(chainHash(hash, records), head.hash) === 0 && this.#advanceTip(head))
      return true;
    if (from >= length) this.skippedRecords += records.length;
    return false;
  }

  #advanceTip(head: SignedHead): boolean {
    if (!this.#verify(head)) return false;
    this.#tips.set(logKey(head), head);
    return true;
  }
}

/** Returns undefined for a corrupt row that a compaction rewrote. */
function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
