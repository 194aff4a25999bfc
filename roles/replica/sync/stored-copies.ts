import { logKey, type PeerId, type Position } from '#protocols/ids.ts';
import type { StoredLengths } from '#protocols/wire/log-sync.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Copies, CopyRequirement, OwnLogEnd } from '../../ports/store/copies.ts';
import type { Replica } from '../replica.ts';

export interface StoredCopiesParts {
  readonly replica: Pick<Replica, 'lengthOf' | 'epoch' | 'resolvePosition'>;
  readonly runtime: Pick<Runtime, 'after'>;
  /** True for nodes of this node's own org. Only they count. */
  isOfOrg(peer: PeerId): boolean;
  connected(): readonly PeerId[];
}

interface Waiter {
  readonly end: OwnLogEnd;
  readonly peers: number;
  readonly done: (stored: boolean) => void;
}

/** Tracks how much of our own logs other nodes have synced, and notifies callers that wait for it (I1, W8). */
export class StoredCopies implements Copies {
  readonly #self: PeerId;
  readonly #parts: StoredCopiesParts;
  /** Own log → peer → number of records that the peer has. */
  readonly #lengths = new Map<string, Map<PeerId, number>>();
  /** By own log, in order of arrival. */
  readonly #waiting = new Map<string, Set<Waiter>>();

  constructor(self: PeerId, parts: StoredCopiesParts) {
    this.#self = self;
    this.#parts = parts;
  }

  async stored(position: Position, requirement: CopyRequirement): Promise<boolean> {
    const { origin, epoch, seq } = this.#parts.replica.resolvePosition(position);
    if (origin !== this.#self) return requirement.peers <= 1;
    return this.whenStored({ origin, epoch, length: seq + 1 }, requirement);
  }

  has(position: Position): boolean {
    const { origin, epoch, seq } = this.#parts.replica.resolvePosition(position);
    return origin !== this.#self || this.#isStored({ origin, epoch, length: seq + 1 }, 1);
  }

  hasPeer(): boolean {
    return this.#parts.connected().some((peer) => this.#parts.isOfOrg(peer));
  }

  newest(): Position {
    const { replica } = this.#parts;
    const log = { origin: this.#self, epoch: replica.epoch };
    return { ...log, seq: replica.lengthOf(log) - 1 };
  }

  /** Like `stored`, for everything before the end of a log. */
  whenStored(end: OwnLogEnd, { peers, withinMs }: CopyRequirement): Promise<boolean> {
    if (this.#isStored(end, peers)) return Promise.resolve(true);
    return new Promise((resolve) => {
      const cancel = this.#parts.runtime.after(withinMs, () => waiter.done(false));
      const waiter: Waiter = {
        end,
        peers,
        done: (stored) => {
          cancel();
          this.#forget(waiter);
          resolve(stored);
        },
      };
      const key = logKey(end);
      this.#waiting.getOrInsertComputed(key, () => new Set()).add(waiter);
    });
  }

  /**
   * Stores what a peer reports. Ignores claims beyond our own end, because we never sent such records.
   * @param isAll true if the peer listed every log it has: it then lacks any log of this boot that it did not list
   */
  recordReport(peer: PeerId, stored: StoredLengths, isAll: boolean): void {
    if (isAll) this.#lengths.get(logKey({ origin: this.#self, epoch: this.#parts.replica.epoch }))?.delete(peer);
    for (const [origin, epoch, length] of stored) {
      const log = { origin, epoch };
      if (origin !== this.#self || length > this.#parts.replica.lengthOf(log)) continue;
      const key = logKey(log);
      this.#lengths.getOrInsertComputed(key, () => new Map()).set(peer, length);
      this.#settle(key);
    }
  }

  /** Whether the peer has reported that it has synced everything before this end. */
  isStoredBy(peer: PeerId, end: OwnLogEnd): boolean {
    return (this.#lengths.get(logKey(end))?.get(peer) ?? 0) >= end.length;
  }

  /** Call when the members of the org have changed. */
  recheck(): void {
    for (const key of [...this.#waiting.keys()]) this.#settle(key);
  }

  /** Resolves all waiting callers with `false`. */
  stop(): void {
    for (const waiters of [...this.#waiting.values()]) for (const waiter of [...waiters]) waiter.done(false);
  }

  #isStored(end: OwnLogEnd, peers: number): boolean {
    return (this.#sortedLengths(logKey(end))[peers - 1] ?? 0) >= end.length;
  }

  /** Returns the lengths that the other nodes of the org have, the longest first. */
  #sortedLengths(key: string): readonly number[] {
    const lengths = [...(this.#lengths.get(key) ?? [])].filter(([peer]) => this.#parts.isOfOrg(peer));
    return lengths.map(([, length]) => length).sort((a, b) => b - a);
  }

  #settle(key: string): void {
    const waiters = this.#waiting.get(key);
    if (waiters === undefined) return;
    const reached = this.#sortedLengths(key);
    for (const { end, peers, done } of [...waiters]) if ((reached[peers - 1] ?? 0) >= end.length) done(true);
  }

  #forget(waiter: Waiter): void {
    const key = logKey(waiter.end);
    const waiters = this.#waiting.get(key);
    waiters?.delete(waiter);
    if (waiters?.size === 0) this.#waiting.delete(key);
  }
}
