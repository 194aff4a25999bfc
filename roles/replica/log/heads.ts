import { createHash } from 'node:crypto';
import { compareText, type Epoch, type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { LOG_PARTITIONS, QUARANTINED_LENGTH } from '#protocols/wire/log-sync.ts';
import { emptyTip, type Tip } from './chain.ts';

/** What this node knows of one log. */
export interface LogState {
  readonly log: LogId;
  /** Synced part of the log: all that may be announced to other nodes. */
  committed: Tip;
  /** End of the records that are verified and on their way to disk. The next batch must start there. */
  pending: Tip;
  /** The head after which the log begins; undefined while it begins at its first record (L5). */
  floor: SignedHead | undefined;
  /** True if the origin signed two heads that disagree. The log then grows no more (L2). */
  quarantined: boolean;
}

/** Length of a log, and the first digits of its chain hash there. */
export type LogEnd = readonly [PeerId, Epoch, number, string];

/** The newest epoch of each origin, the older epochs, and a digest of the older ones. */
export interface HeadsDigest {
  readonly open: readonly LogEnd[];
  readonly closed: readonly LogEnd[];
  readonly hash: string;
}

const HASH_DIGITS = 16;
/** Length of the digest of one partition: 48 bits. */
const PARTITION_DIGITS = 12;

/** The state of a node: the map (origin, epoch) → length (L4). Lengths only grow. */
export class Heads {
  readonly #states = new Map<string, LogState>();
  /** Lengths of logs that have ended and have no records left. They are not listed, and only this is kept. */
  readonly #past = new Map<string, number>();

  load(head: SignedHead): void {
    const state = this.open(head);
    state.committed = { length: head.length, hash: head.hash };
    state.pending = state.committed;
  }

  get(log: LogId): LogState | undefined {
    return this.#states.get(logKey(log));
  }

  /** Returns the state of a log, and creates it for a new log. */
  open(log: LogId): LogState {
    const key = logKey(log);
    const known = this.#states.get(key);
    if (known) return known;
    const id = { origin: log.origin, epoch: log.epoch };
    const empty = emptyTip(id);
    const state = { log: id, committed: empty, pending: empty, floor: undefined, quarantined: false };
    this.#states.set(key, state);
    this.#past.delete(key);
    return state;
  }

  /** Forgets everything about a log but its length. */
  retire(log: LogId): void {
    const key = logKey(log);
    const length = this.#states.get(key)?.committed.length ?? 0;
    if (length > 0) this.#past.set(key, length);
    this.#states.delete(key);
  }

  /** Returns the length of a retired log, otherwise 0. */
  pastLengthOf(log: LogId): number {
    return this.#past.size === 0 ? 0 : (this.#past.get(logKey(log)) ?? 0);
  }

  /** Number of records of a log that are synced. */
  lengthOf(log: LogId): number {
    return this.get(log)?.committed.length ?? this.pastLengthOf(log);
  }

  /** Number of records of a log once everything that was verified is synced. */
  expectedLengthOf(log: LogId): number {
    return this.get(log)?.pending.length ?? this.pastLengthOf(log);
  }

  commit(head: SignedHead): void {
    const state = this.open(head);
    if (head.length > state.committed.length) state.committed = { length: head.length, hash: head.hash };
  }

  all(): readonly LogState[] {
    return [...this.#states.values()];
  }

  /** Sorted by position, so that two nodes with the same logs return the same. */
  have(): readonly LogEnd[] {
    return this.all()
      .filter(({ committed, quarantined }) => committed.length > 0 || quarantined)
      .map(toLogEnd)
      .sort((a, b) => compareText(a[0], b[0]) || compareText(a[1], b[1]));
  }

  /**
   * Short form of `have`. One digest covers the closed epochs, of which a node has one for each of its earlier starts
   * (L4).
   */
  digest(): HeadsDigest {
    const ends = this.have();
    const open = ends.filter(([origin], i) => ends[i + 1]?.[0] !== origin);
    const closed = ends.filter(([origin], i) => ends[i + 1]?.[0] === origin);
    return { open, closed, hash: digestEnds(closed, HASH_DIGITS) };
  }
}

/** Returns the partition of an origin's open logs. Uses FNV-1a, because each exchange hashes all origins. */
export function computePartition(origin: PeerId): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < origin.length; i++) hash = Math.imul(hash ^ origin.charCodeAt(i), 0x01000193);
  return ((hash ^ (hash >>> 15)) >>> 0) % LOG_PARTITIONS;
}

/** Returns one digest for each partition of the open logs. */
export function digestPartitions(open: readonly LogEnd[]): readonly string[] {
  const parts = Array.from({ length: LOG_PARTITIONS }, (): LogEnd[] => []);
  for (const end of open) parts[computePartition(end[0])]?.push(end);
  return parts.map((ends) => (ends.length === 0 ? '' : digestEnds(ends, PARTITION_DIGITS)));
}

function digestEnds(ends: readonly LogEnd[], digits: number): string {
  return createHash('sha256').update(JSON.stringify(ends)).digest('hex').slice(0, digits);
}

function toLogEnd({ log: { origin, epoch }, committed, quarantined }: LogState): LogEnd {
  if (quarantined) return [origin, epoch, QUARANTINED_LENGTH, ''];
  return [origin, epoch, committed.length, Buffer.from(committed.hash).toString('hex').slice(0, HASH_DIGITS)];
}
