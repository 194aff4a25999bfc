import { Worker } from 'node:worker_threads';
import { messageOf } from '../../../protocols/errors.ts';
import type { Delivery, DeliveryRequest } from '../../../roles/ports/ingest.ts';
import { type OptionsBySource, packReads, type Results, unpackResults } from './reader-messages.ts';

export interface ReaderThreadParts {
  readonly options: () => OptionsBySource;
  /** Called if the thread ends by itself. What it was reading is refused. */
  readonly died: (problem: string) => void;
}

interface Read {
  readonly request: DeliveryRequest;
  readonly resolve: (delivery: Delivery) => void;
}

/** Requests in one message. With more, the threads wait for each other; with fewer, messages cost more than they save. */
const BATCH = 16;
/** Shared memory for the bodies of one message. A message with more gets memory that is not used again. */
const SLAB_BYTES = 512 * 1024;
const KEPT_SLABS = 8;

/** One reader thread, seen from the main thread. Deliveries come back in the order of their requests. */
export class ReaderThread {
  readonly #worker: Worker;
  readonly #parts: ReaderThreadParts;
  readonly #slabs: SharedArrayBuffer[] = [];
  readonly #sent: { readonly reads: readonly Read[]; readonly slab: SharedArrayBuffer }[] = [];
  #gathered: Read[] = [];
  #isOver = false;

  /** @param entry a module that calls `answerReads` */
  constructor(entry: URL, parts: ReaderThreadParts) {
    this.#parts = parts;
    this.#worker = new Worker(entry);
    this.#worker.on('message', (results: Results) => this.#take(results));
    this.#worker.on('error', (error) => this.#fail(`the reader thread failed: ${messageOf(error)}`));
    this.#worker.on('exit', (code) => this.#fail(`the reader thread ended with ${code}`));
  }

  get isReading(): boolean {
    return this.#sent.length + this.#gathered.length > 0;
  }

  read(request: DeliveryRequest): Promise<Delivery> {
    return new Promise((resolve) => {
      const count = this.#gathered.push({ request, resolve });
      if (count === 1) setImmediate(() => this.#send());
      else if (count >= BATCH) this.#send();
    });
  }

  async stop(): Promise<void> {
    this.#end('the node is stopping');
    await this.#worker.terminate();
  }

  #send(): void {
    const reads = this.#gathered;
    if (reads.length === 0) return;
    this.#gathered = [];
    const requests = reads.map(({ request }) => request);
    const bytes = requests.reduce((sum, { body }) => sum + body.length, 0);
    const slab = (bytes <= SLAB_BYTES && this.#slabs.pop()) || new SharedArrayBuffer(Math.max(bytes, SLAB_BYTES));
    this.#sent.push({ reads, slab });
    this.#worker.postMessage(packReads(requests, this.#parts.options(), slab));
  }

  #take(results: Results): void {
    const sent = this.#sent.shift();
    if (sent === undefined) return;
    if (sent.slab.byteLength === SLAB_BYTES && this.#slabs.length < KEPT_SLABS) this.#slabs.push(sent.slab);
    for (const [i, delivery] of unpackResults(results).entries()) sent.reads[i]?.resolve(delivery);
  }

  #fail(problem: string): void {
    if (this.#isOver) return;
    this.#end(problem);
    this.#parts.died(problem);
  }

  #end(reason: string): void {
    this.#isOver = true;
    const open = [...this.#sent.splice(0).flatMap(({ reads }) => reads), ...this.#gathered.splice(0)];
    for (const { resolve } of open) resolve({ status: 'refused', code: 'overloaded', facts: { reason } });
  }
}
