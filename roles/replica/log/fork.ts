import type { LogId } from '../../../protocols/ids.ts';
import { LIMITS } from '../../../protocols/names.ts';
import type { Batch, Disk } from '../../ports/disk.ts';
import { emptyTip, extendTip, sameHash, type Tip } from './chain.ts';

/** One read is enough: between two neighbouring heads lies one group or one batch. */
const ONE_READ = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };

/** Returns the hash of our own chain at a length; undefined if that part is not on disk. */
async function hashAt(disk: Disk, log: LogId, length: number): Promise<Uint8Array | undefined> {
  const head = (await disk.headAt(log, length)) ?? emptyTip(log);
  if (head.length === length) return head.hash;
  const rest = await disk.read(log, head.length, ONE_READ);
  if (rest === undefined || rest.head.length < length) return undefined;
  return extendTip(head, rest.records.slice(0, length - head.length)).hash;
}

/**
 * Returns whether the signed head of a batch contradicts our chain, which means that the origin, or someone with its
 * key, wrote the same place twice. Also returns `false` if this cannot be decided here.
 */
export async function provesFork(disk: Disk, batch: Batch, tip: Tip): Promise<boolean> {
  const at = (length: number) => (length === tip.length ? tip.hash : hashAt(disk, batch.head, length));
  if (batch.head.length <= tip.length) {
    const ours = await at(batch.head.length);
    return ours !== undefined && !sameHash(ours, batch.head.hash);
  }
  // The batch reaches beyond our end. It proves a fork if its records lead from a shared place to a head that our chain
  // cannot reach.
  if (batch.from >= tip.length) return false;
  const shared = await at(batch.from);
  if (shared === undefined) return false;
  const theirs = extendTip({ length: batch.from, hash: shared }, batch.records);
  return sameHash(theirs.hash, batch.head.hash);
}
