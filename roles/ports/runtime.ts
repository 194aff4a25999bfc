import type { Epoch, PeerId } from '#protocols/ids.ts';
import type { CounterName, HistogramName, MetricLabels } from './metrics.ts';
import type { Tracer } from './tracer.ts';

/** Clock, randomness, ids and log of a node. In the simulator all of these are manual and seeded. */
export interface Runtime {
  /** Monotonic milliseconds: for waits and leases. */
  monotonic(): number;
  /** Wall-clock milliseconds: only for people, credentials and retention. */
  wall(): number;
  /** 0 ≤ x < 1. */
  random(): number;
  /** A new ULID. */
  ulid(): Epoch;
  /**
   * Calls `run` once after `ms`. The returned function cancels this.
   * @param kind `poll` repeats a check, and may fire early: polls are coalesced, so that an idle node seldom wakes
   */
  after(ms: number, run: () => void, kind?: 'poll'): () => void;
  /** Calls `run` once everything that has arrived by now is queued, without a timer. Absent: use a microtask. */
  readonly soon?: (run: () => void) => void;
  readonly log: Logger;
  /** Undefined if tracing is disabled. */
  readonly tracer?: Tracer;
}

/**
 * Fields of a warning or error about background work, which `status` shows if the work keeps failing. Other text
 * fields name the piece of work. Work that has a concern of its own omits `retryMs`.
 */
export interface WorkFailure {
  readonly problem: string;
  readonly fix?: string;
  /** Longest wait before the next attempt; infinite if that needs a restart. */
  readonly retryMs: number;
}

/** The message is a fixed phrase, and variable data goes into fields. */
export interface Logger {
  debug(facts: object, phrase: string): void;
  info(facts: object, phrase: string): void;
  warn(facts: object, phrase: string): void;
  error(facts: object, phrase: string): void;
  child(facts: object): Logger;
}

/**
 * The node's Ed25519 identity. Synchronous on purpose: a signature takes about 40 µs and is made once per commit group.
 */
export interface Identity {
  readonly peer: PeerId;
  sign(bytes: Uint8Array): Uint8Array;
  /** The peer id contains the public key, so any node's signature can be checked offline. */
  verify(peer: PeerId, bytes: Uint8Array, signature: Uint8Array): boolean;
}

/** Metrics. All names and labels are in roles/ports/metrics.ts; others do not compile. */
export interface Meter {
  count<N extends CounterName>(name: N, labels?: MetricLabels<N>, by?: number): void;
  observe<N extends HistogramName>(name: N, value: number, labels?: MetricLabels<N>): void;
}
