import { MeshError } from '#protocols/errors.ts';
import type { LogId } from '#protocols/ids.ts';
import { logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { decodeRecord } from '#protocols/records/record.ts';
import type { Identity } from '../../ports/runtime.ts';
import type { Batch, Disk } from '../../ports/store/disk.ts';
import type { Backlog } from './backlog.ts';
import { emptyTip, extendTip, isSameHash, isSignedByOrigin, type Tip } from './chain.ts';
import { BATCH_LIMITS, checkShape, fitBatch, totalRecordBytes } from './check-batch.ts';
import type { ReceivedItem } from './group.ts';
import type { Heads } from './heads.ts';
import type { OwnLog } from './own-log.ts';

/**
 * Result of applying a batch. `applied`: written and synced. `known`: nothing new. `gap`: earlier records are missing.
 * `quarantined`: dropped, because its log is quarantined.
 */
export type ApplyResult = 'applied' | 'known' | 'gap' | 'quarantined';

/** `doubt`: the batch does not continue our log. Whether it is old, forged or a fork must be looked up. */
export type BatchAdmission =
  { readonly kind: 'next'; readonly item: ReceivedItem } | { readonly kind: 'gap' | 'quarantined' | 'doubt' };

export interface IntakeParts {
  readonly backlog: Pick<Backlog, 'defers'>;
  readonly heads: Heads;
  readonly own: OwnLog;
  readonly disk: Disk;
  readonly identity: Identity;
}

/** Admits records of other nodes (L3). Checks size, chain and signature, never the content. */
export class Intake {
  readonly #parts: IntakeParts;

  constructor(parts: IntakeParts) {
    this.#parts = parts;
  }

  /**
   * Checks a batch and, if it continues our log, advances the pending end: the caller must write the item next.
   * Synchronous, so that several batches of one log can be in flight. Verifies one signature per batch.
   * @throws MeshError `frame-malformed`, `record-too-large`, `head-forged`.
   */
  admit(batch: Batch, from: PeerId): BatchAdmission {
    checkShape(batch, from);
    const { heads, own } = this.#parts;
    const state = heads.get(batch.head);
    if (state?.quarantined) return { kind: 'quarantined' };
    const fit = fitBatch(batch, state?.pending ?? emptyTip(batch.head));
    if (fit.kind === 'gap') return { kind: 'gap' };
    if (fit.kind !== 'next' || own.holds(batch.head)) return { kind: 'doubt' };
    this.verify(batch.head, from);
    heads.open(batch.head).pending = { length: batch.head.length, hash: batch.head.hash };
    own.onRecovered(batch.head);
    const { records } = fit.batch;
    const deferred = this.#parts.backlog.defers(fit.batch);
    return {
      kind: 'next',
      // A deferred batch costs only its bytes, so that several batches of small records are synced together.
      item: {
        kind: 'received',
        batch: fit.batch,
        deferred,
        ...(!deferred && { decoded: records.map(decodeRecord) }),
        records: deferred ? 0 : records.length,
        bytes: totalRecordBytes(records),
      },
    };
  }

  /**
   * Resolves a doubtful batch: returns if it is already known, throws otherwise.
   * @throws MeshError `head-forged`, `chain-broken`, `head-forked` (the caller quarantines the log).
   */
  async examine(batch: Batch, from: PeerId): Promise<'known'> {
    const { heads, own, disk } = this.#parts;
    const tip = heads.get(batch.head)?.pending ?? emptyTip(batch.head);
    const isOld = batch.head.length <= tip.length;
    const facts = { peer: from, log: logKey(batch.head), length: batch.head.length };
    // Only this process writes its own log, so someone else with our key wrote a longer signed one.
    const forked = (own.holds(batch.head) && !isOld) || (await provesFork(disk, batch, tip));
    if (isOld && !forked) return 'known';
    this.verify(batch.head, from);
    throw forked ? new MeshError('head-forked', facts) : new MeshError('chain-broken', facts);
  }

  /** @throws MeshError `head-forged`. */
  verify(head: SignedHead, from: PeerId): void {
    if (isSignedByOrigin(this.#parts.identity, head)) return;
    throw new MeshError('head-forged', { peer: from, log: logKey(head), length: head.length });
  }
}

/** Returns the hash of our own chain at a length; undefined if that part is not on disk. */
async function readChainHash(disk: Disk, log: LogId, length: number): Promise<Uint8Array | undefined> {
  const head = (await disk.headAt(log, length)) ?? emptyTip(log);
  if (head.length === length) return head.hash;
  const batch = await disk.read(log, head.length, BATCH_LIMITS);
  if (batch === undefined || batch.head.length < length) return undefined;
  return extendTip(head, batch.records.slice(0, length - head.length)).hash;
}

/**
 * Returns whether the signed head of a batch contradicts our chain, which means that the origin, or someone with its
 * key, wrote the same position twice. Also returns `false` if this cannot be decided here.
 */
async function provesFork(disk: Disk, batch: Batch, tip: Tip): Promise<boolean> {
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
