import * as z from 'zod';
import { defineTool, type ToolOutcome } from '../../../context/tools/tool.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';
import { EditPathSchema, ReplacementSchema } from '../form.ts';
import type { WorkContext } from './work-context.ts';

export const EDIT_FILE = defineTool({
  access: 'write',
  description:
    'Applies replacements to an existing file, in order and atomically. Copy each search text exactly from the file, without line numbers, and long enough to be unique.',
  arguments: z.strictObject({ path: EditPathSchema, edits: z.array(ReplacementSchema).min(1).max(50) }),
  run: async ({ path, edits }, context: WorkContext) =>
    toOutcome(await context.copy.edit({ path, code: null, edits }), context),
});

export const WRITE_FILE = defineTool({
  access: 'write',
  description: 'Creates a file, or replaces one that you have read in full. At most 50 000 characters.',
  arguments: z.strictObject({ path: EditPathSchema, code: z.string() }),
  run: async ({ path, code }, context: WorkContext) => {
    if (context.copy.has(path) && !context.hasSeen(path) && !(await context.copy.isUnwritable(path)))
      return { refusal: `${path} exists, and you have not seen all of it. Read it first, or use edit_file.` };
    const problem = await context.copy.edit({ path, code, edits: [] });
    if (problem === undefined) context.noteWritten(path, 'model');
    return toOutcome(problem, context);
  },
});

export const REMOVE_FILE = defineTool({
  access: 'write',
  description: 'Removes a file.',
  arguments: z.strictObject({ path: EditPathSchema }),
  run: async ({ path }, context: WorkContext) =>
    context.copy.has(path)
      ? toOutcome(await context.copy.remove(path), context)
      : { refusal: `There is no file ${path}.` },
});

/** A problem may quote the file. */
function toOutcome(problem: string | undefined, { redact, withDoubts }: WorkContext): ToolOutcome {
  if (problem === undefined) return { text: withDoubts('Done.'), wrote: true };
  return { refusal: `nothing was changed.\n${formatTextResult('PROBLEM', problem, redact)}` };
}
