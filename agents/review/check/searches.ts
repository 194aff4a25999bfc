import { sumBy } from '#lib/sum.ts';
import { findEnd } from '../../repository/code/definitions.ts';
import type { Remark } from '../remarks/remarks.ts';
import { getFindingText, listFindingPaths } from './cited-code.ts';
import { listCodeNames, listPossibleNames } from './mentions.ts';
import { type EvidenceSource, type LinesAtCommit, readShownLines } from './source.ts';

/** All lines of a file that have a name, or all its imports. Unlike an excerpt, it can show that something is absent. */
export interface Search {
  readonly remark: string;
  /** The result, as the model reads it. */
  readonly summary: string;
  readonly places: readonly LinesAtCommit[];
  readonly chars: number;
  readonly rank: number;
}

/** A finding about a missing name usually has that name in its title. */
const RANK = { title: 0, imports: 1, detail: 2 } as const;
const MAX_NAMES_PER_FINDING = 8;
/** A search with more matches is omitted. */
export const MAX_MATCHES = 100;
const IMPORT =
  /^\s*(?:import[ ({]|from \S+ import |(?:(?:pub )?use|using|#?include|require\w*) [^(]|export \* )|\brequire\(['"]/;

/** Searches the files of findings for the names that they are about. The most useful and smallest come first. */
export async function rankSearches(remarks: readonly Remark[], source: EvidenceSource): Promise<Search[]> {
  const searches: Search[] = [];
  for (const remark of remarks) {
    const names = await listNames(remark, source);
    for (const path of names.length === 0 ? [] : await listFindingPaths(remark, source)) {
      const lines = await readShownLines({ path, head: remark.head }, source);
      // Nothing is known about a file that cannot be read whole.
      if (lines.length > 0) searches.push(...searchFile(remark, names, path, lines));
    }
  }
  return searches.sort((a, b) => a.rank - b.rank || a.chars - b.chars);
}

/** A search that does not fit is omitted whole, because a part of it proves nothing. */
export function selectSearches(ranked: readonly Search[], maxChars: number): Search[] {
  const selected = new Map<string, Search>();
  let remaining = maxChars;
  for (const search of ranked) {
    if (search.chars > remaining || selected.has(search.summary)) continue;
    selected.set(search.summary, search);
    remaining -= search.chars;
  }
  return [...selected.values()];
}

/** Returns the names that a finding shares with its lines, and those that its title spells like code. */
async function listNames(remark: Remark, source: EvidenceSource): Promise<string[]> {
  const { path = '', head, title, line, fix } = remark;
  if (!source.files.some((file) => file.path === path)) return [];
  const lines =
    line === undefined ? [] : (await readShownLines({ path, head }, source)).slice(line - 1, fix?.endLine ?? line);
  const known = listPossibleNames([...lines, ...listCodeNames(title)].join('\n'));
  return [...listPossibleNames(getFindingText(remark))]
    .filter((name) => known.has(name))
    .slice(0, MAX_NAMES_PER_FINDING);
}

function searchFile(
  { id, head, title }: Remark,
  names: readonly string[],
  path: string,
  lines: readonly string[],
): Search[] {
  const search = (subject: string, rank: number, pattern: RegExp): Search[] => {
    const found = lines.flatMap((text, index) => (pattern.test(text) ? index + 1 : []));
    if (found.length > MAX_MATCHES) return [];
    const places = found.map((from) => ({
      path,
      head,
      from,
      to: pattern === IMPORT ? findEnd(lines, from - 1) : from,
    }));
    const summary = `${path} at ${head.slice(0, 7)}, lines with ${subject}: ${found.join(', ') || 'none'}`;
    const rows = [summary, ...places.flatMap(({ from, to }) => lines.slice(from - 1, to))];
    return [{ remark: id, summary, places, chars: sumBy(rows, (row) => row.length + '1234\t \n...\n'.length), rank }];
  };
  const inTitle = listPossibleNames(title);
  return [
    ...names.flatMap((name) =>
      search(`\`${name}\``, inTitle.has(name) ? RANK.title : RANK.detail, new RegExp(`\\b${name}\\b`)),
    ),
    ...search('imports', RANK.imports, IMPORT),
  ];
}
