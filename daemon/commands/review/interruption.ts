/** Time to collect the findings of an interrupted review, which takes a few reads of files. */
const GRACE_MS = 5_000;

/** Stops a review in two stages, so that Ctrl-C does not discard results that were paid for. */
export class Interruption {
  /** Aborts with the caller's signal: no more model calls, and no more writes. */
  readonly work: AbortSignal;
  /** Aborts with it only if no general has finished. Otherwise files can be read a little longer. */
  readonly reading: AbortSignal;
  readonly #ended = new AbortController();
  #hasResult = false;
  #onEnd: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(signal: AbortSignal) {
    this.reading = this.#ended.signal;
    this.work = AbortSignal.any([signal, this.reading]);
    const stop = () => this.#ended.abort(signal.reason);
    const onAbort = () => {
      if (this.#hasResult) this.#timer = setTimeout(stop, GRACE_MS);
      else stop();
    };
    if (signal.aborted) stop();
    signal.addEventListener('abort', onAbort, { signal: this.reading });
  }

  noteResult(): void {
    this.#hasResult = true;
  }

  onEnd(listener: () => void): void {
    this.#onEnd = listener;
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#ended.abort();
    this.#onEnd?.();
  }
}
