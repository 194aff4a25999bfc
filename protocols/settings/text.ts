import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Replaces bytes that are invalid in the encoding. */
export const REPLACEMENT_CHARACTER = '\uFFFD';

/** UTF-16 without its mark is read as UTF-8, which puts a NUL beside each ASCII character. */
export const NUL_PROBLEM = 'has NUL characters, like UTF-16 without a byte order mark: save the file as UTF-8';

/** Decodes UTF-8, or UTF-16 if a byte order mark says so. The mark is removed. */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes);
}

/**
 * Removes the byte order mark and the carriage returns of a file whose exact text had to be kept, because it is signed
 * or compared with a patch.
 */
export function normalizeText(exact: string): string {
  return normalizeNewlines(decodeText(Buffer.from(exact)));
}

/** Windows ends lines with \r\n, and old Macs with \r alone, which YAML would read as one line. */
export function normalizeNewlines(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n');
}
