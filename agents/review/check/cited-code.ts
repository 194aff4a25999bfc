import { splitLines } from '#roles/text/diff/hunks.ts';
import { detectLanguage, findEnd, parseDefinition } from '../../repository/code/definitions.ts';
import type { Remark } from '../remarks/remarks.ts';
import { listCitations, listCodeNames, listFileNames } from './mentions.ts';
import { type EvidenceSource, type LinesAtCommit, readVersion } from './source.ts';

/** The check reads only this much of a finding's detail. */
export const MAX_FINDING_CHARS = 1_500;
const CITED_CONTEXT_LINES = 5;
const MAX_CITED_LINES = 40;
/** Files that are searched for the names in one finding, besides its own. */
const MAX_NAMED_FILES = 3;

export function getFindingText({ title, detail }: Remark): string {
  return `${title}\n${detail.slice(0, MAX_FINDING_CHARS)}`;
}

/** Returns the lines that findings cite, and then the definitions that they name. Each gets one before any gets a second. */
export async function locateCitedCode(remarks: readonly Remark[], source: EvidenceSource): Promise<LinesAtCommit[]> {
  const collect = async (locate: typeof locateCitations) =>
    (await Promise.all(remarks.map((each) => locate(each, source))))
      .flatMap((places) => places.map((place, turn) => ({ place, turn })))
      .sort((a, b) => a.turn - b.turn)
      .map(({ place }) => place);
  const all = [...(await collect(locateCitations)), ...(await collect(locateNamedDefinitions))];
  return [...new Map(all.map((place) => [JSON.stringify(place), place])).values()];
}

async function locateCitations(remark: Remark, source: EvidenceSource): Promise<LinesAtCommit[]> {
  const { head } = remark;
  const text = getFindingText(remark);
  const own = await resolvePaths(remark.path === undefined ? [] : [remark.path], source);
  const places: LinesAtCommit[] = [];
  for (const citation of listCitations(text)) {
    const from = citation.from - CITED_CONTEXT_LINES;
    const to = Math.min(Math.max(citation.from, citation.to) + CITED_CONTEXT_LINES, from + MAX_CITED_LINES - 1);
    const named = await resolvePaths(citation.files, source, remark.path);
    const implied = named.length > 0 ? [] : (await resolvePaths(citation.before, source, remark.path)).slice(0, 1);
    const paths = new Set([...named, ...implied, ...(citation.mayBeOwn ? own : [])]);
    places.push(...Array.from(paths, (path) => ({ path, head, from, to })));
  }
  return places;
}

/** Returns the finding's file, and the first files that it names. */
export async function listFindingPaths(remark: Remark, source: EvidenceSource): Promise<ReadonlySet<string>> {
  const own = await resolvePaths(remark.path === undefined ? [] : [remark.path], source);
  const named = await resolvePaths(listFileNames(getFindingText(remark)), source);
  return new Set([...own, ...named.slice(0, MAX_NAMED_FILES)]);
}

async function locateNamedDefinitions(remark: Remark, source: EvidenceSource): Promise<LinesAtCommit[]> {
  const { head } = remark;
  const names = listCodeNames(getFindingText(remark));
  if (names.size === 0) return [];
  const places: LinesAtCommit[] = [];
  for (const path of await listFindingPaths(remark, source)) {
    const lines = splitLines((await readVersion({ path, head }, source)) ?? '');
    places.push(...locateDefinitions(path, lines, names).map((range) => ({ path, head, ...range })));
  }
  return places;
}

/** Returns the lines of the definitions with these names; of a long one, its start. */
export function locateDefinitions(path: string, lines: readonly string[], names: ReadonlySet<string>) {
  const language = detectLanguage(path);
  if (language === undefined) return [];
  const candidates = [...names];
  return lines.flatMap((line, index) => {
    const name = candidates.some((each) => line.includes(each)) ? parseDefinition(line, language)?.name : undefined;
    if (name === undefined || !names.has(name)) return [];
    return [{ from: index + 1, to: Math.min(findEnd(lines, index), index + MAX_CITED_LINES) }];
  });
}

/** A name may be the end of a path. If several paths end like that, it means `own`, the changed one, or else none. */
export async function resolvePaths(
  names: readonly string[],
  { files, listPaths }: EvidenceSource,
  own?: string,
): Promise<string[]> {
  const isChanged = (path: string) => files.some((file) => file.path === path);
  const paths = names.every(isChanged) ? names : await listPaths();
  return names.flatMap((written) => {
    const name = written.replace(/^\.\//, '');
    const matches = paths.filter((each) => each === name || each.endsWith(`/${name}`));
    if (matches.includes(name)) return [name];
    if (own !== undefined && matches.includes(own)) return [own];
    const likely = matches.length > 1 ? matches.filter(isChanged) : matches;
    return likely.length === 1 ? likely : [];
  });
}
