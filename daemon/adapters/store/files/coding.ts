import crc32c from 'crc-32/crc32c.js';

/** A LevelDB file has an invalid format or checksum. */
export class CorruptionError extends Error {}

const MASK_DELTA = 0xa282ead8;

/** Returns the CRC-32C as LevelDB stores it: rotated, plus a constant. */
export function computeChecksum(bytes: Uint8Array): number {
  const crc = crc32c.buf(bytes);
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}

/**
 * Reads the varints and strings of LevelDB's formats.
 * @throws CorruptionError past the end
 */
export class ByteCursor {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  varint(): number {
    let value = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = this.#bytes[this.#offset++];
      if (byte === undefined) throw new CorruptionError('a number is truncated');
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
  }

  /** @param length default: the varint that comes next */
  bytes(length = this.varint()): Uint8Array {
    this.#offset += length;
    if (this.#offset > this.#bytes.length) throw new CorruptionError('a string is truncated');
    return this.#bytes.subarray(this.#offset - length, this.#offset);
  }
}
