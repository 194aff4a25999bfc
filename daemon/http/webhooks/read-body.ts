import type { IncomingMessage } from 'node:http';
import { MeshError } from '../../../protocols/errors.ts';
import type { Deadlines } from './deadlines.ts';

/** Memory that all bodies in progress share. Without this limit, a few hundred slow senders could hold 25 MiB each. */
export class BodyBudget {
  readonly #limit: number;
  #used = 0;

  constructor(limitBytes: number) {
    this.#limit = limitBytes;
  }

  get usedBytes(): number {
    return this.#used;
  }

  tryAcquire(bytes: number): boolean {
    if (this.#used + bytes > this.#limit) return false;
    this.#used += bytes;
    return true;
  }

  release(bytes: number): void {
    this.#used -= bytes;
  }
}

/** Limits for all bodies. */
export interface BodyRules {
  readonly maxBytes: number;
  /** Milliseconds from the call to the last byte. */
  readonly deadlines: Deadlines;
  readonly budget: BodyBudget;
}

/** One of the two is called once, or neither if the sender disconnects. */
export interface BodyCallbacks {
  /** The body keeps its share of the budget until the caller releases it. */
  readonly onBody: (body: Buffer) => void;
  /** The caller responds with the error and closes the connection; the rest of the body is not read. */
  readonly onError: (error: MeshError) => void;
}

/** Reads a body while enforcing its limits. Errors are `body-too-large`, `body-too-slow` and `overloaded`. */
export function readBody(request: IncomingMessage, rules: BodyRules, callbacks: BodyCallbacks): void {
  const { maxBytes, deadlines, budget } = rules;
  const chunks: Buffer[] = [];
  let bytes = 0;
  // Listeners stay attached: removing them costs more than checking whether the read is over.
  let isDone = false;
  const deadline = deadlines.set((ms) => fail(new MeshError('body-too-slow', { ms })));
  const settle = () => {
    isDone = true;
    deadlines.clear(deadline);
  };
  const drop = () => {
    settle();
    budget.release(bytes);
  };
  const fail = (error: MeshError) => {
    request.pause();
    drop();
    callbacks.onError(error);
  };
  request.on('data', (chunk: Buffer) => {
    if (isDone) return;
    if (bytes + chunk.length > maxBytes) return fail(new MeshError('body-too-large', { limit: maxBytes }));
    if (!budget.tryAcquire(chunk.length))
      return fail(new MeshError('overloaded', { reason: 'the memory limit for request bodies is reached' }));
    bytes += chunk.length;
    chunks.push(chunk);
  });
  request.on('end', () => {
    if (isDone) return;
    settle();
    // Nearly every webhook is one chunk, which needs no copy.
    const [first = EMPTY] = chunks;
    callbacks.onBody(chunks.length > 1 ? Buffer.concat(chunks, bytes) : first);
  });
  request.on('close', () => {
    if (!isDone) drop();
  });
}

const EMPTY = Buffer.alloc(0);
