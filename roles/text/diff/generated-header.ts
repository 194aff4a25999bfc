import { detectLanguage } from './language.ts';
import type { DiffFile } from './rank.ts';

/** The conventions of Go, protoc and `@generated`, but no sentence about them. */
const HEADER = /^[\s/*#!-]+(?:(?:Code g|G)enerated .*DO NOT EDIT|@generated(?: by | SignedSource|\W*$))/;
const COMMENT = /^\s*(?:\/[/*]|[*#]|--|$)/;
/** Enough for a licence above the header. */
const MAX_TOP_CHARS = 2_000;

/** Below the first line of code, such a comment may be text that a generator writes. */
export function hasGeneratedHeader(text: string): boolean {
  const lines = text.slice(0, MAX_TOP_CHARS).split('\n').slice(0, -1);
  return HEADER.test(lines.find((line) => HEADER.test(line) || !COMMENT.test(line)) ?? '');
}

/** False for the template of a generator, and for a change that removes the header to maintain the file by hand. */
export function mayKeepHeader({ path, status, patch }: DiffFile & { readonly status: string }): boolean {
  const isRemovedHeader = (line: string) => line.startsWith('-') && HEADER.test(line.slice(1, MAX_TOP_CHARS));
  if (detectLanguage(path) === undefined) return false;
  return status === 'removed' || (status === 'modified' && patch?.split('\n').some(isRemovedHeader) === false);
}
