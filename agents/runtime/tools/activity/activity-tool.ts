import * as z from 'zod';
import { truncate } from '#lib/truncate.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { ChangedFile, Listing, RepositoryActivity } from '#roles/ports/forge/forge.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { GatedForge } from '../../../context/gate/forge-methods.ts';
import { filterReadableFiles } from '../../../context/task/reviewed-paths.ts';
import { getEventTime, type ToolContext } from '../../../context/task/tool-context.ts';
import type { Tool } from '../../../context/tools/tool.ts';
import { countFitting, formatTextResult, INCOMPLETE_LIST_NOTE } from '../../../context/tools/tool-result.ts';
import type { FileOutcome } from '../files/file-tool.ts';
import { formatDiffPart, MAX_PARTS, PART_BYTES } from '../files/read-diff.ts';
import { defineReadTool } from '../read-tools.ts';

const MAX_PAGE_ROWS = 100;
const MAX_QUERY_CHARS = 200;
const MAX_FIELD_CHARS = 200;

export const QuerySchema = z.string().max(MAX_QUERY_CHARS).optional();
export const SkipSchema = z.int().min(0).max(1_000_000).optional();
export const DiffPartSchema = z.int().min(1).max(MAX_PARTS).optional();

const DAYS_AGO = /^\d{1,4}d$/;
const DateSchema = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);
export const TimeSchema = z
  .string()
  .refine((text) => text === '' || DAYS_AGO.test(text) || DateSchema.safeParse(text).success, {
    message: 'must be like 7d, 2026-03-01 or 2026-03-01T12:00:00Z',
  })
  .optional();

export interface ActivityContext extends ToolContext {
  readonly forge: GatedForge;
  readonly activity: RepositoryActivity;
}

/** Defines a tool that reads beyond the event's subject, but only in its repository. */
export function defineActivityTool<A>(
  description: string,
  schema: z.ZodType<A>,
  read: (args: A, context: ActivityContext) => Promise<FileOutcome>,
): Tool {
  return defineReadTool(description, schema, async (args, toolContext, forge) => {
    const activity = await forge.activity?.({ repository: toolContext.repository }, toolContext.signal);
    if (activity === undefined) return { refusal: 'The repository was renamed or transferred.', isUnreadable: true };
    return read(args, { ...toolContext, forge, activity });
  });
}

/** Days count from the event, so that all pages and attempts cover the same period. */
export function parseTime(text: string | undefined, context: ToolContext): number | undefined {
  if (!text) return undefined;
  return DAYS_AGO.test(text) ? getEventTime(context) - Number.parseInt(text, 10) * DAY_MS : Date.parse(text);
}

export function formatTime(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, '');
}

/** Masks a text before it is truncated, because a partial secret is not recognised. */
export function formatField(text: string, { redact }: ToolContext): string {
  return truncate(redact(cleanPlain(text).value).replaceAll(/\s+/g, ' ').trim(), MAX_FIELD_CHARS);
}

export function splitWords(query = ''): string[] {
  return [...new Set(query.toLowerCase().match(/[\p{L}\p{M}\p{N}_]+/gu))];
}

/**
 * Returns the items with any of the words. Rare words count most, and twice in the first line. Only masked text
 * matches, so that no search confirms a guessed secret.
 */
export function rankByWords<T>(
  items: readonly T[],
  words: readonly string[],
  toText: (item: T) => string,
  { redact }: ToolContext,
): readonly T[] {
  if (words.length === 0) return items;
  const rows = items.map((item) => ({ item, text: redact(cleanPlain(toText(item)).value).toLowerCase(), score: 0 }));
  for (const word of words) {
    const matches = rows.filter(({ text }) => text.includes(word));
    const weight = Math.log(1 + rows.length / matches.length);
    for (const row of matches) row.score += row.text.split('\n', 1).join().includes(word) ? 2 * weight : weight;
  }
  return rows
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ item }) => item);
}

/** Fences one page of a list. @param formatRow returns masked text */
export function formatPage<T>(
  label: string,
  { items, cut }: Listing<T>,
  formatRow: (item: T) => string,
  {
    skip = 0,
    size = MAX_PAGE_ROWS,
    notes = [],
  }: { readonly skip?: number; readonly size?: number; readonly notes?: readonly string[] },
): string {
  const rows = items.slice(skip, skip + size).map(formatRow);
  const shown = rows.slice(0, countFitting(rows));
  const last = skip + shown.length;
  const total = `${cut ? 'at least ' : ''}${items.length}`;
  const all = [
    shown.length === 0 ? `${label}: ${total} in all.` : `${label}: ${skip + 1} to ${last} of ${total}.`,
    ...(last < items.length ? [`Continue with skip ${last}.`] : []),
    ...(cut ? [`${INCOMPLETE_LIST_NOTE} Narrow the filters, or say so in your answer.`] : []),
    ...notes,
  ];
  return shown.length === 0 ? all.join('\n') : formatTextResult(label, shown.join('\n'), (text) => text, all);
}

/** Lists the files of a change outside the exclusions, or shows one part of their diff. */
export async function formatChange(
  { items: all, cut }: Listing<ChangedFile>,
  { diff, skip }: { readonly diff?: number; readonly skip?: number },
  context: ToolContext,
): Promise<FileOutcome> {
  const items = await filterReadableFiles(all, context);
  const notes = items.length < all.length ? ['Files that the settings of the repository exclude are omitted.'] : [];
  if (diff !== undefined && items.length > 0) {
    const part = formatDiffPart({ items, cut }, diff, { bytes: PART_BYTES, redact: context.redact, notes });
    return 'refusal' in part ? part : { text: part.text };
  }
  const formatRow = ({ status, path, additions, deletions }: ChangedFile) =>
    `${status} ${formatField(path, context)} +${additions} -${deletions}`;
  return { text: formatPage('FILES', { items, cut }, formatRow, { skip, notes }) };
}
