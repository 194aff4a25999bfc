import type { Segment } from './segment.ts';

interface CacheEntry {
  readonly log: string;
  readonly segment: Segment;
}

/**
 * Caches the segments that were written or read last. Log readers and the histories of current events need mostly what
 * was just written, so they rarely have to read LevelDB.
 */
export class SegmentCache {
  readonly #limit: number;
  /** The segments of each log, ordered by sequence number. */
  readonly #logs = new Map<string, Segment[]>();
  /** Ordered by insertion, oldest first. */
  readonly #byAge: CacheEntry[] = [];
  #bytes = 0;

  /** @param limit total size of all segments in bytes */
  constructor(limit: number) {
    this.#limit = limit;
  }

  add(log: string, added: Segment): void {
    const segments = this.#logs.get(log) ?? [];
    const index = countUpTo(segments, added.from);
    if (segments[index - 1]?.from === added.from) return;
    const segment = { ...added, value: unshare(added.value) };
    segments.splice(index, 0, segment);
    this.#logs.set(log, segments);
    this.#byAge.push({ log, segment });
    this.#bytes += segment.value.length;
    while (this.#bytes > this.#limit && this.#byAge.length > 1) this.#evict();
  }

  /** Returns the segment that contains the record with this sequence number. */
  find(log: string, seq: number): Segment | undefined {
    const segments = this.#logs.get(log) ?? [];
    const segment = segments[countUpTo(segments, seq) - 1];
    return segment !== undefined && seq < segment.end ? segment : undefined;
  }

  /** Removes the segments below a floor. */
  drop(log: string, floor: number): void {
    const segments = this.#logs.get(log) ?? [];
    for (const { from, value } of segments.splice(0, countUpTo(segments, floor - 1))) {
      this.#bytes -= value.length;
      this.#byAge.splice(
        this.#byAge.findIndex((each) => each.log === log && each.segment.from === from),
        1,
      );
    }
  }

  #evict(): void {
    const oldest = this.#byAge.shift();
    if (oldest === undefined) return;
    const segments = this.#logs.get(oldest.log) ?? [];
    segments.splice(countUpTo(segments, oldest.segment.from) - 1, 1);
    if (segments.length === 0) this.#logs.delete(oldest.log);
    this.#bytes -= oldest.segment.value.length;
  }
}

/** A small Buffer is a view of a block of Node's pool, and would keep all 64 KiB of it alive beyond the limit. */
function unshare(value: Buffer): Buffer {
  if (value.length === value.buffer.byteLength) return value;
  const copy = Buffer.allocUnsafeSlow(value.length);
  value.copy(copy);
  return copy;
}

/** Returns the number of segments that begin at or before this sequence number, by binary search. */
function countUpTo(segments: readonly Segment[], seq: number): number {
  let low = 0;
  let high = segments.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((segments[middle]?.from ?? 0) <= seq) low = middle + 1;
    else high = middle;
  }
  return low;
}
