import { parseHunkHeader, splitHunks } from './lines.ts';

/** A hunk of a unified diff. A side without lines starts at the line that follows it, unlike in its header. */
export interface Hunk {
  readonly oldStart: number;
  readonly newStart: number;
  /** What git writes after the second `@@`, with its space: usually the enclosing function. */
  readonly heading: string;
  /** Including their `+`, `-` or space prefix. */
  readonly lines: readonly string[];
}

/** Returns undefined unless every hunk has the lines that its header counts. */
export function parseHunks(patch: string): readonly Hunk[] | undefined {
  const hunks: Hunk[] = [];
  for (const section of splitHunks(patch)) {
    const [first = '', ...lines] = section.split('\n');
    const header = parseHunkHeader(first);
    if (header === undefined) return undefined;
    const { oldStart, oldCount, newStart, newCount, heading } = header;
    const toStart = (start: number, count: number) => start + (count === 0 ? 1 : 0);
    const hunk = { oldStart: toStart(oldStart, oldCount), newStart: toStart(newStart, newCount), heading, lines };
    if (listSide(hunk, '-').length !== oldCount || listSide(hunk, '+').length !== newCount) return undefined;
    hunks.push(hunk);
  }
  return hunks;
}

export function formatHunks(hunks: readonly Hunk[]): string {
  const formatRange = (start: number, { length }: readonly string[]) => `${length === 0 ? start - 1 : start},${length}`;
  const formatHeader = (hunk: Hunk) =>
    `@@ -${formatRange(hunk.oldStart, listSide(hunk, '-'))} +${formatRange(hunk.newStart, listSide(hunk, '+'))} @@${hunk.heading}`;
  return hunks.flatMap((hunk) => [formatHeader(hunk), ...hunk.lines]).join('\n');
}

/** Returns the lines of the old (`-`) or the new (`+`) version, without signs. */
export function listSide({ lines }: Hunk, sign: '-' | '+'): string[] {
  return lines.filter((line) => line.startsWith(sign) || line.startsWith(' ')).map((line) => line.slice(1));
}

/** Splits at LF only, as git does. */
export function splitLines(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

/** Whether the hunks are in order and their new side matches these lines. */
export function matchesNewSide(hunks: readonly Hunk[], lines: readonly string[]): boolean {
  let end = 0;
  return hunks.every((hunk) => {
    const side = listSide(hunk, '+');
    const start = hunk.newStart - 1;
    const isInOrder = start >= end;
    end = start + side.length;
    return isInOrder && end <= lines.length && side.every((line, index) => lines[start + index] === line);
  });
}

/** Returns the lines before a patch, given those after it; undefined if the patch does not match them. */
export function revertPatch(patch: string, lines: readonly string[]): string[] | undefined {
  const hunks = parseHunks(patch);
  if (hunks === undefined || !matchesNewSide(hunks, lines)) return undefined;
  const parts: (readonly string[])[] = [];
  let end = 0;
  for (const hunk of hunks) {
    parts.push(lines.slice(end, hunk.newStart - 1), listSide(hunk, '-'));
    end = hunk.newStart - 1 + listSide(hunk, '+').length;
  }
  return [...parts, lines.slice(end)].flat();
}

/** Indexes of lines; `end` is the first that is outside. */
export interface LineSpan {
  readonly start: number;
  readonly end: number;
}

/** A shorter gap between two hunks is filled, because a header would take as much space. */
const MIN_GAP_LINES = 3;

/**
 * Adds lines of the new version as context, and joins the hunks that then touch. A span far from every change becomes a
 * hunk of its own.
 * @param hunks in order, and matching `lines`
 */
export function addContext(hunks: readonly Hunk[], lines: readonly string[], spans: readonly LineSpan[]): Hunk[] {
  const isWanted = new Uint8Array(lines.length);
  for (const { start, end } of spans) isWanted.fill(1, Math.max(0, start), end);
  const result: (Hunk & { readonly lines: string[] })[] = [];
  // The index after the last line of the result, and the difference between old and new line numbers there.
  let end = 0;
  let shift = 0;
  const append = (hunk: Hunk) => {
    const gap = lines.slice(end, hunk.newStart - 1);
    const last = gap.length < MIN_GAP_LINES ? result.at(-1) : undefined;
    if (last === undefined) result.push({ ...hunk, lines: [...hunk.lines] });
    else for (const line of [...gap.map((text) => ` ${text}`), ...hunk.lines]) last.lines.push(line);
    end = hunk.newStart - 1 + listSide(hunk, '+').length;
    shift = hunk.oldStart + listSide(hunk, '-').length - (end + 1);
  };
  const appendContext = (until: number) => {
    for (let index = end; index < until; index += 1) {
      if (!isWanted[index]) continue;
      append({ oldStart: index + 1 + shift, newStart: index + 1, heading: '', lines: [` ${lines[index]}`] });
    }
  };
  for (const hunk of hunks) {
    // The hunks may be a selection, so the shift of the previous one need not hold.
    shift = hunk.oldStart - hunk.newStart;
    appendContext(hunk.newStart - 1);
    append(hunk);
  }
  appendContext(lines.length);
  return result;
}

/** Consecutive removed and added lines. */
export interface Edit {
  /** Index in the new version of the first added line, or of the line after the removed ones. */
  readonly at: number;
  readonly removed: string[];
  readonly added: string[];
}

export function listEdits({ newStart, lines }: Hunk): Edit[] {
  const edits: Edit[] = [];
  let at = newStart - 1;
  let edit: Edit | undefined;
  for (const line of lines) {
    if (line.startsWith(' ')) edit = undefined;
    else if (edit === undefined && !line.startsWith('\\')) {
      edit = { at, removed: [], added: [] };
      edits.push(edit);
    }
    if (line.startsWith('-')) edit?.removed.push(line.slice(1));
    if (line.startsWith('+')) edit?.added.push(line.slice(1));
    if (line.startsWith('+') || line.startsWith(' ')) at += 1;
  }
  return edits;
}
