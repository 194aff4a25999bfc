interface Flight<T> {
  readonly result: Promise<T>;
  readonly ending: AbortController;
  callers: number;
}

/** Runs work once for all who ask for the same key meanwhile. It is cancelled when the last of them gives up. */
export class SingleFlight<T> {
  readonly #flights = new Map<string, Flight<T>>();

  async run(key: string, work: (signal: AbortSignal) => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted();
    const flight = this.#flights.get(key) ?? begin(work);
    this.#flights.set(key, flight);
    flight.callers++;
    const left = Promise.withResolvers<never>();
    const leave = () => left.reject(signal.reason);
    signal.addEventListener('abort', leave, { once: true });
    try {
      return await Promise.race([flight.result, left.promise]);
    } finally {
      signal.removeEventListener('abort', leave);
      if (--flight.callers === 0) {
        this.#flights.delete(key);
        flight.ending.abort();
      }
    }
  }
}

function begin<T>(work: (signal: AbortSignal) => Promise<T>): Flight<T> {
  const ending = new AbortController();
  return { result: work(ending.signal), ending, callers: 0 };
}
