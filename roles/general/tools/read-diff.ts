import * as z from 'zod';
import { fetchChangedFiles } from '../diff/changed-files.ts';
import { formatDiffPage } from '../diff/page-text.ts';
import { type DiffPage, listHiddenFiles, nextPage } from '../diff/pages.ts';
import { defineReadTool } from './read-tools.ts';

/** About 6 000 tokens. */
const PART_BYTES = 18_000;
/** More parts than any agent reads. */
const MAX_PARTS = 100;

export const READ_DIFF = defineReadTool(
  'Reads the whole change that the event is about as a diff, the most relevant files first. Each line starts with its number in the new version. Large diffs are split into parts. Not needed for what the prompt already shows.',
  z.strictObject({ part: z.int().min(1).max(MAX_PARTS).optional() }),
  async ({ part = 1 }, toolContext, forge) => {
    const { redact } = toolContext;
    const { items, cut } = await fetchChangedFiles(toolContext, forge);
    if (items.length === 0) return { refusal: 'The forge reports no changed files.' };
    const pages: DiffPage[] = [];
    while (pages.at(-1)?.isLast !== true && pages.length < MAX_PARTS) {
      pages.push(nextPage(items, pages.at(-1)?.cursor ?? {}, { bytes: PART_BYTES, redact }));
    }
    const page = pages[part - 1];
    if (page === undefined) return { refusal: `There are only ${pages.length} parts.` };
    const notes = [
      `Part ${part} of ${pages.length}; ${items.length} files.`,
      ...(pages.at(-1)?.isLast ? [] : ['The change is larger than all parts together.']),
      ...(cut ? ['The forge did not list all files.'] : []),
    ];
    return formatDiffPage('DIFF', page, { notes, lists: { 'Not shown': listHiddenFiles(items) }, redact });
  },
);
