import type { LogId } from '../../../protocols/ids.ts';
import { LIMITS } from '../../../protocols/names.ts';
import type { Batch, Disk } from '../../ports/store/disk.ts';
import { emptyTip, extendTip, isSameHash, type Tip } from './chain.ts';

/** One read is enough: between two neighbouring heads lies one group or one batch. */
const READ_LIMITS = { records: LIMITS.groupRecords, bytes: LIMITS.groupBytes };

/** Returns the hash of our own chain at a length; undefined if that part is not on disk. */
async function readChainHash(disk: Disk, log: LogId, length: number): Promise<Uint8Array | undefined> {
  const head = (await disk.headAt(log, length)) ?? emptyTip(log);
  if (head.length === length) return head.hash;
  const batch = await disk.read(log, head.length, READ_LIMITS);
  if (batch === undefined || batch.head.length < length) return undefined;
  return extendTip(head, batch.records.slice(0, length - head.length)).hash;
}

/**
 * Returns whether the signed head of a batch contradicts our chain, which means that the origin, or someone with its
 * key, wrote the same position twice. Also returns `false` if this cannot be decided here.
 */
export async function provesFork(disk: Disk, batch: Batch, tip: Tip): Promise<boolean> {
  const ourHash = (length: number) => (length === tip.length ? tip.hash : readChainHash(disk, batch.head, length));
  if (batch.head.length <= tip.length) {
    const ours = await ourHash(batch.head.length);
    return ours !== undefined && !isSameHash(ours, batch.head.hash);
  }
  // The batch reaches beyond our end. It proves a fork if its records lead from a common position to a head that our
  // chain cannot reach.
  if (batch.from >= tip.length) return false;
  const shared = await ourHash(batch.from);
  if (shared === undefined) return false;
  const theirs = extendTip({ length: batch.from, hash: shared }, batch.records);
  return isSameHash(theirs.hash, batch.head.hash);
}
