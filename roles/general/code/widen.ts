import { sumBy } from '../../../lib/sum.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { ChangedFile } from '../../ports/forge/forge.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { findSkipReason } from '../diff/changed-files.ts';
import { type ChangedSource, loadChangedSources } from './changed-sources.ts';
import { findEnclosing, findEnd, isCode, type Language } from './definitions.ts';
import { type Edit, formatHunks, type Hunk, listEdits, listSide } from './hunks.ts';
import { mayHoldPrivateKey } from './mask-matches.ts';

const MAX_LINES_UP = 30;
const MAX_LINES_DOWN = 10;
const MAX_GROWTH = 1 / 3;
/** A third of a small change would not fit even one function. */
const MIN_GROWTH_CHARS = 2_000;

/**
 * Widens the context of hunks to the start of their functions, and to the end if that is near; the most relevant files
 * first, until the patches have grown by a third. The result is for reading: a forge accepts comments only on the lines
 * of its own patches.
 */
export async function widenPatches(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<readonly ChangedFile[]> {
  const chars = sumBy(files, (file) => (findSkipReason(file) === undefined ? (file.patch?.length ?? 0) : 0));
  const budget = { chars: Math.max(MIN_GROWTH_CHARS, chars * MAX_GROWTH) };
  const sources = await loadSources(files, toolContext);
  const patches = new Map(sources.map((source) => [source.file, widenPatch(source, budget)]));
  return files.map((file) => {
    const patch = patches.get(file);
    return patch === undefined ? file : { ...file, patch };
  });
}

async function loadSources(files: readonly ChangedFile[], toolContext: ToolContext): Promise<readonly ChangedSource[]> {
  try {
    return toolContext.git === undefined ? [] : await loadChangedSources(files, toolContext, toolContext.git);
  } catch (error) {
    if (toolContext.signal.aborted || !(error instanceof MeshError)) throw error;
    return [];
  }
}

/** Returns undefined if nothing is added. Takes what it adds from the budget. */
function widenPatch({ hunks, lines, language }: ChangedSource, budget: { chars: number }): string | undefined {
  // Context that begins within a private key could not be recognised as one.
  if (lines === undefined || lines.some(mayHoldPrivateKey)) return undefined;
  const before = budget.chars;
  const take = (from: number, to: number): string[] => {
    const context = lines.slice(from, to).map((line) => ` ${line}`);
    const chars = sumBy(context, (line) => line.length + 1);
    if (chars > budget.chars) return [];
    budget.chars -= chars;
    return context;
  };
  const widened: Hunk[] = [];
  let previousEnd = 0;
  for (const [index, hunk] of hunks.entries()) {
    const start = hunk.newStart - 1;
    const end = start + listSide(hunk, '+').length;
    // Stops before the file's last line, which may need a "No newline at end of file" marker.
    const nextStart = (hunks[index + 1]?.newStart ?? lines.length) - 1;
    const wanted = findFunctionRange(listEdits(hunk), lines, language, { start, end });
    const from = Math.max(wanted.start, previousEnd);
    const above = start - from <= MAX_LINES_UP ? take(from, start) : [];
    const below = take(end, Math.min(wanted.end, nextStart));
    const own = [...above, ...hunk.lines, ...below];
    const previous = start - above.length === previousEnd ? widened.pop() : undefined;
    // The heading names a function above the hunk, which is the wrong one once the hunk begins with its own.
    const heading = above.length > 0 ? '' : hunk.heading;
    widened.push(
      previous
        ? { ...previous, lines: [...previous.lines, ...own] }
        : { oldStart: hunk.oldStart - above.length, newStart: hunk.newStart - above.length, heading, lines: own },
    );
    previousEnd = end + below.length;
  }
  return budget.chars === before ? undefined : formatHunks(widened);
}

/** Indexes of lines; `end` is the first that is outside. */
interface LineSpan {
  readonly start: number;
  readonly end: number;
}

/** Extends a hunk's span to the functions around its first and its last edit. */
function findFunctionRange(
  edits: readonly Edit[],
  lines: readonly string[],
  language: Language,
  { start, end }: LineSpan,
): LineSpan {
  const findStart = (edit: Edit | undefined) => {
    const text = edit?.added.find(isCode) ?? edit?.removed.find(isCode);
    if (edit === undefined || text === undefined) return undefined;
    const enclosing = findEnclosing(lines, edit.at, text, language).filter(({ kind }) => kind === 'function');
    return (enclosing.findLast((each) => start - each.start <= MAX_LINES_UP) ?? enclosing[0])?.start;
  };
  const lastStart = findStart(edits.at(-1));
  const last = lastStart === undefined ? undefined : findEnd(lines, lastStart, end - 1 + MAX_LINES_DOWN);
  return { start: Math.min(start, findStart(edits[0]) ?? start), end: Math.max(end, (last ?? -1) + 1) };
}
