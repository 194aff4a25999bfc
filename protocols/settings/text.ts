/** Replaces bytes that are invalid in the encoding. */
export const REPLACEMENT_CHARACTER = '\uFFFD';

/** Number of bytes used to recognise UTF-16 without a byte order mark. */
const SAMPLE_BYTES = 512;

/** Decodes text as saved by common editors: UTF-8 or UTF-16, with or without a byte order mark, which is removed. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(detectEncoding(bytes)).decode(bytes);
}

function detectEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if ((first === 0xff && second === 0xfe) || hasAlternatingZeros(1, bytes)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || hasAlternatingZeros(0, bytes) ? 'utf-16be' : 'utf-8';
}

/** In ASCII text as UTF-16, one byte of each pair is zero and the other never is. */
function hasAlternatingZeros(parity: 0 | 1, bytes: Uint8Array): boolean {
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  return sample.length >= 2 && sample.every((byte, at) => (byte === 0) === (at % 2 === parity));
}

/** Windows ends lines with \r\n, and old Macs with \r alone, which YAML would read as one line. */
export function normalizeNewlines(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n');
}
