import type { Proof } from '#protocols/work/proof.ts';
import { listSide, parseHunks, splitLines } from '#roles/text/diff/hunks.ts';
import { revertChange } from '../runtime/tools/files/base-file.ts';
import type { Checkout } from './checkout.ts';
import { belongsToTests, isProductFile } from './file-roles.ts';
import type { Claim } from './state.ts';

/** Files that differ from the head; null: the file does not exist. */
export type Overlay = ReadonlyMap<string, string | null>;

/** Product code with which the test should pass. */
export interface Version {
  readonly passedWith: NonNullable<Proof['passedWith']>;
  readonly files: Overlay;
  /** For the base: the tests and their data, as they were before the change. */
  readonly tests?: Overlay;
}

type Source = Pick<Checkout, 'read'>;

/** How far from the finding a fix may be, unless the change touches its place. */
export const NEAR_LINES = 25;
const RUST_TESTS = /#\[cfg\(test\)\]\s*mod \w+\s*\{.*/s;
const RUST_TEST_ATTRIBUTE = /cfg!?\(.*\btest\b|#\[(?:\w+::)?test\b/g;

/** Returns undefined if the finding has no suggestion, or if that changes tests. */
export async function applySuggestion({ path, suggestion }: Claim, source: Source): Promise<Version | undefined> {
  const text = await source.read(path);
  if (suggestion === undefined || text === undefined) return undefined;
  const { line, endLine, replacement } = suggestion;
  const lines = text.split('\n').toSpliced(line - 1, endLine - line + 1, ...splitLines(replacement));
  const files = new Map([[path, lines.join('\n')]]);
  const isAllowed = (await findChangedTests(files, source)) === undefined;
  return isAllowed ? { passedWith: { kind: 'suggestion', ...suggestion }, files } : undefined;
}

/** Returns a file in which a fix changes something other than product code. */
export async function findChangedTests(files: Overlay, source: Source): Promise<string | undefined> {
  for (const [path, text] of files) {
    if (!isProductFile(path)) return path;
    if (path.endsWith('.rs') && extractRustTests(text) !== extractRustTests(await source.read(path))) return path;
  }
  return undefined;
}

/** Whether a text is near the finding or in a hunk of its file. A fix elsewhere is about some other behaviour. */
export async function isAtFinding(
  search: string,
  { path, line }: Claim,
  { changes, read }: Pick<Checkout, 'changes' | 'read'>,
): Promise<boolean> {
  const text = ((await read(path)) ?? '').replaceAll('\r\n', '\n');
  const at = text.indexOf(search);
  if (line === undefined || at < 0) return true;
  const first = text.slice(0, at).split('\n').length;
  const overlaps = (from: number, to: number) => first <= to && first + splitLines(search).length > from;
  const hunks = parseHunks(changes.items.find((file) => file.path === path)?.patch ?? '') ?? [];
  return (
    overlaps(line - NEAR_LINES, line + NEAR_LINES) ||
    hunks.some((hunk) => overlaps(hunk.newStart, hunk.newStart + listSide(hunk, '+').length - 1))
  );
}

function extractRustTests(text: string | null | undefined): string {
  return JSON.stringify([text?.match(RUST_TESTS), text?.match(RUST_TEST_ATTRIBUTE)]);
}

/**
 * Returns the product code of the base. Tests, fixtures and configuration stay as at the head, so they cannot be why
 * the test passes. Undefined if the diff is incomplete, or changes no product code.
 */
export async function revertProduct(
  sha: string,
  checkout: Pick<Checkout, 'changes' | 'read'>,
): Promise<Version | undefined> {
  const { files, isComplete } = await revertFiles(isProductFile, checkout);
  if (!isComplete || files.size === 0) return undefined;
  return { passedWith: { kind: 'base', sha }, files, tests: (await revertFiles(belongsToTests, checkout)).files };
}

async function revertFiles(
  isSelected: (path: string) => boolean,
  { changes, read }: Pick<Checkout, 'changes' | 'read'>,
) {
  const files = new Map<string, string | null>();
  let isComplete = !changes.cut;
  for (const file of changes.items.filter(({ path }) => isSelected(path))) {
    const { path, status } = file;
    const oldPath = (status === 'renamed' && file.previousPath) || path;
    const text = status === 'added' ? null : revertChange(file, (await read(path)) ?? '');
    isComplete &&= text !== undefined;
    if (text === undefined) continue;
    files.set(path, files.get(path) ?? null);
    if (isSelected(oldPath)) files.set(oldPath, text);
  }
  return { files, isComplete };
}

export function applyOverlay(files: Overlay, read: Source['read']): Source['read'] {
  return async (path) => (files.has(path) ? (files.get(path) ?? undefined) : read(path));
}

const COMMENT_STARTS: readonly (readonly [RegExp, string])[] = [
  [/\.(?:[cm]?[jt]sx?|go|rs|java|kts?|scala|cs|swift|dart|c|cc|cpp|h|hpp|php)$/, '//'],
  [/\.(?:py|rb|exs?|sh|pl)$/, '#'],
];

/**
 * Returns the head and a version, each with the other's lines as comments. Both behave as before, but a test that
 * searches the source text gets another result.
 */
export async function addDecoys({ files }: Version, source: Source): Promise<readonly [Overlay, Overlay]> {
  const [failing, passing] = [new Map<string, string>(), new Map(files)];
  for (const [path, fixed] of files) {
    const head = await source.read(path);
    const start = COMMENT_STARTS.find(([pattern]) => pattern.test(path))?.[1];
    if (head === undefined || fixed === null || start === undefined) continue;
    failing.set(path, appendComments(head, fixed, start));
    passing.set(path, appendComments(fixed, head, start));
  }
  return [failing, passing];
}

function appendComments(text: string, other: string, start: string): string {
  const known = new Set(splitLines(text));
  const comments = splitLines(other).flatMap((line) => (known.has(line) ? [] : `${start} ${line.trim()}`.trimEnd()));
  return `${[...splitLines(text), ...comments].join('\n')}\n`;
}
