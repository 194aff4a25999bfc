/**
 * Counts the frames that a link has not accepted yet. A handler must stop reading requests while the peer does not read
 * its responses, or they pile up in memory.
 */
export class SendBacklog {
  readonly #limit: number;
  #count = 0;
  #drained: PromiseWithResolvers<void> | undefined;

  /** @param limit number of pending frames at which backpressure starts */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Counts a frame until the link has accepted it, or is closed. */
  add(sending: Promise<unknown>): void {
    const sent = () => this.#onSent();
    this.#count += 1;
    sending.then(sent, sent);
  }

  /** Returns undefined if the peer may continue, otherwise a promise for `LinkHandler.frame` that pauses the stream. */
  backpressure(): Promise<void> | undefined {
    if (this.#count < this.#limit) return undefined;
    this.#drained ??= Promise.withResolvers();
    return this.#drained.promise;
  }

  #onSent(): void {
    this.#count -= 1;
    if (this.#count >= this.#limit) return;
    this.#drained?.resolve();
    this.#drained = undefined;
  }
}
