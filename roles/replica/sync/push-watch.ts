import { createThrottler, type Throttler } from '#lib/throttle.ts';
import { type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { OwnLogEnd } from '../../ports/store/copies.ts';

/** Time for a push, the receiver's fsync and its acknowledgement. */
export const ACK_TIMEOUT_MS = 150;
/**
 * Minimum time between announcements that only nodes without a link to this one may need. They cannot acknowledge, but
 * a lost push is rare, and the next one reveals it too.
 */
export const RELAYED_INTERVAL_MS = 2_000;

export interface PushWatchParts {
  readonly runtime: Pick<Runtime, 'after' | 'monotonic'>;
  lengthOf(log: LogId): number;
  /** Returns the nodes that need this node's records now. */
  listRecipients(): readonly PeerId[];
  /** Returns the peers to which this node pushes. */
  listReaders(): readonly PeerId[];
  hasAcknowledged(peer: PeerId, end: OwnLogEnd): boolean;
  announce(logs: readonly LogId[]): void;
}

/** Has commits of this node announced by gossip, unless every node has acknowledged their push (L6). */
export class PushWatch {
  readonly #parts: PushWatchParts;
  readonly #relayedPace: Throttler;
  /** Logs that have grown since the current wait started. */
  readonly #grown = new Map<string, LogId>();
  /** Logs that wait for `#relayedPace`. */
  readonly #relayed = new Map<string, LogId>();
  #cancelWait: (() => void) | undefined;
  #stopped = false;

  constructor(parts: PushWatchParts) {
    this.#parts = parts;
    this.#relayedPace = createThrottler(
      parts.runtime,
      () => RELAYED_INTERVAL_MS,
      () => parts.announce(drain(this.#relayed)),
    );
  }

  /** Call when logs of this node have grown. */
  onGrowth(logs: readonly LogId[]): void {
    for (const log of logs) this.#grown.set(logKey(log), log);
    this.#waitForAcks();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelWait?.();
    this.#relayedPace.stop();
  }

  #waitForAcks(): void {
    if (this.#stopped || this.#cancelWait !== undefined || this.#grown.size === 0) return;
    const ends = drain(this.#grown).map((log) => ({ ...log, length: this.#parts.lengthOf(log) }));
    this.#cancelWait = this.#parts.runtime.after(ACK_TIMEOUT_MS, () => {
      this.#cancelWait = undefined;
      this.#check(ends);
      this.#waitForAcks();
    });
  }

  #check(ends: readonly OwnLogEnd[]): void {
    const { listReaders, listRecipients, hasAcknowledged, announce } = this.#parts;
    const hasAll = (peer: PeerId) => ends.every((end) => hasAcknowledged(peer, end));
    if (listRecipients().every(hasAll)) return;
    const readers = listReaders();
    // Without a reader, no node relays the records.
    const isPushed = readers.length > 0 && readers.every(hasAll);
    if (isPushed) {
      for (const end of ends) this.#relayed.set(logKey(end), end);
      this.#relayedPace.request();
    } else {
      announce(ends);
    }
  }
}

function drain(logs: Map<string, LogId>): readonly LogId[] {
  const all = [...logs.values()];
  logs.clear();
  return all;
}
