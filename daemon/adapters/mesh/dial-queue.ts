import type { Runtime } from '#roles/ports/runtime.ts';

/**
 * Concurrent handshakes share the processor. If the nodes of a busy host dialled all their peers at once, every
 * handshake would miss its deadline, and so would every retry.
 */
export const MAX_HANDSHAKES = 2;
/** A hung peer holds its slot until the deadline, each time. The other slot stays free for healthy peers. */
const MAX_RETRIES = 1;
/** A dial whose TCP connection is not open by then costs nothing, and must not delay those of reachable peers. */
const CONNECT_GRACE_MS = 100;
/**
 * A first dial frees its slot after this time in the handshake: the kernel of a stalled peer still accepts connections.
 * A retry keeps its slot, so that a host that is too busy for the first dials gets no more.
 */
export const HANDSHAKE_GRACE_MS = 1_000;

/** Calls `onConnect` when the TCP connection is open and the handshake starts. Must not reject. */
type Dial = (onConnect: () => void) => Promise<void>;

/** Limits the concurrent handshakes of the dials that a node starts in the background. */
export class DialQueue {
  readonly #runtime: Pick<Runtime, 'after' | 'random'>;
  readonly #waiting = new Set<Dial>();
  readonly #active = new Set<Dial>();
  readonly #retries = new WeakSet<Dial>();

  constructor(runtime: Pick<Runtime, 'after' | 'random'>) {
    this.#runtime = runtime;
  }

  /**
   * @param isRetry whether the last dial of the same target failed
   * @returns a function that removes the dial, unless it has started
   */
  add(dial: Dial, isRetry = false): () => void {
    if (isRetry) this.#retries.add(dial);
    // Deferred, so that the first dials are picked from all that are added together.
    this.#runtime.after(0, () => this.#startNext());
    this.#waiting.add(dial);
    return () => this.#waiting.delete(dial);
  }

  /** Picks at random: nodes list their peers in the same order, and would all dial the same one first. */
  #startNext(): void {
    while (this.#active.size < MAX_HANDSHAKES) {
      const mayRetry = [...this.#active].filter((each) => this.#retries.has(each)).length < MAX_RETRIES;
      const eligible = [...this.#waiting].filter((each) => mayRetry || !this.#retries.has(each));
      const dial = eligible[Math.floor(this.#runtime.random() * eligible.length)];
      if (dial === undefined) return;
      this.#waiting.delete(dial);
      void this.#run(dial);
    }
  }

  async #run(dial: Dial): Promise<void> {
    const release = () => {
      this.#active.delete(dial);
      this.#startNext();
    };
    let cancelGrace = this.#runtime.after(CONNECT_GRACE_MS, release);
    let hasEnded = false;
    this.#active.add(dial);
    await dial(() => {
      cancelGrace();
      // libp2p may still report progress of a dial that was aborted.
      if (hasEnded) return;
      this.#active.add(dial);
      if (!this.#retries.has(dial)) cancelGrace = this.#runtime.after(HANDSHAKE_GRACE_MS, release);
    });
    hasEnded = true;
    cancelGrace();
    release();
  }
}
