import * as z from 'zod';
import type { ChangedFile, Listing } from '#roles/ports/forge/forge.ts';
import { filterReadableFiles, filterReviewedFiles } from '../../../context/task/reviewed-paths.ts';
import type { ToolRefusal } from '../../../context/task/tool-refusal.ts';
import { formatDiffPage } from '../../../repository/diff/page-text.ts';
import { type DiffPage, listHiddenFiles, nextPage, type PageOptions } from '../../../repository/diff/pages.ts';
import { defineFileTool } from './file-tool.ts';

/** About 6 000 tokens. */
export const PART_BYTES = 18_000;
/** More parts than any agent reads. */
export const MAX_PARTS = 100;

export const READ_DIFF = defineFileTool(
  'Reads the whole change as a diff against its base, with the line numbers of the new version. A large diff comes in parts. Not needed for what the prompt already shows.',
  z.strictObject({ part: z.int().min(1).max(MAX_PARTS).optional() }),
  async ({ part = 1 }, context) => {
    const { files, workingFiles, redact } = context;
    const { items: all, cut } = await files.listChanges();
    const items = await (workingFiles ? filterReadableFiles : filterReviewedFiles)(all, context);
    if (items.length === 0) return { refusal: 'There are no changed files.', isUnreadable: cut };
    const shown = formatDiffPart({ items, cut }, part, { bytes: PART_BYTES, redact });
    return 'refusal' in shown ? shown : { text: shown.text };
  },
);

/** Divides a diff into parts, and fences one of them. @param part from 1 */
export function formatDiffPart(
  { items, cut }: Listing<ChangedFile>,
  part: number,
  { bytes, redact, notes: first = [] }: PageOptions & { readonly notes?: readonly string[] },
): { readonly text: string; readonly page: DiffPage } | ToolRefusal {
  const pages: DiffPage[] = [];
  while (pages.at(-1)?.isLast !== true && pages.length < MAX_PARTS) {
    pages.push(nextPage(items, pages.at(-1)?.cursor ?? {}, { bytes, redact }));
  }
  const page = pages[part - 1];
  if (page === undefined) return { refusal: `There are only ${pages.length} parts.` };
  const notes = [
    ...first,
    `Part ${part} of ${pages.length}; ${items.length} files.`,
    ...(pages.at(-1)?.isLast ? [] : ['The change is larger than all parts together.']),
    ...(cut ? ['The forge did not list all files.'] : []),
  ];
  const lists = { 'Not shown': listHiddenFiles(items) };
  return { text: formatDiffPage('DIFF', page, { notes, lists, redact }), page };
}
