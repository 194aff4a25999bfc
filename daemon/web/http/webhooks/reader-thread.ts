import { Worker } from 'node:worker_threads';
import { sumBy } from '#lib/sum.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { Delivery, DeliveryRequest } from '#roles/ports/ingest.ts';
import { type OptionsBySource, packReads, type ReadResults, unpackResults } from './reader-messages.ts';

export interface ReaderThreadParts {
  readonly options: () => OptionsBySource;
  /** Called if the thread exits unexpectedly. Its pending requests are rejected. */
  readonly died: (problem: string) => void;
}

interface PendingRead {
  readonly request: DeliveryRequest;
  readonly resolve: (delivery: Delivery) => void;
}

/** Requests in one message. With more, the threads wait for each other; with fewer, messages cost more than they save. */
const MAX_BATCH_SIZE = 16;
/** Size of a pooled shared buffer for the bodies of one message. */
const SLAB_BYTES = 512 * 1024;
const MAX_POOLED_SLABS = 8;
/** With V8's default, the garbage of large bodies could fill a Pod of 512 MiB. */
const YOUNG_HEAP_MIB = 12;

/** The main thread's handle to one reader thread. Deliveries are returned in request order. */
export class ReaderThread {
  readonly #worker: Worker;
  readonly #parts: ReaderThreadParts;
  readonly #slabs: SharedArrayBuffer[] = [];
  readonly #inFlight: { readonly reads: readonly PendingRead[]; readonly slab: SharedArrayBuffer }[] = [];
  /** For larger batches. Reused, because a shared buffer is freed only after both threads have collected it. */
  #largeSlab: SharedArrayBuffer | undefined;
  #batch: PendingRead[] = [];
  #isEnded = false;

  /** @param entry a module that calls `serveReads` */
  constructor(entry: URL, parts: ReaderThreadParts) {
    this.#parts = parts;
    this.#worker = new Worker(entry, { resourceLimits: { maxYoungGenerationSizeMb: YOUNG_HEAP_MIB } });
    this.#worker.on('message', (results: ReadResults) => this.#handleResults(results));
    this.#worker.on('error', (error) => this.#fail(`the webhook reader thread failed: ${errorMessage(error)}`));
    this.#worker.on('exit', (code) => this.#fail(`the webhook reader thread exited with code ${code}`));
  }

  get isReading(): boolean {
    return this.#inFlight.length + this.#batch.length > 0;
  }

  read(request: DeliveryRequest): Promise<Delivery> {
    return new Promise((resolve) => {
      const count = this.#batch.push({ request, resolve });
      if (count === 1) setImmediate(() => this.#send());
      else if (count >= MAX_BATCH_SIZE) this.#send();
    });
  }

  async stop(): Promise<void> {
    this.#end('the node is stopping');
    await this.#worker.terminate();
  }

  #send(): void {
    const reads = this.#batch;
    // Waits for the large slab, because a second one would be garbage that takes long to free.
    if (reads.length === 0 || this.#inFlight.some(({ slab }) => slab.byteLength > SLAB_BYTES)) return;
    this.#batch = [];
    const requests = reads.map(({ request }) => request);
    const bytes = sumBy(requests, ({ body }) => body.length);
    const slab = this.#takeSlab(bytes);
    this.#inFlight.push({ reads, slab });
    this.#worker.postMessage(packReads(requests, this.#parts.options(), slab));
  }

  #takeSlab(bytes: number): SharedArrayBuffer {
    if (bytes <= SLAB_BYTES) return this.#slabs.pop() ?? new SharedArrayBuffer(SLAB_BYTES);
    const slab = this.#largeSlab;
    this.#largeSlab = undefined;
    // Rounded up, so that slightly larger batches fit too.
    return slab && slab.byteLength >= bytes ? slab : new SharedArrayBuffer(2 ** Math.ceil(Math.log2(bytes)));
  }

  #handleResults(results: ReadResults): void {
    const sent = this.#inFlight.shift();
    if (sent === undefined) return;
    if (sent.slab.byteLength > SLAB_BYTES) this.#largeSlab = sent.slab;
    else if (this.#slabs.length < MAX_POOLED_SLABS) this.#slabs.push(sent.slab);
    for (const [i, delivery] of unpackResults(results).entries()) sent.reads[i]?.resolve(delivery);
    this.#send();
  }

  #fail(problem: string): void {
    if (this.#isEnded) return;
    this.#end(problem);
    this.#parts.died(problem);
  }

  #end(reason: string): void {
    this.#isEnded = true;
    const pending = [...this.#inFlight.splice(0).flatMap(({ reads }) => reads), ...this.#batch.splice(0)];
    for (const { resolve } of pending) resolve({ status: 'refused', code: 'overloaded', facts: { reason } });
  }
}
