import { filterInTurns, flatMapInTurns } from '#lib/turns.ts';
import type { CodePlace } from '#protocols/work/code-place.ts';
import type { LineMatch } from '#roles/ports/code/git-reader.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { revertPatch, splitLines } from '#roles/text/diff/hunks.ts';
import { classifyUnnamed, rankFiles } from '#roles/text/diff/rank.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { GatedGit } from '../../context/gate/gate-git.ts';
import { createReadableFilter, filterSourceLines } from '../../context/task/reviewed-paths.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { type Call, listCalls } from './calls.ts';
import { isLocalDefinition, isTestPath } from './changed-names.ts';
import { selectLeadingFiles } from './changed-sources.ts';
import {
  detectLanguage,
  findEnclosing,
  findEnd,
  findOwner,
  type Language,
  parseDefinition,
  parseDefinitionAt,
} from './definitions.ts';
import { mayHoldPrivateKey } from './mask-matches.ts';
import { isNamedAfter, listManifests, toDirectory } from './modules.ts';
import { isCompound, isSelf, Resolver } from './resolver.ts';
import { findNamespace } from './ruby-namespaces.ts';

/** A function that changed lines call. */
export interface Callee {
  readonly place: CodePlace;
  /** The changed files that call it. */
  readonly callers: readonly string[];
  /** With a line that names its place. Masked, but untrusted. */
  readonly text: string;
}

/** The files that were read, at one commit. */
interface Version {
  readonly isBase: boolean;
  readonly readLines: (path: string) => readonly string[];
  readonly resolver: Resolver;
}

type Site = Pick<LineMatch, 'path' | 'line'>;

/** What precedes the name in a definition. Searching for the names alone would find all their uses. */
const KEYWORD = String.raw`(def|function\*?|func|fn|fun|const|let|var) (self\.|\([^)]*\) )?`;
/** Lines that may define a function without a keyword, in the languages that allow it. */
const WITHOUT_KEYWORD: Partial<Record<Language['family'], (names: string) => string>> = {
  javascript: (names) => `^[[:space:]]+([a-z]+ )*${names}([(]|(<.*>[(]|[(]| = |: ).*[{(])[[:space:]]*$`,
  other: (names) => String.raw`^[^=(.]*${names} ?\(([^;]*|.*\{.*\}[[:space:]]*)$`,
};
const MAX_CALLS = 60;
/** Definitions of one name whose files are read, the nearest first. */
const MAX_CANDIDATES = 5;
const MAX_LINES = 40;
/** Of all the functions in one prompt. */
export const MAX_CHARS = 4_000;

/**
 * Returns the short functions of the repository that added or removed lines call, the most important first.
 * @throws MeshError of `git`
 */
export async function findCallees(files: readonly ChangedFile[], toolContext: ToolContext): Promise<readonly Callee[]> {
  const { repository, ref, git, redact, signal } = toolContext;
  if (git === undefined) return [];
  const isReadable = await createReadableFilter(toolContext);
  const isSource = ({ path, previousPath = path, isNamed }: ChangedFile) =>
    [path, previousPath].every((path) => isReadable(path) && !isTestPath(path) && !classifyUnnamed({ path, isNamed }));
  const sources = rankFiles(await filterInTurns(files, isSource));
  const calls = await listCalls(sources, MAX_CALLS);
  if (calls.length === 0) return [];
  const definitions = (await grepDefinitions(calls, toolContext, git)).filter(({ path }) => !isTestPath(path));
  const matches = await filterSourceLines(definitions, toolContext);
  const candidates = new Map(calls.map((call) => [call, selectCandidates(call, matches)]));
  const paths = [...candidates].flatMap(([call, sites]) =>
    [call, ...sites].flatMap(({ path }) => [path, ...listManifests(path, call.language)]),
  );
  const removing = selectLeadingFiles(sources.filter(({ deletions }) => deletions > 0));
  const read = [...new Set([...paths, ...removing.map(({ path }) => path)])];
  const texts = await git.readFiles({ repository, ref, paths: read }, signal);
  const [head, base] = [toVersion(texts, false), toVersion(await revertTexts(texts, removing), true)];
  const removed = await listRemovedDefinitions(removing, base, calls);
  const found = calls.flatMap((call) => {
    const caller = call.isRemoved ? base : head;
    const gone = call.isRemoved ? (removed.get(call.name) ?? []) : [];
    const current = resolveCall(call, candidates.get(call) ?? [], caller, head);
    const [sites, version] = current.length > 0 ? [current, head] : [resolveCall(call, gone, caller, base), base];
    return sites.flatMap((site) => readFunction(site, version) ?? []).map((each) => ({ ...each, call }));
  });
  const ranked = found.toSorted(
    (a, b) => Number(a.call.isKept) - Number(b.call.isKept) || a.text.length - b.text.length,
  );
  return [...Map.groupBy(ranked, ({ text }) => text).values()].flatMap((same) =>
    same.slice(0, 1).map(({ place, text }) => ({
      place,
      callers: same.map(({ call }) => call.path),
      text: redact(cleanPlain(text).value),
    })),
  );
}

/** A search that was truncated still finds some definitions. */
async function grepDefinitions(calls: readonly Call[], { repository, ref, signal }: ToolContext, git: GatedGit) {
  const searches = [...Map.groupBy(calls, ({ language }) => language)].map(async ([language, own]) => {
    const names = `(${[...new Set(own.map(({ name }) => name.replaceAll('$', '\\$')))].join('|')})`;
    const forms = [`${KEYWORD}${names}([^A-Za-z0-9_]|$)`, WITHOUT_KEYWORD[language.family]?.(names)];
    const paths = language.extensions.map((extension) => `*.${extension}`);
    const pattern = forms.filter(Boolean).join('|');
    const { items } = await git.grep({ repository, ref, pattern, syntax: 'regex', paths }, signal);
    return items.flatMap((match) => {
      // The line alone does not show whether `name(` starts a call or a method: `resolveCall` decides.
      const line = language.family === 'javascript' ? match.text.replace(/\(\s*$/, '() {') : match.text;
      const definition = parseDefinition(match.text, language) ?? parseDefinition(line, language);
      const isLocal = isLocalDefinition(match.text, match.path, language);
      return definition?.kind === 'function' ? [{ ...match, name: definition.name, language, isLocal }] : [];
    });
  });
  return (await Promise.all(searches)).flat();
}

function selectCandidates(call: Call, matches: Awaited<ReturnType<typeof grepDefinitions>>): Site[] {
  const measureDistance = ({ path }: Site) =>
    [
      path === call.path,
      isNamedAfter(path, call.qualifier?.word ?? ''),
      toDirectory(path) === toDirectory(call.path),
      true,
    ].indexOf(true);
  return matches
    .filter(({ name, language }) => name === call.name && language === call.language)
    .filter(({ path, isLocal }) => !isLocal || path === call.path)
    .sort((a, b) => measureDistance(a) - measureDistance(b))
    .slice(0, MAX_CANDIDATES);
}

function toVersion(texts: ReadonlyMap<string, string>, isBase: boolean): Version {
  const lines = new Map<string, readonly string[]>();
  const readLines = (path: string) => lines.getOrInsertComputed(path, () => splitLines(texts.get(path) ?? ''));
  return { isBase, readLines, resolver: new Resolver(texts) };
}

async function revertTexts(texts: ReadonlyMap<string, string>, files: readonly ChangedFile[]) {
  const reverted = await flatMapInTurns(files, ({ path, patch = '' }) => {
    const lines = revertPatch(patch, splitLines(texts.get(path) ?? '')) ?? [];
    return [[path, lines.join('\n')] as const];
  });
  return new Map([...texts, ...reverted]);
}

/** Returns by name where the changed files defined what removed lines call. */
async function listRemovedDefinitions(files: readonly ChangedFile[], base: Version, calls: readonly Call[]) {
  const names = new Set(calls.filter(({ isRemoved }) => isRemoved).map(({ name }) => name));
  const sites = await flatMapInTurns(files, ({ path, patch = '' }) => {
    const language = detectLanguage(path);
    return flatMapInTurns(patch.split('\n'), (row) => {
      const name = language && row.startsWith('-') ? parseDefinition(row.slice(1), language)?.name : undefined;
      if (name === undefined || !names.has(name)) return [];
      return [{ name, path, line: base.readLines(path).indexOf(row.slice(1)) + 1 }];
    });
  });
  return Map.groupBy(sites, ({ name }) => name);
}

/** Returns the definition that a call means, with its overloads; none if that is unclear. */
function resolveCall(call: Call, sites: readonly Site[], caller: Version, defining: Version): Site[] {
  const { name, language, qualifier } = call;
  const definitions = sites.flatMap((site) => {
    const lines = defining.readLines(site.path);
    const isFunction = parseDefinitionAt(lines, site.line - 1, language)?.kind === 'function';
    return isFunction ? [{ ...site, owner: findOwner(lines, site.line - 1, language) }] : [];
  });
  const byVerdict = Map.groupBy(definitions, ({ path, line, owner }) => {
    const namespace = findNamespace(defining.readLines(path), line - 1, language);
    const namesakes = definitions.map((each) => each.path).filter((each) => each !== path);
    return caller.resolver.judge(call, { name, path, language, owner, namespace, namesakes });
  });
  // A short method name on an unknown object or an unknown base class is more likely that of a library.
  const mayGuess = qualifier === undefined || isCompound(name);
  const likely = byVerdict.get('sure') ?? (mayGuess ? byVerdict.get('possible') : undefined) ?? [];
  const around = findEnclosing(caller.readLines(call.path), call.index, call.text, language).map((each) => each.name);
  const inFile = qualifier === undefined || isSelf(qualifier) ? likely.filter(({ path }) => path === call.path) : [];
  const inClass = inFile.filter(({ owner }) => around.includes(owner?.name ?? ''));
  const nearest = [inClass, inFile, likely].find(({ length }) => length > 0) ?? [];
  return new Set(nearest.map(({ path, owner }) => `${path} ${owner?.name}`)).size === 1 ? nearest : [];
}

function readFunction({ path, line }: Site, { readLines, isBase }: Version): Omit<Callee, 'callers'> | undefined {
  const lines = readLines(path);
  const end = findEnd(lines, line - 1);
  if (end - line >= MAX_LINES || lines.some(mayHoldPrivateKey)) return undefined;
  const heading = `=== ${path}:${line}-${end}${isBase ? ' (before the change)' : ''}`;
  return {
    place: { path, from: line, to: end, ...(isBase && { isBase }) },
    text: [heading, ...lines.slice(line - 1, end)].join('\n'),
  };
}
