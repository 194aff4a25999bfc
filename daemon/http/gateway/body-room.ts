import { MeshError } from '../../../protocols/errors.ts';

export interface BodyRoomOptions {
  /** Bytes of all bodies in memory at the same time. */
  readonly bytes: number;
  /** Longest wait for room; after that the sender gets `overloaded`. */
  readonly waitMs: number;
}

/**
 * Limits the memory for bodies. Requests wait in line for room, so that small bodies cannot overtake a large one for
 * ever.
 */
export class BodyRoom {
  readonly #waitMs: number;
  #free: number;
  readonly #line: Waiting[] = [];

  constructor({ bytes, waitMs }: BodyRoomOptions) {
    this.#free = bytes;
    this.#waitMs = waitMs;
  }

  /**
   * Resolves once there is room.
   * @returns a function that gives back all or part of the room
   * @throws MeshError `overloaded`, or the reason of the aborted signal
   */
  take(bytes: number, signal: AbortSignal): Promise<(some?: number) => void> {
    return new Promise((resolve, reject) => {
      const leave = (reason: unknown) => {
        clearTimeout(timer);
        signal.removeEventListener('abort', gone);
        this.#line.splice(this.#line.indexOf(waiting), 1);
        reject(reason);
        this.#next();
      };
      const gone = () => leave(signal.reason);
      const late = () =>
        leave(new MeshError('overloaded', { reason: 'the requests in progress use all memory for bodies' }));
      const timer = setTimeout(late, this.#waitMs);
      const enter = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', gone);
        resolve(this.#lease(bytes));
      };
      const waiting = { bytes, enter };
      this.#line.push(waiting);
      if (signal.aborted) return gone();
      signal.addEventListener('abort', gone, { once: true });
      this.#next();
    });
  }

  #lease(bytes: number): (some?: number) => void {
    let held = bytes;
    return (some = held) => {
      held -= some;
      this.#free += some;
      this.#next();
    };
  }

  #next(): void {
    for (let [first] = this.#line; first !== undefined && first.bytes <= this.#free; [first] = this.#line) {
      this.#line.shift();
      this.#free -= first.bytes;
      first.enter();
    }
  }
}

interface Waiting {
  readonly bytes: number;
  readonly enter: () => void;
}
