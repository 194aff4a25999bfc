import { sumBy } from '#lib/sum.ts';
import type { LineMatch } from '#roles/ports/code/git-reader.ts';
import type { Syntax } from '#roles/ports/code/syntax.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';
import { filterSourceLines } from '../../context/task/reviewed-paths.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { type ChangedName, isTestPath, listChangedNames, type NameChange } from './changed-names.ts';
import { loadChangedSources } from './changed-sources.ts';
import { isCode } from './definitions.ts';
import { maskMatches } from './mask-matches.ts';
import { checkInFiles, rankUses, type Use, WORD } from './rank-uses.ts';
import { Resolver } from './resolver.ts';
import { isWorthListing, listLines, selectFiles, selectUses } from './select-uses.ts';

/** Where the definitions that a change touches are used. Masked, but untrusted: it belongs inside a fence. */
export interface Callers {
  /** False if the repository could not be searched: there may be any number of callers. */
  readonly isKnown: boolean;
  /** The most important first. */
  readonly names: readonly UsedName[];
  /** Changed names, except those of tests, that no unchanged line uses. */
  readonly unused: readonly string[];
  /** Changed names that are not listed because they are too common or too many, or their uses are unclear. */
  readonly omitted: readonly string[];
}

export interface UsedName {
  readonly name: string;
  /** The file that defines or defined it. */
  readonly path: string;
  readonly change: NameChange;
  /** Number of unchanged lines at the head that use the name. Some may refer to another symbol. */
  readonly total: number;
  /** The most important of them, calls first. */
  readonly uses: readonly LineMatch[];
}

const MAX_SEARCHED_NAMES = 40;
const MAX_LISTED_NAMES = 20;
const MAX_USES = 15;
/** A changed body breaks fewer callers than a changed signature. Of more than `total` uses, any sample is arbitrary. */
const MAX_BODY_USES = { shown: 8, total: 50 } as const;
const MAX_TEST_USES = 2;
/** Uses of a name whose files are parsed. Some of them turn out to be none. */
const MAX_CANDIDATES = 25;
/** Namesakes and mentions of a name are rarely what a reviewer looks for. */
const MAX_DOUBTFUL_USES = 2;
const MAX_LIST_CHARS = 6_000;
/** What the list adds to a name and to a use. */
const FRAME_CHARS = { name: 50, use: 10 } as const;
/** A longer line is minified, or data. */
const MAX_LINE_CHARS = 500;
export const UNKNOWN_CALLERS: Callers = { isKnown: false, names: [], unused: [], omitted: [] };

/** Finds the uses, outside the changed lines, of what a change modifies, removes or renames. @throws MeshError of `git` */
export async function findCallers(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
  syntax: Syntax | undefined,
): Promise<Callers> {
  const { repository, ref, git, redact, signal } = toolContext;
  if (git === undefined) return UNKNOWN_CALLERS;
  const changed = await listChangedNames(await loadChangedSources(files, toolContext, git), files);
  const names = changed.slice(0, MAX_SEARCHED_NAMES);
  if (names.length === 0) return { ...UNKNOWN_CALLERS, isKnown: true };
  // One alternation is several times faster than one pattern for each name.
  const pattern = names.map(({ name }) => name.replaceAll('$', '\\$')).join('|');
  const paths = [...new Set(names.flatMap(({ language }) => language.extensions))].map((extension) => `*.${extension}`);
  const { sha, items, cut } = await git.grep({ repository, ref, pattern, syntax: 'regex', paths }, signal);
  if (cut) return UNKNOWN_CALLERS;
  const matchesByName = groupByName(await filterSourceLines(items.filter(createUseFilter(files)), toolContext), names);
  const changedPaths = new Set(files.map(({ path }) => path));
  const lines = new Map(names.map((each) => [each, listLines(each, matchesByName.get(each.name) ?? [])]));
  const texts = await git.readFiles({ repository, ref: sha, paths: selectFiles(lines) }, signal);
  const resolver = new Resolver(texts);
  const selected = [...lines].map(([name, inReach]) => ({
    ...name,
    ...selectUses(name, inReach, { changedPaths, resolver, texts }),
  }));
  const used = selected.filter(({ uses }) => uses.length > 0);
  const listed = used.slice(0, MAX_LISTED_NAMES);
  const candidates = new Map(
    listed.map((each) => [each.name, rankUses(each.uses, each, texts).slice(0, MAX_CANDIDATES)]),
  );
  const checked = await checkInFiles(candidates, texts, syntax);
  const found = listed.flatMap((each) => {
    const { name, path, change } = each;
    const ranked = rankUses(checked.get(name) ?? [], each, texts).filter((use) => isWorthListing(use, each));
    const total = ranked.length + Math.max(0, each.uses.length - MAX_CANDIDATES);
    const shown = sampleUses(ranked, change, total);
    const sure = shown.filter((use) => !isDoubtful(use)).length;
    const uses = maskMatches(shown, texts, { redact, sought: name });
    return total === 0 ? [] : [{ name: redact(name), path: redact(path), change, total, uses, sure }];
  });
  const isIn = (list: readonly { readonly name: string }[], name: string) => list.some((each) => each.name === name);
  const omitted = [
    ...used.slice(MAX_LISTED_NAMES),
    ...selected.filter(({ name, isUnclear }) => isUnclear && !isIn(found, redact(name))),
    ...changed.slice(MAX_SEARCHED_NAMES),
  ];
  const unused = names.filter(
    ({ name, path }) => !isTestPath(path) && !isIn(omitted, name) && !isIn(found, redact(name)),
  );
  const toNames = (list: readonly ChangedName[]) => list.map(({ name }) => redact(name));
  return { isKnown: true, names: fitUses(found), unused: toNames(unused), omitted: [...new Set(toNames(omitted))] };
}

function sampleUses(ranked: readonly Use[], change: NameChange, total: number): Use[] {
  if (change === 'body' && total > MAX_BODY_USES.total) return [];
  const surplus = new Set([
    ...ranked.filter(({ path }) => isTestPath(path)).slice(MAX_TEST_USES),
    ...ranked.filter(isDoubtful).slice(MAX_DOUBTFUL_USES),
  ]);
  return ranked.filter((use) => !surplus.has(use)).slice(0, change === 'body' ? MAX_BODY_USES.shown : MAX_USES);
}

function isDoubtful({ kind }: Use): boolean {
  return kind === 'namesake' || kind === 'mention';
}

/**
 * Shares the size of the list among the names: each gets one use before any gets a second, and doubtful uses get what
 * remains.
 * @param names `sure` is the number of leading uses that are not doubtful
 */
function fitUses(names: readonly (UsedName & { readonly sure: number })[]): UsedName[] {
  const queue = names
    .flatMap(({ uses, sure }) => uses.map((use, index) => ({ use, turn: index < sure ? index : MAX_USES + index })))
    .sort((a, b) => a.turn - b.turn);
  let remaining = MAX_LIST_CHARS - sumBy(names, ({ name, path }) => name.length + path.length + FRAME_CHARS.name);
  const kept = new Set<LineMatch>();
  for (const { use } of queue) {
    remaining -= use.path.length + use.text.length + FRAME_CHARS.use;
    if (remaining >= 0) kept.add(use);
  }
  return names.map(({ sure: _, uses, ...name }) => ({ ...name, uses: uses.filter((use) => kept.has(use)) }));
}

/** Returns a predicate for lines of code that the change did not write. */
function createUseFilter(files: readonly ChangedFile[]): (match: LineMatch) => boolean {
  const listAdded = (patch: string) =>
    parseDiffLines(patch).flatMap(({ text, line }) => (text.startsWith('+') ? [line] : []));
  const added = new Map(files.map(({ path, patch = '' }) => [path, new Set(listAdded(patch))]));
  return ({ path, line, text }) => text.length <= MAX_LINE_CHARS && isCode(text) && added.get(path)?.has(line) !== true;
}

/** Groups by whole words. */
function groupByName(matches: readonly LineMatch[], names: readonly ChangedName[]): ReadonlyMap<string, LineMatch[]> {
  const byName = new Map(names.map(({ name }): [string, LineMatch[]] => [name, []]));
  for (const match of matches) {
    for (const word of new Set(match.text.match(WORD))) byName.get(word)?.push(match);
  }
  return byName;
}
