import type { Delivery, DeliveryRequest } from '#roles/ports/ingest.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { OptionsBySource, PrepareDelivery } from './reader-messages.ts';
import { ReaderThread } from './reader-thread.ts';

export interface DeliveryReaderParts {
  readonly prepare: PrepareDelivery;
  /** A module that calls `serveReads` with the same function. */
  readonly entry: URL;
  /** Called for every request, because secrets can be rotated. */
  readonly options: () => OptionsBySource;
  readonly runtime: Pick<Runtime, 'monotonic' | 'after' | 'log'>;
}

/** Bytes that the main thread reads itself in each window: some 5 ms of work. */
const MAIN_THREAD_BYTES_PER_WINDOW = 512 * 1024;
const WINDOW_MS = 100;
/** Fixed cost of a request, expressed in bytes. */
const REQUEST_OVERHEAD_BYTES = 4 * 1024;
/** Interval of the idle check. The thread takes 8 MB, and is stopped if it was unused since the previous check. */
const IDLE_CHECK_MS = 60_000;

/**
 * Verifies and parses webhooks: in the main thread while they are few and small, otherwise in a worker thread that
 * exists only under load. Deliveries are returned in request order.
 */
export class DeliveryReader {
  readonly #parts: DeliveryReaderParts;
  #thread: ReaderThread | undefined;
  #wasThreadUsed = false;
  #cancelIdleCheck: () => void = () => {};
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
    const isOverBudget = this.#addToWindow(request.body.length + REQUEST_OVERHEAD_BYTES) > MAIN_THREAD_BYTES_PER_WINDOW;
    if (!isOverBudget && !this.#thread?.isReading) return Promise.resolve(prepare(request, options()[request.source]));
    this.#thread ??= this.#startThread();
    this.#wasThreadUsed = true;
    return this.#thread.read(request);
  };

  /** Ends the thread, if there is one. */
  async stop(): Promise<void> {
    await this.#dropThread()?.stop();
  }

  /** Adds bytes to the current window and returns its total. */
  #addToWindow(bytes: number): number {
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
      runtime.log.error(
        { problem },
        'the webhook reader thread crashed; the webhooks it was reading get 503, and a new thread starts when needed',
      );
      this.#dropThread();
    };
    this.#stopWhenIdle();
    return new ReaderThread(entry, { options, died });
  }

  #stopWhenIdle(): void {
    this.#wasThreadUsed = false;
    this.#cancelIdleCheck = this.#parts.runtime.after(IDLE_CHECK_MS, () => {
      if (this.#wasThreadUsed || this.#thread?.isReading) this.#stopWhenIdle();
      else void this.stop();
    });
  }

  #dropThread(): ReaderThread | undefined {
    const thread = this.#thread;
    this.#thread = undefined;
    this.#cancelIdleCheck();
    return thread;
  }
}
