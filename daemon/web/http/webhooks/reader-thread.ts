import { Worker } from 'node:worker_threads';
import { errorMessage } from '#protocols/errors.ts';
import type { Delivery, DeliveryRequest } from '#roles/ports/ingest.ts';
import {
  isSlab,
  type OptionsBySource,
  packReads,
  type ReadResults,
  SLAB_BYTES,
  unpackResults,
  withOwnBody,
} from './reader-messages.ts';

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
const MAX_POOLED_SLABS = 8;
/** With V8's default, the garbage of large bodies could fill a Pod of 512 MiB. */
const YOUNG_HEAP_MIB = 12;

/** The main thread's handle to one reader thread. Deliveries are returned in request order. */
export class ReaderThread {
  readonly #worker: Worker;
  readonly #parts: ReaderThreadParts;
  readonly #slabs: SharedArrayBuffer[] = [];
  readonly #inFlight: { readonly reads: readonly PendingRead[]; readonly slab: SharedArrayBuffer }[] = [];
  #batch: PendingRead[] = [];
  #batchBytes = 0;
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
      const { buffer, byteOffset, length } = request.body;
      const isShared = buffer instanceof SharedArrayBuffer && byteOffset === 0;
      if (isShared || this.#batchBytes + length > SLAB_BYTES) this.#send();
      const count = this.#batch.push({ request, resolve });
      this.#batchBytes += length;
      if (isShared) this.#send(buffer);
      else if (count === 1) setImmediate(() => this.#send());
      else if (count >= MAX_BATCH_SIZE) this.#send();
    });
  }

  async stop(): Promise<void> {
    this.#end('the node is stopping');
    await this.#worker.terminate();
  }

  /** @param shared the buffer of the batch's only body, which the thread then reads without a copy */
  #send(shared?: SharedArrayBuffer): void {
    const reads = this.#batch;
    if (reads.length === 0) return;
    const slab = shared ?? this.#takeSlab(this.#batchBytes);
    this.#batch = [];
    this.#batchBytes = 0;
    const requests = reads.map(({ request }) => request);
    this.#inFlight.push({ reads, slab });
    this.#worker.postMessage(packReads(requests, this.#parts.options(), slab));
  }

  #takeSlab(bytes: number): SharedArrayBuffer {
    if (bytes > SLAB_BYTES) return new SharedArrayBuffer(bytes);
    return this.#slabs.pop() ?? new SharedArrayBuffer(SLAB_BYTES);
  }

  #handleResults(results: ReadResults): void {
    const sent = this.#inFlight.shift();
    if (sent === undefined) return;
    if (isSlab(sent.slab) && this.#slabs.length < MAX_POOLED_SLABS) this.#slabs.push(sent.slab);
    for (const [i, delivery] of unpackResults(results).entries()) {
      const read = sent.reads[i];
      read?.resolve(withOwnBody(delivery, read.request.body));
    }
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
