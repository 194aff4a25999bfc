import { abortable } from '#lib/timeout.ts';

/** Passes each part to `add` as soon as it has arrived, and throws to end early. */
type Read<Part> = (add: (part: Part) => void, signal: AbortSignal) => Promise<void>;

interface Flight<Part> {
  readonly parts: readonly Part[];
  readonly done: Promise<void>;
  readonly controller: AbortController;
  callers: number;
}

interface Outcome<Part> {
  readonly parts: readonly Part[];
  /** Absent if the read is complete. */
  readonly failure?: { readonly error: unknown };
}

/**
 * Joins concurrent reads with the same key. Unlike with `SingleFlight`, a caller keeps the parts that have arrived when
 * its signal aborts or the read fails. The read is cancelled when its last caller has left.
 */
export class SharedReads<Part> {
  readonly #flights = new Map<string, Flight<Part>>();

  /** Throws only if no part has arrived. */
  async run(key: string, read: Read<Part>, signal: AbortSignal): Promise<Outcome<Part>> {
    signal.throwIfAborted();
    const flight = this.#flights.getOrInsertComputed(key, () => startFlight(read));
    flight.callers += 1;
    try {
      await abortable(flight.done, signal);
      return { parts: flight.parts };
    } catch (error) {
      if (flight.parts.length === 0) throw error;
      return { parts: [...flight.parts], failure: { error } };
    } finally {
      flight.callers -= 1;
      if (flight.callers === 0) {
        this.#flights.delete(key);
        flight.controller.abort();
      }
    }
  }
}

function startFlight<Part>(read: Read<Part>): Flight<Part> {
  const parts: Part[] = [];
  const controller = new AbortController();
  return { parts, done: read((part) => parts.push(part), controller.signal), controller, callers: 0 };
}
