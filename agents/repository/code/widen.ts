import { flatMapInTurns } from '#lib/turns.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import type { LineSpan } from '#roles/text/diff/hunks.ts';
import { addContext, type Edit, formatHunks, listEdits } from '#roles/text/diff/hunks.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import type { PagedFile } from '../diff/pages.ts';
import { isTestPath } from './changed-names.ts';
import { type ChangedSource, loadChangedSources } from './changed-sources.ts';
import { type FunctionSpan, findFunctions, isCode } from './definitions.ts';
import { mayHoldPrivateKey } from './mask-matches.ts';
import { createMechanicalTest } from './mechanical.ts';

interface Width {
  /** A function of up to this many lines is shown whole. */
  readonly whole: number;
  /** Of a longer one, this many lines above and below each edit. */
  readonly around: number;
}

/** For a mechanical edit, at every width. */
const MINIMAL: Width = { whole: 15, around: 3 };
/** Also the widest for tests, whose long functions are mostly lists of cases. */
const NARROW: Width = { whole: 30, around: 10 };
const WIDE: Width = { whole: 150, around: 25 };
/** The narrowest first. */
const WIDTHS: readonly Width[] = [NARROW, WIDE];
/** A longer patch fills a page by itself. */
const MAX_PATCH_CHARS = 150_000;

/**
 * Returns for each file its versions with the functions around its hunks: one for each width, the narrowest first. They
 * are for reading: a forge accepts comments only on the lines of its own patches.
 * @throws MeshError of `git`
 */
export async function widenPatches(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<ReadonlyMap<string, readonly PagedFile[]>> {
  const short = files.filter(({ patch = '' }) => patch.length <= MAX_PATCH_CHARS);
  const sources = toolContext.git === undefined ? [] : await loadChangedSources(short, toolContext, toolContext.git);
  const isMechanical = createMechanicalTest(sources);
  const widen = (source: ChangedSource) => widenPatch(source, (edit) => isMechanical(edit, source));
  return new Map(await flatMapInTurns(sources, (source) => [[source.file.path, widen(source)] as const]));
}

function widenPatch(
  { file, hunks, lines, language }: ChangedSource,
  isMechanical: (edit: Edit) => boolean,
): PagedFile[] {
  // Context that begins within a private key could not be recognised as one.
  if (lines === undefined || lines.some(mayHoldPrivateKey)) return [];
  const places = hunks.flatMap(listEdits).flatMap((edit) => {
    const fixedWidth = isMechanical(edit) ? MINIMAL : undefined;
    return listEdges(edit).map(({ at, text }) => ({
      at,
      fixedWidth,
      functions: findFunctions(lines, at, text, language),
    }));
  });
  return (isTestPath(file.path) ? [NARROW] : WIDTHS).map((width) => {
    const contexts = places.map(({ at, functions, fixedWidth }) => selectContext(at, functions, fixedWidth ?? width));
    const spans = contexts.flatMap((context) => context.spans);
    const hasWholeFunctions = spans.length > 0 && contexts.every(({ isWhole }) => isWhole);
    return { ...file, patch: formatHunks(addContext(hunks, lines, spans)), hasWholeFunctions };
  });
}

/** Returns the first and the last line of an edit, which may be in different functions. Code is preferred to comments. */
function listEdges({ at, removed, added }: Edit): { readonly at: number; readonly text: string }[] {
  const lines = [...removed.map((text) => ({ at, text })), ...added.map((text, index) => ({ at: at + index, text }))];
  const code = lines.filter(({ text }) => isCode(text));
  const filled = code.length > 0 ? code : lines.filter(({ text }) => text.trim() !== '');
  return filled.filter((_, index) => index === 0 || index === filled.length - 1);
}

/** @param functions those around the line, the innermost first; undefined if they are unknown */
function selectContext(
  at: number,
  functions: readonly FunctionSpan[] | undefined,
  width: Width,
): { readonly spans: readonly LineSpan[]; readonly isWhole: boolean } {
  // A callback is only a part of the function that a reader would name.
  const own = functions?.find(({ isNamed }) => isNamed) ?? functions?.[0];
  const { whole, around } = own?.isBlock && width === WIDE ? NARROW : width;
  const near = { start: at - around, end: at + around + 1 };
  if (functions === undefined) return { spans: [near], isWhole: false };
  // The blocks around that function, such as a namespace or a test suite, matter less.
  const fits = (each: FunctionSpan) =>
    each.end - each.start <= (each.start < (own?.start ?? 0) && !each.isNamed ? Math.min(NARROW.whole, whole) : whole);
  const spans = functions.map((each) => (fits(each) ? each : { start: each.start, end: each.bodyStart }));
  if (own === undefined || fits(own)) return { spans, isWhole: true };
  return {
    spans: [...spans, { start: Math.max(own.start, near.start), end: Math.min(own.end, near.end) }],
    isWhole: false,
  };
}
