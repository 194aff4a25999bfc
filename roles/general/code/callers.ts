import { MeshError } from '../../../protocols/errors.ts';
import type { GitReader, LineMatch } from '../../ports/code/git-reader.ts';
import type { ChangedFile } from '../../ports/forge/forge.ts';
import { classifyGenerated } from '../../text/diff/rank.ts';
import { createReadableFilter } from '../context/reviewed-paths.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { parseDiffLines } from '../diff/lines.ts';
import { type ChangedName, isTestPath, listChangedNames, type NameChange } from './changed-names.ts';
import { loadChangedSources } from './changed-sources.ts';
import { detectLanguage, isCode, parseDefinition } from './definitions.ts';
import { maskMatches } from './mask-matches.ts';

/** Where the definitions that a change touches are used. Masked, but untrusted: it belongs inside a fence. */
export interface Callers {
  /** False if the repository could not be searched: there may be any number of callers. */
  readonly isKnown: boolean;
  /** The most important first. Unused names are omitted. */
  readonly names: readonly UsedName[];
  /** Number of changed names that are not listed because they are too common or too many. */
  readonly omitted: number;
}

export interface UsedName {
  readonly name: string;
  /** The file that defines or defined it. */
  readonly path: string;
  readonly change: NameChange;
  /** Number of unchanged lines at the head that contain the name as a word. Some may refer to another symbol. */
  readonly total: number;
  /** The first of them: source before tests, and one of each file before a second. */
  readonly uses: readonly LineMatch[];
}

const MAX_SEARCHED_NAMES = 40;
const MAX_LISTED_NAMES = 20;
const MAX_USES = 15;
/** A name with more uses, or more definitions in other files, is too common for a list to be useful. */
const MAX_TOTAL = 300;
const MAX_NAMESAKES = 5;
const UNKNOWN: Callers = { isKnown: false, names: [], omitted: 0 };
const IMPORT = /^\s*(?:import|from|use|using|export (?:type )?\{)\s|^\s*(?:type )?[\w$]+,$|\brequire\(/;

/** Finds the uses, outside the changed lines, of what a change modifies, removes or renames. */
export async function findCallers(files: readonly ChangedFile[], toolContext: ToolContext): Promise<Callers> {
  if (toolContext.git === undefined) return UNKNOWN;
  try {
    return await searchCallers(files, toolContext, toolContext.git);
  } catch (error) {
    if (toolContext.signal.aborted || !(error instanceof MeshError)) throw error;
    return UNKNOWN;
  }
}

async function searchCallers(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
  git: GitReader,
): Promise<Callers> {
  const { repository, ref, redact, signal } = toolContext;
  const changed = listChangedNames(await loadChangedSources(files, toolContext, git), files);
  const names = changed.slice(0, MAX_SEARCHED_NAMES);
  if (names.length === 0) return { isKnown: true, names: [], omitted: 0 };
  // One alternation is several times faster than one pattern for each name.
  const pattern = names.map(({ name }) => name.replaceAll('$', '\\$')).join('|');
  const paths = [...new Set(names.flatMap(({ language }) => language.extensions))].map((extension) => `*.${extension}`);
  const { sha, items, cut } = await git.grep({ repository, ref, pattern, syntax: 'regex', paths }, signal);
  if (cut) return UNKNOWN;
  const matchesByName = groupByName(items.filter(await createUseFilter(files, toolContext)), names);
  const used = names
    .map((name) => ({ ...name, matches: selectUses(name, matchesByName.get(name.name) ?? []) }))
    .filter(({ matches }) => matches?.length !== 0);
  const listed = used
    .flatMap(({ matches, ...name }) =>
      matches ? [{ ...name, total: matches.length, uses: rankUses(matches).slice(0, MAX_USES) }] : [],
    )
    .slice(0, MAX_LISTED_NAMES);
  const texts = await git.readFiles(
    { repository, ref: sha, paths: listed.flatMap(({ uses }) => uses.map(({ path }) => path)) },
    signal,
  );
  return {
    isKnown: true,
    names: listed.map(({ name, path, change, total, uses }) => ({
      name: redact(name),
      path: redact(path),
      change,
      total,
      uses: maskMatches(uses, texts, { redact, sought: name }),
    })),
    omitted: changed.length - names.length + used.length - listed.length,
  };
}

/** Returns a predicate for lines of code that may be read and that the change did not write. */
async function createUseFilter(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<(match: LineMatch) => boolean> {
  const isReadable = await createReadableFilter(toolContext);
  const listAdded = (patch: string) =>
    parseDiffLines(patch).flatMap(({ text, line }) => (text.startsWith('+') ? [line] : []));
  const added = new Map(files.map(({ path, patch = '' }) => [path, new Set(listAdded(patch))]));
  const verdicts = new Map<string, boolean>();
  return ({ path, line, text }) => {
    if (!verdicts.has(path)) verdicts.set(path, isReadable(path) && classifyGenerated(path) === undefined);
    return verdicts.get(path) === true && isCode(text) && added.get(path)?.has(line) !== true;
  };
}

/** Groups by whole words. */
function groupByName(matches: readonly LineMatch[], names: readonly ChangedName[]): ReadonlyMap<string, LineMatch[]> {
  const byName = new Map(names.map(({ name }): [string, LineMatch[]] => [name, []]));
  for (const match of matches) {
    // `#total` is a private member, and `$total` a variable of PHP: both differ from `total`.
    for (const word of new Set(match.text.match(/#?[\w$]+/g))) byName.get(word)?.push(match);
  }
  return byName;
}

/** Returns undefined if the name is too common. */
function selectUses(
  { name, path, line, change, language, isLocal }: ChangedName,
  matches: readonly LineMatch[],
): LineMatch[] | undefined {
  const inReach = matches.filter((match) => (isLocal ? match.path === path : detectLanguage(match.path) === language));
  if (inReach.length > MAX_TOTAL) return undefined;
  const definitions = new Set(inReach.filter(({ text }) => parseDefinition(text, language)?.name === name));
  const namesakes = change === 'moved' ? [] : [...definitions].filter((match) => match.path !== path);
  if (namesakes.length > MAX_NAMESAKES) return undefined;
  // A top-level definition shadows the name in its file. A method of the same name is kept: it may be an override.
  const shadowed = new Set(
    namesakes.filter(({ text }) => /^(?!func \()\S/.test(text) && !text.includes('::')).map((match) => match.path),
  );
  return inReach.filter((match) =>
    match.path === path ? match.line !== line && !definitions.has(match) : !shadowed.has(match.path),
  );
}

function rankUses(matches: readonly LineMatch[]): LineMatch[] {
  const counts = new Map<string, number>();
  const ranked = matches.map((match) => {
    const isImport = IMPORT.test(match.text);
    const earlier = counts.get(match.path) ?? 0;
    if (!isImport) counts.set(match.path, earlier + 1);
    // Imports rank last, and the third use in a source file ranks like the first in a test.
    return { match, rank: (isImport ? MAX_TOTAL : earlier) + (isTestPath(match.path) ? 2 : 0) };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ match }) => match);
}
