import * as z from 'zod';
import { describeModes } from '#protocols/repositories/file-mode.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { rankFiles } from '#roles/text/diff/rank.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { findSkipReason, lacksPatch } from './changed-files.ts';
import { digestPatch, preparePatch } from './prepared-patch.ts';

export interface PagedFile extends ChangedFile {
  /** An earlier commit of the pull request changed the file, and the newest does not. */
  readonly isReverted?: true;
  /** Names the mode at the last review, if it has changed since and the patch is against the base. */
  readonly reviewedMode?: string;
  /** Whether the patch was widened so that it has every changed function from its first line to its last. */
  readonly hasWholeFunctions?: boolean;
}

/**
 * How much of each file was shown: a number of characters, or `true` for all. Keys are digests of path and patch, so a
 * file counts as unread again if the forge returns another patch for it.
 */
export const CursorSchema = z.record(z.string(), z.union([z.int().positive(), z.literal(true)]));
export type Cursor = Readonly<z.infer<typeof CursorSchema>>;

export interface DiffPage {
  /** Untrusted text: sanitized and masked, but not fenced. */
  readonly text: string;
  /** Files that the page shows, whole or in part. */
  readonly paths: readonly string[];
  /** Hidden content that was removed; one entry for each file that had any. */
  readonly hidden: readonly string[];
  /** The position after this page. */
  readonly cursor: Cursor;
  readonly isLast: boolean;
  /** Whether any of its files is marked as having whole functions. */
  readonly hasWholeFunctions: boolean;
}

export interface PageOptions {
  readonly bytes: number;
  readonly redact: Redact;
  /** Selects the files that come first, regardless of their rank. */
  readonly isNamed?: (path: string) => boolean;
}

/** Returns the next page of a diff, the most relevant files first. A file is split only if it would leave a page half empty. */
export function nextPage(files: readonly PagedFile[], from: Cursor, options: PageOptions): DiffPage {
  const { bytes, redact, isNamed = () => false } = options;
  const ranked = rankFiles(files.filter(isReadable));
  const cursor = { ...from };
  const sections: string[] = [];
  const paths: string[] = [];
  const hidden: string[] = [];
  let hasWholeFunctions = false;
  const page = (isLast: boolean) => ({ text: sections.join('\n\n'), paths, hidden, cursor, isLast, hasWholeFunctions });
  let remaining = bytes;
  for (const file of ranked.toSorted((a, b) => Number(isNamed(b.path)) - Number(isNamed(a.path)))) {
    const key = computeCursorKey(file);
    const offset = cursor[key] ?? 0;
    if (offset === true) continue;
    const prepared = preparePatch(file, redact);
    const unread = prepared.text.slice(offset);
    const header = formatFileHeader(file, offset > 0, redact);
    remaining -= Buffer.byteLength(header) + SEPARATOR_BYTES;
    const fits = unread.length <= remaining && Buffer.byteLength(unread) <= remaining;
    if (!fits && sections.length > 0 && remaining < bytes / 2) return page(false);
    const chunk = fits ? unread : takeLeadingLines(unread, remaining);
    sections.push(`${header}\n${chunk}`.replace(/\n$/, ''));
    paths.push(file.path);
    hasWholeFunctions ||= file.hasWholeFunctions === true;
    if (prepared.hidden !== '') hidden.push(prepared.hidden);
    cursor[key] = chunk.length === unread.length || offset + chunk.length;
    if (cursor[key] !== true) return page(false);
    remaining -= Buffer.byteLength(chunk);
  }
  return page(true);
}

/** Returns the bytes that a whole file takes on a page. */
export function measureFile(file: PagedFile, redact: Redact): number {
  const { text } = preparePatch(file, redact);
  return Buffer.byteLength(formatFileHeader(file, false, redact)) + SEPARATOR_BYTES + Buffer.byteLength(text);
}

/** Returns the files that need reading and were not shown whole, the most relevant first. */
export function listUnreadFiles(files: readonly PagedFile[], cursor: Cursor): readonly PagedFile[] {
  return rankFiles(
    files.filter((file) => findSkipReason(file) === undefined && cursor[computeCursorKey(file)] !== true),
  );
}

/** Whether no page has shown any part of a file. */
export function isUnseen(file: PagedFile, cursor: Cursor): boolean {
  return cursor[computeCursorKey(file)] === undefined;
}

/** A smaller diff costs about as much as the instructions of a prompt, and is not worth naming. */
const MIN_LARGE_BYTES = 10_000;

/** Returns the three shown files that cost most; undefined if none is large. */
export function listLargestFiles(files: readonly PagedFile[], cursor: Cursor) {
  const large = files
    .filter((file) => !isUnseen(file, cursor))
    .map(({ path, patch = '' }) => ({ path: path.slice(0, 300), bytes: Buffer.byteLength(patch) }))
    .filter(({ bytes }) => bytes >= MIN_LARGE_BYTES);
  return large.length === 0 ? undefined : large.sort((a, b) => b.bytes - a.bytes).slice(0, 3);
}

/** Names the files that no page shows, with the reason. */
export function listHiddenFiles(files: readonly PagedFile[]): readonly string[] {
  return rankFiles(files.filter((file) => !isReadable(file))).map(
    (file) => `${file.path} (${findSkipReason(file) ?? 'its diff is not available'})`,
  );
}

const SEPARATOR_BYTES = 3;

function isReadable(file: PagedFile): boolean {
  return findSkipReason(file) === undefined && !lacksPatch(file);
}

function computeCursorKey(file: PagedFile): string {
  return digestPatch(file).slice(0, 12);
}

function formatFileHeader(file: PagedFile, isContinued: boolean, redact: Redact): string {
  const { path, previousPath, status, patch, isReverted, hasWholeFunctions } = file;
  const remarks = [
    isContinued && 'continued',
    previousPath !== undefined && `${status === 'renamed' ? 'renamed' : 'copied'} from ${previousPath}`,
    status === 'removed' && 'deleted',
    describeModes(file),
    file.reviewedMode && `mode changed since the last review, from ${file.reviewedMode}`,
    isReverted && 'the pull request no longer changes this file',
    patch === undefined && !isReverted && 'no line has changed',
    hasWholeFunctions && 'whole functions',
  ].filter(Boolean);
  return redact(cleanPlain(remarks.length === 0 ? `=== ${path}` : `=== ${path}\n(${remarks.join('; ')})`).value);
}

/** Returns the complete lines that fit, or a prefix of the first line if it is too long. Never empty. */
function takeLeadingLines(text: string, bytes: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(Math.max(4, Math.floor(bytes))));
  return text.slice(0, text.lastIndexOf('\n', read - 1) + 1 || read);
}
