import * as z from 'zod';
import { plural } from '#lib/plural.ts';
import { selectPaths } from '#roles/text/patterns/search-glob.ts';
import { countFitting, formatTextResult, INCOMPLETE_LIST_NOTE } from '../../../context/tools/tool-result.ts';
import { defineFileTool, NO_FILE_REFUSAL, PlaceSchema } from './file-tool.ts';

const MAX_ENTRIES = 200;

export const LIST_PATHS = defineFileTool(
  'Lists files. below: a directory, or a glob such as *.ts or src/**/*cart*. In a long list, directories are collapsed.',
  z.strictObject({ below: PlaceSchema.optional() }),
  async ({ below = '' }, { files, redact }) => {
    const { items, cut } = await files.listPaths();
    const paths = selectPaths(below, [...new Set(items)]);
    if (paths.length === 0)
      return cut ? { refusal: `No listed file matches. ${INCOMPLETE_LIST_NOTE}`, isUnreadable: true } : NO_FILE_REFUSAL;
    const entries = collapseDirectories(paths);
    const lines = entries.slice(0, MAX_ENTRIES).map(formatEntry);
    const shown = lines.slice(0, countFitting(lines.map(redact)));
    const notes = [
      ...(shown.length < entries.length ? [`The first ${shown.length} of ${entries.length}.`] : []),
      ...(shown.length < paths.length ? [`${paths.length} files in all. Pass a directory or a glob to see more.`] : []),
      ...(cut ? [INCOMPLETE_LIST_NOTE] : []),
    ];
    return { text: formatTextResult('PATHS', shown.join('\n'), redact, notes) };
  },
);

/** A file, or a directory with its files. */
interface Entry {
  readonly name: string;
  readonly paths: readonly string[];
}

/** Opens directories, the outer ones first, while their entries fit into the list. */
function collapseDirectories(paths: readonly string[]): readonly Entry[] {
  const entries = new Set<Entry>([{ name: '', paths }]);
  // The iteration includes the entries that it adds.
  for (const entry of entries) {
    if (entry.paths.length === 1) continue;
    const children = Map.groupBy(
      entry.paths,
      (path) => path.slice(0, path.indexOf('/', entry.name.length) + 1) || path,
    );
    if (entries.size > 1 && entries.size - 1 + children.size > MAX_ENTRIES) continue;
    entries.delete(entry);
    for (const [name, below] of children) entries.add({ name, paths: below });
  }
  const sorted = [...entries].sort((a, b) => (a.name < b.name ? -1 : 1));
  // If the list is truncated, directories say more than files.
  return sorted.length > MAX_ENTRIES ? sorted.sort((a, b) => b.paths.length - a.paths.length) : sorted;
}

function formatEntry({ name, paths }: Entry): string {
  return paths.length === 1 ? paths.join() : `${name} (${plural(paths.length, 'file')})`;
}
