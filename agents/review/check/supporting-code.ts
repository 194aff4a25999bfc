import { sumBy } from '#lib/sum.ts';
import type { CodePlace } from '#protocols/work/code-place.ts';
import { splitLines } from '#roles/text/diff/hunks.ts';
import { parseDiffLines, splitHunks } from '#roles/text/diff/lines.ts';
import { isTestPath } from '../../repository/code/changed-names.ts';
import { detectLanguage, findEnclosing, findFunctions, parseDefinition } from '../../repository/code/definitions.ts';
import { IMPORT_LINE } from '../../repository/code/imports.ts';
import { findSkipReason } from '../../repository/diff/changed-files.ts';
import { isFoundIn, type Remark, type Review } from '../remarks/remarks.ts';
import { getFindingText, locateDefinitions, resolvePaths } from './cited-code.ts';
import { listCodeNames, listFileNames, listWords } from './mentions.ts';
import { type EvidenceSource, findChange, type LinesAtCommit, readVersion, toVersionKey } from './source.ts';

/** Code that a reviewer read, and on which one of its findings may rely. */
export interface Support {
  readonly remark: string;
  readonly place: LinesAtCommit;
  readonly chars: number;
  /** Higher: the finding more likely relies on it. */
  readonly score: number;
}

interface Passage extends Pick<Support, 'place' | 'chars'> {
  readonly words: ReadonlySet<string>;
  /** The name that its first line defines. */
  readonly defines?: string;
  /** The reviewer asked for just these lines, so a finding may rely on them without naming them. */
  readonly isShortRead?: boolean;
}

/** What connects a finding with other code. */
interface Clues {
  /** Identifiers in its text, the functions that its lines call, and the definition around them. */
  readonly names: ReadonlySet<string>;
  readonly words: ReadonlySet<string>;
  /** The other files that it names. */
  readonly paths: readonly string[];
}

/** Each file costs a request to the forge. */
const MAX_SUPPORT_FILES = 15;
const PASSAGE_LINES = 20;
/** A name in more passages than this does not show which of them a finding relies on. */
const MAX_PASSAGES_PER_NAME = 4;
const MAX_PASSAGES_PER_FINDING = 6;
/** Added to the number of names that a passage shares with a finding. */
const BONUS = { definition: 3, namedFile: 2, shortRead: 0.5 } as const;

/**
 * Returns the parts of the diff, of the prompt's context and of tool results that have something in common with a
 * finding, the most likely evidence first.
 */
export async function rankSupport(
  findings: readonly Remark[],
  reviews: readonly Review[],
  source: EvidenceSource,
): Promise<Support[]> {
  const diff = splitDiff(source);
  const opened = new Set<string>();
  const supports: Support[] = [];
  for (const remark of findings) {
    const { clues, around } = await inspectFinding(remark, source);
    const passages = [...around, ...(remark.head === source.head ? diff : [])];
    for (const { place, isShortRead } of await listShownPlaces(remark, clues, reviews, source)) {
      if (opened.size >= MAX_SUPPORT_FILES && !opened.has(toVersionKey(place))) continue;
      opened.add(toVersionKey(place));
      const lines = splitLines((await readVersion(place, source)) ?? '');
      passages.push(...splitPlace(place, lines).map((each) => ({ ...each, isShortRead })));
      // A passage may end in the middle of a function.
      const definitions = locateDefinitions(place.path, lines.slice(0, place.to), clues.names);
      passages.push(
        ...definitions
          .filter(({ from }) => from >= place.from)
          .map((range) => toPassage({ ...place, ...range }, lines)),
      );
    }
    supports.push(...selectRelated(passages, remark, clues));
  }
  return supports.sort((a, b) => b.score - a.score);
}

/** Returns the best places that fit, except for those that `shown` contains. */
export function selectSupport(
  ranked: readonly Support[],
  shown: readonly LinesAtCommit[],
  maxChars: number,
): LinesAtCommit[] {
  const selected: LinesAtCommit[] = [];
  const files = new Set<string>();
  let remaining = maxChars;
  for (const { place, chars } of ranked) {
    const key = toVersionKey(place);
    if (chars > remaining || (files.size >= MAX_SUPPORT_FILES && !files.has(key))) continue;
    const contains = (each: LinesAtCommit) =>
      each.from <= place.from && place.to <= each.to && toVersionKey(each) === key;
    if (shown.some(contains) || selected.some(contains)) continue;
    selected.push(place);
    files.add(key);
    remaining -= chars;
  }
  return selected;
}

/** A test is evidence only for a finding that is in it, or names its file. */
function selectRelated(all: readonly Passage[], remark: Remark, clues: Clues): Support[] {
  const isEligible = ({ place: { path } }: Passage) =>
    !isTestPath(path) || path === remark.path || clues.paths.includes(path);
  const passages = [
    ...new Map(
      all.filter(isEligible).map((each) => [`${toVersionKey(each.place)} ${each.place.from}-${each.place.to}`, each]),
    ).values(),
  ];
  const isRare = (name: string) => passages.filter(({ words }) => words.has(name)).length <= MAX_PASSAGES_PER_NAME;
  const telling = new Set([...clues.names].filter((name) => clues.words.has(name) || isRare(name)));
  return passages
    .map((each) => ({
      remark: remark.id,
      place: each.place,
      chars: each.chars,
      score: scorePassage(each, clues, telling),
    }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .slice(0, MAX_PASSAGES_PER_FINDING);
}

/** @param telling the names whose mere use connects a passage with the finding */
function scorePassage(passage: Passage, clues: Clues, telling: ReadonlySet<string>): number {
  const { place, words, defines, isShortRead } = passage;
  if (words.size === 0) return 0;
  const isDefinition = defines !== undefined && (clues.names.has(defines) || clues.words.has(defines));
  const bonus = (isDefinition ? BONUS.definition : 0) + (clues.paths.includes(place.path) ? BONUS.namedFile : 0);
  return telling.intersection(words).size + bonus + (isShortRead ? BONUS.shortRead : 0);
}

/** `around` is the function that contains the finding, which the reviewer got with the diff. */
async function inspectFinding(remark: Remark, source: EvidenceSource): Promise<{ clues: Clues; around: Passage[] }> {
  const { path = '', head, line, fix } = remark;
  const text = getFindingText(remark);
  const paths = (await resolvePaths(listFileNames(text), source)).filter((each) => each !== path);
  const clues = { names: listCodeNames(text), words: listWords(text), paths };
  const language = detectLanguage(path);
  const isChanged = source.files.some((file) => file.path === path);
  if (line === undefined || language === undefined || !isChanged) return { clues, around: [] };
  const lines = splitLines((await readVersion({ path, head }, source)) ?? '');
  const position = [lines, line - 1, lines[line - 1] ?? '', language] as const;
  const code = lines.slice(line - 1, fix?.endLine ?? line).join('\n');
  const enclosing = findEnclosing(...position).slice(0, 1);
  const names = new Set([...clues.names, ...listCodeNames(code), ...enclosing.map(({ name }) => name)]);
  const span = findFunctions(...position)?.at(-1);
  const around = span === undefined ? [] : splitPlace({ path, head, from: span.start + 1, to: span.end }, lines);
  return { clues: { ...clues, names }, around };
}

/** Returns what the finding's reviewers were shown and the check may read, beginning with the files that it names. */
async function listShownPlaces(remark: Remark, clues: Clues, reviews: readonly Review[], source: EvidenceSource) {
  const { head } = remark;
  const shown = reviews.flatMap(
    (each) => (each.note.head === head && isFoundIn(each, remark) && each.note.shown) || [],
  );
  if (shown.length === 0) return [];
  const locate = ({ isBase, ...place }: CodePlace): LinesAtCommit => {
    const renamed =
      isBase && source.files.find((file) => file.status === 'renamed' && file.previousPath === place.path);
    const atHead = { ...place, path: renamed ? renamed.path : place.path, head };
    // An unchanged file has only one version.
    return isBase && (head !== source.head || findChange(atHead, source)) ? { ...atHead, isBase } : atHead;
  };
  const readable = new Set(await source.listPaths());
  const isNamed = ({ path }: LinesAtCommit) => Number(clues.paths.includes(path));
  const reads = shown
    .flatMap(({ fetched }) => fetched)
    .map((each) => ({ place: locate(each), isShortRead: each.to - each.from < PASSAGE_LINES }));
  const context = shown.flatMap(({ given }) => given).map((each) => ({ place: locate(each), isShortRead: false }));
  return [...reads, ...context]
    .filter(({ place }) => readable.has(place.path))
    .sort((a, b) => isNamed(b.place) - isNamed(a.place));
}

function splitPlace(place: LinesAtCommit, lines: readonly string[]): Passage[] {
  const last = Math.min(place.to, lines.length);
  const passages: Passage[] = [];
  for (let from = place.from; from <= last; from += PASSAGE_LINES) {
    passages.push(toPassage({ ...place, from, to: Math.min(last, from + PASSAGE_LINES - 1) }, lines));
  }
  return passages;
}

function toPassage(place: LinesAtCommit, lines: readonly string[]): Passage {
  const rows = lines.slice(place.from - 1, place.to);
  const language = detectLanguage(place.path);
  return { place, ...measure(rows), defines: language && parseDefinition(rows[0] ?? '', language)?.name };
}

/** Removed lines count as part of the line before them, which is where the check shows them. */
function splitDiff({ head, files }: EvidenceSource): Passage[] {
  const reviewed = files.filter((file) => findSkipReason(file) === undefined);
  return reviewed.flatMap(({ path, patch = '' }) =>
    splitHunks(patch).flatMap((hunk) => {
      const parsed = parseDiffLines(hunk).slice(1);
      const first = parsed.find(({ line }) => line !== undefined)?.line ?? 1;
      let at = first - 1;
      const rows = parsed.map(({ text, line }) => {
        at = line ?? at;
        return { text, at };
      });
      const groups = Map.groupBy(rows, (row) => Math.floor(Math.max(0, row.at - first) / PASSAGE_LINES));
      return Array.from(groups.values(), (group) => ({
        place: { path, head, from: group[0]?.at ?? 0, to: group.at(-1)?.at ?? 0 },
        ...measure(group.map(({ text }) => text)),
      }));
    }),
  );
}

function measure(rows: readonly string[]): Pick<Passage, 'chars' | 'words'> {
  // Each row is shown with its number.
  return {
    chars: sumBy(rows, (row) => row.length + '1234\t \n'.length),
    words: listWords(rows.filter((row) => !isImport(row)).join('\n')),
  };
}

/** An import has a name, but shows nothing about it. A row of a diff starts with its sign. */
function isImport(row: string): boolean {
  const code = row.replace(/^[+-]/, '').trimStart();
  return IMPORT_LINE.test(code) || code.startsWith('#include ');
}
