import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Replaces bytes that are invalid in the encoding. */
export const REPLACEMENT_CHARACTER = '\uFFFD';

/** Decodes UTF-8, or UTF-16 if a byte order mark says so. The mark is removed. */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes);
}

/** Windows ends lines with \r\n, and old Macs with \r alone, which YAML would read as one line. */
export function normalizeNewlines(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n');
}
