import crc32c from 'crc-32/crc32c.js';

/** A file of LevelDB does not have the format or the checksum that it was written with. */
export class Corruption extends Error {}

const MASK_DELTA = 0xa282ead8;

/** Returns the CRC-32C as LevelDB stores it: rotated, plus a constant. */
export function checksumOf(bytes: Uint8Array): number {
  const crc = crc32c.buf(bytes);
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}

/** Reads the varints and strings of LevelDB's formats. @throws Corruption past the end */
export class Cursor {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  varint(): number {
    let value = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw new Corruption('a number is cut');
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
  }

  /** @param length default: the varint that comes next */
  bytes(length = this.varint()): Uint8Array {
    this.#at += length;
    if (this.#at > this.#bytes.length) throw new Corruption('a string is cut');
    return this.#bytes.subarray(this.#at - length, this.#at);
  }
}
