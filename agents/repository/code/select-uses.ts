import type { LineMatch } from '#roles/ports/code/git-reader.ts';
import type { ChangedName } from './changed-names.ts';
import { detectLanguage, parseDefinition } from './definitions.ts';
import { isNamedAfter, listManifests, toDirectory } from './modules.ts';
import { classifyLine, listReferences, type Use } from './rank-uses.ts';
import { type Resolver, type Target, VERDICTS, type Verdict } from './resolver.ts';
import { isRuby } from './ruby-namespaces.ts';

/** Files that are read to see which definition their lines mean. The names share them. */
export const MAX_READ_FILES = 400;
/** A name with more uses, or a method with more definitions in other files, is too common for a list to be useful. */
const MAX_TOTAL = 300;
const MAX_NAMESAKES = 5;
/** `const total = require('./total')` defines nothing. */
const IMPORTED = /= (?:require|await import)\(/;

/** Returns the lines with a changed name in the files that could use it. */
export function listLines(changed: ChangedName, matches: readonly LineMatch[]): Use[] {
  const { name, path, language, isLocal } = changed;
  return matches
    .filter((match) => (isLocal ? match.path === path : detectLanguage(match.path) === language))
    .map((match): Use => ({ ...match, kind: classifyLine(match, name) }))
    .filter((use) => isWorthListing(use, changed));
}

/** Each name gets one file before any gets a second, and first those whose lines point to its definition. */
export function selectFiles(lines: ReadonlyMap<ChangedName, readonly Use[]>): string[] {
  const queue = [...lines].flatMap(([{ name, path, owner }, uses]) => {
    const isNear = (use: Use) =>
      toDirectory(use.path) === toDirectory(path) ||
      listReferences(use, name).some(
        ({ qualifier }) => qualifier && (qualifier.word === owner?.name || isNamedAfter(path, qualifier.word)),
      );
    const paths = new Set([...uses.filter(isNear), ...uses].map((use) => use.path));
    return [...paths].map((each, turn) => ({ path: each, turn }));
  });
  const own = [...lines.keys()].flatMap(({ path, language }) => [path, ...listManifests(path, language)]);
  const others = queue.sort((a, b) => a.turn - b.turn).map(({ path }) => path);
  return [...new Set([...own, ...others])].slice(0, MAX_READ_FILES);
}

interface Surroundings {
  readonly changedPaths: ReadonlySet<string>;
  readonly texts: ReadonlyMap<string, string>;
  readonly resolver: Resolver;
}

/** @returns `isUnclear` if lines that are not among the uses may mean the definition all the same */
export function selectUses(
  changed: ChangedName,
  inReach: readonly Use[],
  { changedPaths, resolver, texts }: Surroundings,
): { readonly uses: readonly Use[]; readonly isUnclear: boolean } {
  const { name, path, line, change, language, owner } = changed;
  const inCode = inReach.filter(({ kind }) => kind !== 'mention');
  const isDefinition = ({ text }: Use) => parseDefinition(text, language)?.name === name && !IMPORTED.test(text);
  const definitions = new Set(inCode.filter(isDefinition));
  const namesakes = change === 'moved' ? [] : [...definitions].filter((match) => match.path !== path);
  // A top-level definition shadows the name in its file. A method of the same name is kept: it may be an override.
  const shadowed = new Set(
    namesakes.filter(({ text }) => /^(?!func \()\S/.test(text) && !text.includes('::')).map((match) => match.path),
  );
  const withNamesake = new Set(namesakes.map((match) => match.path));
  // A file with a method of the same name means that one, unless it calls the name on another object.
  const word = RegExp.escape(name);
  const onOtherObject = new RegExp(`(?<!\\b(?:this|self))(?:\\.|->${isRuby(language) ? '|::' : ''})${word}\\b`);
  // So does a file with a parameter or a variable of that name, unless it calls the name.
  const parameter = new RegExp(`\\b(?:def|function|fn|fun)\\b.*[(,] *[*&]*${word} *[,):=]`);
  const variable = new RegExp(`^\\s+(?:(?:var|let|const) )?${word} :?= `);
  const bindings = inCode.filter((use) => parameter.test(use.text) || (use.path !== path && variable.test(use.text)));
  const withVariable = new Set(bindings.map((use) => use.path));
  const isNamesake = (use: Use) =>
    use.kind !== 'mention' &&
    !onOtherObject.test(use.text) &&
    (withNamesake.has(use.path) || (use.kind === 'reference' && withVariable.has(use.path)));
  // An import says nothing that a use in the same file does not, and the diff shows the uses that changed.
  const using = new Set(inCode.filter(({ kind }) => kind !== 'import').map((use) => use.path));
  const isImplied = (use: Use) => using.has(use.path) || (changedPaths.has(use.path) && !isGone(changed));
  const target: Target = { ...changed, namesakes: [...withNamesake] };
  const judge = (use: Use): Verdict => {
    if (use.kind === 'mention') return 'possible';
    if (!texts.has(use.path)) return 'unlikely';
    // A new body demands nothing of an override.
    if (definitions.has(use) && (owner === undefined || change === 'body')) return 'other';
    // A method in a file that names the class may be an override.
    if (definitions.has(use)) return resolver.namesOwner(use.path, target) ? 'possible' : 'unlikely';
    const verdicts = listReferences(use, name).map((reference) => resolver.judge(reference, target));
    const verdict = VERDICTS.find((each) => verdicts.includes(each)) ?? 'other';
    return verdict === 'possible' && owner !== undefined && withNamesake.size > MAX_NAMESAKES ? 'unlikely' : verdict;
  };
  const isShadowed = (use: Use) => shadowed.has(use.path) && !onOtherObject.test(use.text);
  const judged = inReach
    .filter((use) => (use.path === path ? use.line !== line && !definitions.has(use) : !isShadowed(use)))
    .filter((use) => !(use.kind === 'import' && isImplied(use)))
    .map((use) => ({ use, verdict: judge(use) }));
  const uses = judged
    .filter(({ verdict }) => verdict === 'sure' || verdict === 'possible')
    .map(({ use }): Use => (isNamesake(use) ? { ...use, kind: 'namesake' } : use));
  if (uses.filter(({ kind }) => kind !== 'mention').length > MAX_TOTAL) return { uses: [], isUnclear: true };
  return { uses, isUnclear: judged.some(({ verdict }) => verdict === 'unlikely') };
}

function isGone({ change }: ChangedName): boolean {
  return change === 'removed' || change === 'moved';
}

/** A string can refer to a definition, as in reflection or a mock. That matters only if the definition is gone. */
export function isWorthListing({ kind, text }: Use, changed: ChangedName): boolean {
  if (kind !== 'mention') return true;
  const word = RegExp.escape(changed.name);
  const inProse = new RegExp(`\\w ${word}(?![\\w(])|\\b${word} \\w`);
  return isGone(changed) && !inProse.test(text);
}
