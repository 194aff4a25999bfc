import type { IncomingMessage } from 'node:http';
import { asMeshError, MeshError } from '#protocols/errors.ts';
import type { BodyMemoryPool } from '../body-memory-pool.ts';
import type { Deadlines } from './deadlines.ts';

/** Beyond this size, a body is read only when `BodyRules.large` has memory for all of it. */
export const LARGE_BODY_BYTES = 128 * 1024;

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
  /** A body exists several times while it is parsed and stored, so large ones are queued. */
  readonly large: BodyMemoryPool;
}

/** One of the two is called once, or neither if the sender disconnects. */
export interface BodyCallbacks {
  /** The body keeps its memory until the caller calls `release`. */
  readonly onBody: (body: Buffer, release: () => void) => void;
  /** The caller responds with the error and closes the connection; the rest of the body is not read. */
  readonly onError: (error: MeshError) => void;
}

/** Reads a body while enforcing its limits. Errors are `body-too-large`, `body-too-slow` and `overloaded`. */
export function readBody(request: IncomingMessage, rules: BodyRules, callbacks: BodyCallbacks): void {
  const { maxBytes, deadlines, budget, large } = rules;
  const chunks: Buffer[] = [];
  let bytes = 0;
  let releaseLease: (() => void) | undefined;
  // Listeners stay attached: removing them costs more than checking whether the read is over.
  let isDone = false;
  const deadline = deadlines.set((ms) => fail(new MeshError('body-too-slow', { ms })));
  const settle = () => {
    isDone = true;
    deadlines.clear(deadline);
  };
  const release = () => {
    budget.release(bytes);
    releaseLease?.();
  };
  const drop = () => {
    settle();
    chunks.length = 0;
    release();
  };
  const fail = (error: MeshError) => {
    request.pause();
    drop();
    callbacks.onError(error);
  };
  const awaitMemory = () => {
    const released = new AbortController();
    const lease = large.acquire(Number(request.headers['content-length'] ?? maxBytes), released.signal);
    releaseLease = () => {
      released.abort();
      lease.then((end) => end()).catch(() => undefined);
    };
    request.pause();
    lease.then(
      () => isDone || request.resume(),
      (error: unknown) => isDone || fail(asMeshError(error)),
    );
  };
  request.on('data', (chunk: Buffer) => {
    if (isDone) return;
    if (bytes + chunk.length > maxBytes) return fail(new MeshError('body-too-large', { limit: maxBytes }));
    if (!budget.tryAcquire(chunk.length))
      return fail(new MeshError('overloaded', { reason: 'the memory limit for request bodies is reached' }));
    bytes += chunk.length;
    chunks.push(chunk);
    if (bytes > LARGE_BODY_BYTES && releaseLease === undefined) awaitMemory();
  });
  request.on('end', () => {
    if (isDone) return;
    settle();
    // Nearly every webhook is one chunk, which needs no copy.
    const [first = EMPTY] = chunks;
    callbacks.onBody(chunks.length > 1 ? Buffer.concat(chunks.splice(0), bytes) : first, release);
  });
  request.on('close', () => {
    if (!isDone) drop();
  });
}

const EMPTY = Buffer.alloc(0);
