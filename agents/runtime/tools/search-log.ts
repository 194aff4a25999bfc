import * as z from 'zod';
import { truncateWithCount } from '#lib/truncate.ts';
import { LOG_GAP, MAX_LOG_LINE_CHARS } from '#roles/text/ci-log.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { defineTool, type Tool } from '../../context/tools/tool.ts';
import { countFitting, formatTextResult, MAX_LINES } from '../../context/tools/tool-result.ts';

/** Fits into a small context window too. */
const MAX_LOG_RESULT_CHARS = 6_000;
const CONTEXT_LINES = 2;

const SEARCH_LOG = defineTool({
  access: 'read',
  description: 'Searches the log of a failed CI job of the commit. Without text, reads the log from fromLine.',
  arguments: z.strictObject({
    job: z.string().max(500).optional().describe('Default: the first failed job.'),
    text: z.string().max(500).optional().describe('Literal text, in any case.'),
    fromLine: z.int().positive().optional(),
  }),
  run: async ({ job, text = '', fromLine = 1 }, { task, toolContext }: StepContext) => {
    const log = await task.failedRun?.readLog(job);
    if (log === undefined)
      return { refusal: 'No failed job of this commit has this name and a readable log. Use its full name.' };
    if (log === '') return { refusal: 'The log of this job is not available.', isUnreadable: true };
    const lines = log.split('\n');
    if (fromLine > lines.length) return { refusal: `The log ends with line ${lines.length}.` };
    const columns = lines.map((line) => line.toLowerCase().indexOf(text.toLowerCase()));
    const isNearMatch = (at: number) =>
      columns.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1).some((column) => column >= 0);
    const wanted = [...lines.keys()].slice(fromLine - 1).filter(isNearMatch);
    const numbered = wanted.slice(0, MAX_LINES).map((at) => `${at + 1}: ${showMatch(lines[at], columns[at])}`);
    const count = countFitting(numbered, MAX_LOG_RESULT_CHARS);
    const next = wanted[count];
    const notes = [
      ...(text === '' ? [] : [`Matching lines: ${columns.filter((column) => column >= 0).length} of ${lines.length}.`]),
      ...(next === undefined ? [] : [`Continue with fromLine ${next + 1}.`]),
      ...(lines.includes(LOG_GAP) ? ['Parts of the log were discarded because of its size, and not searched.'] : []),
    ];
    return { text: formatTextResult('LOG', numbered.slice(0, count).join('\n'), toolContext.redact, notes) };
  },
});

/** The tool comes with `read_checks`. A manifest cannot name it. */
export function listLogTools({ task, allowed }: StepContext): ReadonlyMap<string, Tool<StepContext>> {
  return new Map(task.failedRun !== undefined && allowed.includes('read_checks') ? [['search_log', SEARCH_LOG]] : []);
}

function showMatch(line = '', column = 0): string {
  const start = line.length > MAX_LOG_LINE_CHARS ? Math.max(0, column - MAX_LOG_LINE_CHARS / 2) : 0;
  return `${start > 0 ? '…' : ''}${truncateWithCount(line.slice(start).toWellFormed(), MAX_LOG_LINE_CHARS)}`;
}
