import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

/** Bytes of discarded buffers after which a thread collects its garbage. */
const MIN_DISCARDED_BYTES = 16 * 1024 * 1024;
/** A collection takes time in proportion to the heap, so a large heap tolerates this share of its size instead. */
const DISCARDED_SHARE_OF_HEAP = 0.2;

let collect: ((options: object) => void) | undefined;
let toleratedBytes = MIN_DISCARDED_BYTES;
let discardedBytes = 0;

/** Runs a full garbage collection in this thread. `last-resort` takes longer, and returns free pages to the system. */
export function collectGarbage(flavor: 'regular' | 'last-resort'): void {
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    // Undefined if another thread has just reset the flag. The next call then tries again.
    collect = runInNewContext('globalThis.gc');
    setFlagsFromString('--no-expose-gc');
  }
  collect?.({ type: 'major', flavor });
}

/**
 * Reports that this thread is done with a large buffer, so that the buffer and everything derived from it are freed soon.
 * V8 alone lets the copies of several large bodies pile up, which fills a small Pod.
 */
export function reportDiscarded(bytes: number): void {
  discardedBytes += bytes;
  if (discardedBytes < toleratedBytes) return;
  discardedBytes = 0;
  // In the next turn, because the caller still refers to the buffer.
  setImmediate(() => {
    // A worker's heap is small, so the slower kind costs little there, and frees the pages of a parsed body for others.
    collectGarbage(isMainThread ? 'regular' : 'last-resort');
    toleratedBytes = Math.max(MIN_DISCARDED_BYTES, getHeapStatistics().used_heap_size * DISCARDED_SHARE_OF_HEAP);
  });
}
