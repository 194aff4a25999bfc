import { asMeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { type QueueRuntime, WorkQueue } from './work-queue.ts';

export interface StandbyOptions {
  readonly self: PeerId;
  /** Delay between the turns of two nodes, milliseconds: time for the previous node to do the work and record it. */
  readonly turnMs: number;
  /** Log message for work that fails. */
  readonly failure: string;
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

/**
 * Lets nodes that could all do the same work take turns without coordination: the first does it immediately, each other
 * node one turn later than the one before. Work that the forge refuses permanently has ended.
 */
export class StandbyRunner extends WorkQueue {
  readonly #options: StandbyOptions;
  readonly #runtime: QueueRuntime;

  constructor(options: StandbyOptions, { runtime }: { readonly runtime: QueueRuntime }) {
    super(options.failure, runtime);
    this.#options = options;
    this.#runtime = runtime;
  }

  /** Runs the work when it is this node's turn; never if the node is not in the order. */
  add({ key, group = key, order, facts, run }: SharedWork): void {
    const { self, turnMs, failure } = this.#options;
    const position = order.indexOf(self);
    const endIfPermanent = (error: unknown) => {
      const { message: problem, fix, retryable } = asMeshError(error);
      if (retryable || this.isStopped) throw error;
      this.#runtime.log.warn({ ...facts, problem, fix }, `${failure}; this attempt is not retried`);
      return undefined;
    };
    const work = () => run({ isFirst: position === 0, signal: this.signal }).catch(endIfPermanent);
    if (position >= 0) this.schedule(key, work, { delayMs: position * turnMs, group, facts });
  }
}
