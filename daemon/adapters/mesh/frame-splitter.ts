import type { StreamMessageEvent } from '@libp2p/interface';
import { sumBy } from '#lib/sum.ts';

/**
 * Each frame is preceded by its length, big-endian. The prefix has a fixed size: with libp2p's varint, eleven bytes of
 * 0xff would count as an unfinished length.
 */
const PREFIX_BYTES = 4;

export interface FrameLimits {
  readonly frameBytes: number;
  /** Maximum buffer size: an unfinished frame plus one read. */
  readonly bufferedBytes: number;
}

/** Splits a byte stream into frames. Joins the chunks of a frame only once all of them have arrived. */
export class FrameSplitter {
  readonly #limits: FrameLimits;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  /** Bytes that must be buffered before the next frame is complete. */
  #needed = PREFIX_BYTES;

  constructor(limits: FrameLimits) {
    this.#limits = limits;
  }

  /**
   * Returns the frames that are now complete, without their prefixes; empty frames are skipped.
   * @throws RangeError if a frame or the buffer is too large
   */
  push(chunk: StreamMessageEvent['data']): Uint8Array[] {
    this.#chunks.push(chunk.subarray());
    this.#bytes += chunk.byteLength;
    if (this.#bytes > this.#limits.bufferedBytes)
      throw new RangeError(`${this.#bytes} buffered bytes exceed the limit`);
    return this.#bytes < this.#needed ? [] : this.#split();
  }

  #split(): Uint8Array[] {
    const [first = new Uint8Array()] = this.#chunks;
    const buffer = this.#chunks.length === 1 ? first : Buffer.concat(this.#chunks, this.#bytes);
    const view = new DataView(buffer.buffer, buffer.byteOffset, buffer.byteLength);
    const frames: Uint8Array[] = [];
    let offset = 0;
    this.#needed = PREFIX_BYTES;
    while (buffer.length - offset >= PREFIX_BYTES) {
      const length = view.getUint32(offset);
      if (length > this.#limits.frameBytes) throw new RangeError(`a frame of ${length} bytes exceeds the limit`);
      this.#needed = PREFIX_BYTES + length;
      if (buffer.length - offset < this.#needed) break;
      if (length > 0) frames.push(buffer.subarray(offset + PREFIX_BYTES, offset + this.#needed));
      offset += this.#needed;
      this.#needed = PREFIX_BYTES;
    }
    this.#chunks = offset < buffer.length ? [buffer.subarray(offset)] : [];
    this.#bytes = buffer.length - offset;
    return frames;
  }
}

/** Joins frames into one buffer, so that they are sent in one write. */
export function joinFrames(frames: readonly Uint8Array[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(sumBy(frames, (frame) => PREFIX_BYTES + frame.length));
  let offset = 0;
  for (const frame of frames) {
    bytes.writeUInt32BE(frame.length, offset);
    bytes.set(frame, offset + PREFIX_BYTES);
    offset += PREFIX_BYTES + frame.length;
  }
  return bytes;
}
