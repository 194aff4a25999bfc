import type { Delivery, DeliveryRequest } from '../../../roles/ports/ingest.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { OptionsBySource, Prepare } from './reader-messages.ts';
import { ReaderThread } from './reader-thread.ts';

export interface DeliveryReaderParts {
  readonly prepare: Prepare;
  /** A module that calls `answerReads` with the same function. */
  readonly entry: URL;
  /** Asked for every request, because secrets change. */
  readonly options: () => OptionsBySource;
  readonly runtime: Pick<Runtime, 'monotonic' | 'after' | 'log'>;
}

/** Bytes that the main thread reads itself in each window: some 5 ms of work. */
const OWN_BYTES = 512 * 1024;
const WINDOW_MS = 100;
/** A request takes as long as this many more bytes. */
const REQUEST_BYTES = 4 * 1024;
/** The thread takes 8 MB, and ends at the first of these checks that finds it unused since the last one. */
const IDLE_MS = 60_000;

/**
 * Verifies and reads webhooks: in the main thread while they are few and small, otherwise in a thread that exists only
 * for so long. Deliveries come back in the order of their requests.
 */
export class DeliveryReader {
  readonly #parts: DeliveryReaderParts;
  #thread: ReaderThread | undefined;
  #wasThreadUsed = false;
  #cancelLook: () => void = () => {};
  #windowEnd = 0;
  #bytes = 0;

  constructor(parts: DeliveryReaderParts) {
    this.#parts = parts;
  }

  get hasThread(): boolean {
    return this.#thread !== undefined;
  }

  /** Never rejects. */
  readonly read = (request: DeliveryRequest): Promise<Delivery> => {
    const { prepare, options } = this.#parts;
    const isMuch = this.#count(request.body.length + REQUEST_BYTES) > OWN_BYTES;
    if (!isMuch && !this.#thread?.isReading) return Promise.resolve(prepare(request, options()[request.source]));
    this.#thread ??= this.#startThread();
    this.#wasThreadUsed = true;
    return this.#thread.read(request);
  };

  /** Ends the thread, if there is one. */
  async stop(): Promise<void> {
    await this.#dropThread()?.stop();
  }

  /** Returns the bytes of the current window, with these. */
  #count(bytes: number): number {
    const now = this.#parts.runtime.monotonic();
    if (now >= this.#windowEnd) {
      this.#windowEnd = now + WINDOW_MS;
      this.#bytes = 0;
    }
    this.#bytes += bytes;
    return this.#bytes;
  }

  #startThread(): ReaderThread {
    const { entry, options, runtime } = this.#parts;
    const died = (problem: string) => {
      runtime.log.error({ problem }, 'the reader thread died');
      this.#dropThread();
    };
    this.#stopWhenIdle();
    return new ReaderThread(entry, { options, died });
  }

  #stopWhenIdle(): void {
    this.#wasThreadUsed = false;
    this.#cancelLook = this.#parts.runtime.after(IDLE_MS, () => {
      if (this.#wasThreadUsed || this.#thread?.isReading) this.#stopWhenIdle();
      else void this.stop();
    });
  }

  #dropThread(): ReaderThread | undefined {
    const thread = this.#thread;
    this.#thread = undefined;
    this.#cancelLook();
    return thread;
  }
}
