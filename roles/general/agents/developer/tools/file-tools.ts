import * as z from 'zod';
import { createReadableFilter } from '../../../context/reviewed-paths.ts';
import { GrepArgumentsSchema, grepHead, toGrepQuery } from '../../../tools/git-tools.ts';
import { EXCLUDED_NOTE, formatPaths, LineSchema, MAX_LINES } from '../../../tools/read-tools.ts';
import { defineTool, type ToolOutcome } from '../../../tools/tool.ts';
import { formatTextResult, selectLines } from '../../../tools/tool-result.ts';
import { EditPathSchema, ReplacementSchema } from '../form.ts';
import type { WorkContext } from './work-context.ts';
import { TOO_LARGE } from './working-copy.ts';

export const LIST_PATHS = defineTool({
  access: 'read',
  description: 'Lists the paths of files in the repository with your changes, or only those in a directory.',
  arguments: z.strictObject({ below: z.string().max(1_000).optional() }),
  run: async ({ below = '' }, context: WorkContext) => {
    const folder = below.replace(/^\.?(\/|$)/, '');
    const listing = { items: context.copy.listPaths(), cut: false };
    return { text: await formatPaths(listing, folder === '' ? undefined : folder, context) };
  },
});

export const READ_FILE = defineTool({
  access: 'read',
  description: 'Reads a file with your changes. Long files are paginated: pass fromLine to continue.',
  arguments: z.strictObject({ path: EditPathSchema, fromLine: LineSchema.optional() }),
  run: async ({ path, fromLine: from = 1 }, context: WorkContext) => {
    if (!(await createReadableFilter(context))(path)) return { refusal: `${path} ${EXCLUDED_NOTE}.` };
    if (context.copy.isTooLarge(path)) return { refusal: `${TOO_LARGE}.` };
    const text = await context.copy.read(path);
    if (text === undefined) return { refusal: `There is no file ${path}.` };
    if (text.includes('\0')) return { refusal: `${path} is not a text file.` };
    const lines = selectLines(text, { from, maxLines: MAX_LINES }, context.redact);
    if ('refusal' in lines) return lines;
    return { text: lines.text, onShown: () => context.noteRead(path, { from, to: lines.lastWhole, of: lines.total }) };
  },
});

export const GREP = defineTool({
  access: 'read',
  description:
    'Finds every line with an exact text, or a Perl regex, in the repository with your changes. Use it for callers and definitions. path: a file, directory or glob.',
  arguments: GrepArgumentsSchema,
  run: async (args, context: WorkContext) => {
    const { copy } = context;
    const workspace = await copy.checkOut();
    return grepHead(toGrepQuery(args), args.skip ?? 0, context, {
      grep: (query, signal) => workspace.grep(query, signal),
      readFiles: async ({ paths }) => {
        const texts = new Map<string, string>();
        for (const path of new Set(paths)) if (!copy.isTooLarge(path)) texts.set(path, (await copy.read(path)) ?? '');
        return texts;
      },
    });
  },
});

export const EDIT_FILE = defineTool({
  access: 'write',
  description:
    'Applies replacements to an existing file, in order and atomically. Copy each search text exactly from the file, without line numbers, and long enough to be unique. The file must parse afterwards.',
  arguments: z.strictObject({ path: EditPathSchema, edits: z.array(ReplacementSchema).min(1).max(50) }),
  run: async ({ path, edits }, context: WorkContext) =>
    toOutcome(await context.copy.edit({ path, code: null, edits }), context),
});

export const WRITE_FILE = defineTool({
  access: 'write',
  description: 'Creates a file, or replaces one that you have read in full. At most 50 000 characters.',
  arguments: z.strictObject({ path: EditPathSchema, code: z.string() }),
  run: async ({ path, code }, context: WorkContext) => {
    if (context.copy.has(path) && !context.hasSeen(path))
      return { refusal: `${path} exists, and you have not seen all of it. Read it first, or use edit_file.` };
    const problem = await context.copy.edit({ path, code, edits: [] });
    if (problem === undefined) context.noteWritten(path);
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
function toOutcome(problem: string | undefined, { redact }: WorkContext): ToolOutcome {
  if (problem === undefined) return { text: 'Done.', wrote: true };
  return { refusal: `nothing was changed.\n${formatTextResult('PROBLEM', problem, redact)}` };
}
