import * as z from 'zod';
import { truncateWithCount } from '#lib/truncate.ts';
import { withoutTrailer } from '#protocols/effects/marker.ts';
import type { LineChange, LineCommit } from '#roles/ports/code/git-reader.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';
import {
  defineFileTool,
  type FileContext,
  type FileOutcome,
  LineSchema,
  PathSchema,
  refuseExcluded,
  refuseGitFailure,
} from './file-tool.ts';

export const MAX_COMMITS = 10;
const MAX_MESSAGE_CHARS = 1_000;
/** Limits of the change of one commit. */
const MAX_ROWS = 60;
const MAX_ROW_CHARS = 200;
const CONTEXT_ROWS = 3;

export const LINE_HISTORY = defineFileTool(
  'Blame and log: lists the commits that changed line (up to toLine), newest first, the first five with their diff of these lines. Without line: those that changed the file, without diffs.',
  z.strictObject({ path: PathSchema, line: LineSchema.optional(), toLine: LineSchema.optional() }),
  async ({ path, line, toLine }, context) => {
    if (!context.isReadable(path)) return refuseExcluded(path);
    const to = toLine ?? line;
    const lines = to === undefined ? undefined : { from: line ?? 1, to: Math.max(line ?? 1, to) };
    const read = async (): Promise<FileOutcome> => {
      const { items, cut } = await context.files.listCommits({ path, lines, limit: MAX_COMMITS });
      if (items.length === 0 && !cut) return { refusal: `No commit has ${lines ? 'these lines' : 'this path'}.` };
      const commits = items.map((commit) => formatCommit(commit, context)).join('\n\n');
      const notes = cut ? ['The history is truncated: there may be older commits.'] : [];
      return { text: formatTextResult('COMMITS', commits, context.redact, notes) };
    };
    return refuseGitFailure(read(), context);
  },
);

function formatCommit({ sha, date, message, change }: LineCommit, context: FileContext): string {
  const text = truncateWithCount(context.redact(cleanPlain(withoutTrailer(message)).value), MAX_MESSAGE_CHARS);
  const head = `commit ${sha.slice(0, 10)} ${date} ${text.replaceAll(/\n+/g, '\n    ')}`;
  return [head, ...(change ? formatRows(change, context) : [])].join('\n');
}

function formatRows({ before, after, rows }: LineChange, { isReadable, redact }: FileContext): string[] {
  const { path: oldPath = after.path } = before ?? {};
  if (!isReadable(oldPath) || !isReadable(after.path)) return ['(no diff: the file had an excluded path)'];
  // Whole files are masked, because the lines may be within a private key.
  const mask = (text = '') => redact(cleanPlain(text).value).split('\n');
  const [oldLines, newLines] = [mask(before?.text), mask(after.text)];
  const near = rows.filter((_, at) =>
    rows.slice(Math.max(0, at - CONTEXT_ROWS), at + CONTEXT_ROWS + 1).some(({ sign }) => sign !== ' '),
  );
  const shown = near.slice(0, MAX_ROWS).map(({ sign, line }) => {
    const text = (sign === '-' ? oldLines : newLines)[line - 1] ?? '';
    return `${sign}${line}: ${truncateWithCount(text, MAX_ROW_CHARS)}`;
  });
  return near.length > MAX_ROWS ? [...shown, `(${near.length - MAX_ROWS} more lines: narrow the range)`] : shown;
}
