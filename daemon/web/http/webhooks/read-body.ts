import type { IncomingMessage } from 'node:http';
import { asMeshError, MeshError } from '#protocols/errors.ts';
import { reportDiscarded } from '../../../adapters/runtime/garbage.ts';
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
  /** Milliseconds from the call to the last byte. For a large body, they count from the end of its wait for memory. */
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
  /** Holds a large body. It takes memory only as it grows, and the reader thread needs no copy of it. */
  let shared: SharedArrayBuffer | undefined;
  let releaseLease: (() => void) | undefined;
  let releaseUnused: (() => void) | undefined;
  // Listeners stay attached: removing them costs more than checking whether the read is over.
  let isDone = false;
  const onTimeout = (ms: number) => fail(new MeshError('body-too-slow', { ms }));
  let deadline = deadlines.set(onTimeout);
  const settle = () => {
    isDone = true;
    deadlines.clear(deadline);
  };
  const release = () => {
    budget.release(bytes);
    releaseLease?.();
    if (shared !== undefined) reportDiscarded(bytes);
    shared = undefined;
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
    const reserved = Number(request.headers['content-length'] ?? maxBytes);
    const lease = large.acquire(reserved, released.signal);
    releaseLease = () => {
      released.abort();
      lease.then((end) => end()).catch(() => undefined);
    };
    request.pause();
    deadlines.clear(deadline);
    lease
      .then((end) => {
        if (isDone) return;
        shared = new SharedArrayBuffer(0, { maxByteLength: reserved });
        for (const chunk of chunks.splice(0)) append(shared, chunk);
        releaseUnused = () => end(reserved - bytes);
        deadline = deadlines.set(onTimeout);
        request.resume();
      })
      .catch((error: unknown) => isDone || fail(asMeshError(error)));
  };
  request.on('data', (chunk: Buffer) => {
    if (isDone) return;
    if (bytes + chunk.length > maxBytes) return fail(new MeshError('body-too-large', { limit: maxBytes }));
    if (!budget.tryAcquire(chunk.length))
      return fail(new MeshError('overloaded', { reason: 'the memory limit for request bodies is reached' }));
    bytes += chunk.length;
    if (shared !== undefined) return append(shared, chunk);
    chunks.push(chunk);
    if (bytes > LARGE_BODY_BYTES && releaseLease === undefined) awaitMemory();
  });
  request.on('end', () => {
    if (isDone) return;
    settle();
    releaseUnused?.();
    if (shared !== undefined) return callbacks.onBody(Buffer.from(shared, 0, bytes), release);
    // Nearly every webhook is one chunk, which needs no copy.
    const [first = EMPTY] = chunks;
    callbacks.onBody(chunks.length > 1 ? Buffer.concat(chunks.splice(0), bytes) : first, release);
  });
  request.on('close', () => {
    if (!isDone) drop();
  });
}

function append(buffer: SharedArrayBuffer, chunk: Buffer): void {
  const offset = buffer.byteLength;
  buffer.grow(offset + chunk.length);
  new Uint8Array(buffer).set(chunk, offset);
}

const EMPTY = Buffer.alloc(0);
