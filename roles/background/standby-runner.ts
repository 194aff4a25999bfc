import { asMeshError } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { backoffMs } from '../policy/backoff.ts';

export interface StandbyOptions {
  readonly self: PeerId;
  /** Delay between the turns of two nodes, milliseconds: time for the previous node to do the work and record it. */
  readonly turnMs: number;
  /** Log message for work that fails. */
  readonly failure: string;
}

/** The part of a runtime that turns need. */
interface TurnRuntime {
  wall(): number;
  random(): number;
  after(ms: number, run: () => void): () => void;
  readonly log: { warn(facts: object, phrase: string): void };
}

export interface Turn {
  /** False if a node had its turn before this one and may have done the work. */
  readonly isFirst: boolean;
  /** Aborted when this node stops. */
  readonly signal: AbortSignal;
}

/** Work that any of several nodes could do, and one should. */
export interface SharedWork {
  /** Newer work with the same key replaces older work that has not started. */
  readonly key: string;
  /** Work of one group runs sequentially. Default: the key. */
  readonly group?: string;
  /** Nodes that can do it. Each of them computes the same order. */
  readonly order: readonly PeerId[];
  /** Logged if it fails. */
  readonly facts: object;
  /** Returns the milliseconds after which to run it again if it is too early, else undefined. */
  run(turn: Turn): Promise<number | undefined>;
}

interface Attempt {
  readonly isFirst: boolean;
  /** Number of failed attempts so far. */
  readonly failed: number;
}

/**
 * Lets nodes that could all do the same work take turns without coordination: the first does it immediately, each other
 * node one turn later than the one before. `run` must be idempotent. After a transient error the node retries with
 * backoff, and not before the service is available again.
 */
export class StandbyRunner {
  readonly #options: StandbyOptions;
  readonly #runtime: TurnRuntime;
  readonly #stopping = new AbortController();
  /** Cancels the timer of work that waits, by key. */
  readonly #waiting = new Map<string, () => void>();
  /** Work whose turn has come, but whose group is busy, by key. */
  readonly #queued = new Map<string, { work: SharedWork; attempt: Attempt }>();
  /** Keys of the work that is running. */
  readonly #active = new Set<string>();
  /** Completion of the last work of each group. */
  readonly #running = new Map<string, Promise<void>>();

  constructor(options: StandbyOptions, { runtime }: { readonly runtime: TurnRuntime }) {
    this.#options = options;
    this.#runtime = runtime;
  }

  /** Aborted when this node stops. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  get isStopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  /** Runs the work when it is this node's turn; never if the node is not in the order. */
  add(work: SharedWork): void {
    const position = work.order.indexOf(this.#options.self);
    if (position < 0) return;
    this.#schedule(position * this.#options.turnMs, work, { isFirst: position === 0, failed: 0 });
  }

  /** Whether work with this key is pending or running, and so may still be repeated. */
  has(key: string): boolean {
    return this.#waiting.has(key) || this.#queued.has(key) || this.#active.has(key);
  }

  /** Drops pending work, and resolves when running work has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const cancel of this.#waiting.values()) cancel();
    this.#waiting.clear();
    await Promise.all(this.#running.values());
  }

  #schedule(ms: number, work: SharedWork, attempt: Attempt): void {
    if (this.isStopped) return;
    this.#waiting.get(work.key)?.();
    const cancel = this.#runtime.after(ms, () => {
      this.#waiting.delete(work.key);
      this.#queue(work, attempt);
    });
    this.#waiting.set(work.key, cancel);
  }

  #queue(work: SharedWork, attempt: Attempt): void {
    const { key, group = key } = work;
    const queued = this.#queued.get(key);
    if (queued !== undefined) {
      Object.assign(queued, { work, attempt });
      return;
    }
    const next = { work, attempt };
    this.#queued.set(key, next);
    const previous = this.#running.get(group) ?? Promise.resolve();
    const running = previous
      .then(() => {
        this.#queued.delete(key);
        return this.#run(next.work, next.attempt);
      })
      .finally(() => {
        if (this.#running.get(group) === running) this.#running.delete(group);
      });
    this.#running.set(group, running);
  }

  async #run(work: SharedWork, attempt: Attempt): Promise<void> {
    const { signal } = this.#stopping;
    if (signal.aborted) return;
    this.#active.add(work.key);
    try {
      const waitMs = await work.run({ isFirst: attempt.isFirst, signal });
      if (waitMs !== undefined) this.#repeat(waitMs, work, attempt);
    } catch (error) {
      if (!signal.aborted) this.#retry(error, work, attempt);
    } finally {
      this.#active.delete(work.key);
    }
  }

  #retry(error: unknown, work: SharedWork, attempt: Attempt): void {
    const { log, random, wall } = this.#runtime;
    const { message, fix, retryable, retryAt = 0 } = asMeshError(error);
    const failed = attempt.failed + 1;
    const retryMs = retryable ? Math.max(backoffMs(failed, random()), retryAt - wall()) : undefined;
    log.warn(
      { ...work.facts, problem: message, fix, retryMs },
      `${this.#options.failure}; ${retryable ? 'will retry' : 'this attempt is not retried'}`,
    );
    if (retryMs !== undefined) this.#repeat(retryMs, work, { ...attempt, failed });
  }

  /** Skipped if newer work with the same key is already pending. */
  #repeat(ms: number, work: SharedWork, attempt: Attempt): void {
    if (!this.#waiting.has(work.key)) this.#schedule(ms, work, attempt);
  }
}
