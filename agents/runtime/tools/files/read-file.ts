import * as z from 'zod';
import type { ToolRefusal } from '../../../context/task/tool-refusal.ts';
import { formatLinesResult, formatTextResult } from '../../../context/tools/tool-result.ts';
import { readBaseFile } from './base-file.ts';
import {
  defineFileTool,
  type FileContext,
  type FileOutcome,
  LineSchema,
  PathSchema,
  refuseExcluded,
} from './file-tool.ts';

const MAX_SIMILAR_PATHS = 5;
const LINK_NOTE = 'This is a symbolic link. Its text is the path of its target, relative to the link.';

const ReadArgumentsSchema = z
  .strictObject({
    path: PathSchema,
    fromLine: LineSchema.optional(),
    toLine: LineSchema.optional(),
    base: z.boolean().optional(),
  })
  .refine(({ fromLine = 1, toLine = fromLine }) => fromLine <= toLine, { message: 'toLine is before fromLine' });

export const READ_FILE = defineFileTool(
  'Reads a file with line numbers. Pass fromLine and toLine to read only what you need. base: the version before the change.',
  ReadArgumentsSchema,
  readLines,
);

export async function readLines(
  { path, fromLine: from = 1, toLine: to, base }: z.infer<typeof ReadArgumentsSchema>,
  context: FileContext,
  directoryHint = 'Use list_paths.',
): Promise<FileOutcome> {
  const { files, isReadable, redact } = context;
  if (!isReadable(path)) return refuseExcluded(path);
  const file = await (base ? readBaseFile(path, context) : files.read(path));
  if (file === undefined) return explainMissingFile(path, context, directoryHint);
  if ('refusal' in file) return file;
  const result = formatLinesResult(file.text, { from, to }, redact);
  if ('refusal' in result) return result;
  const text = file.isLink ? `${LINK_NOTE}\n${result.text}` : result.text;
  const places = file.isLink ? [] : [{ path, from, to: result.shown.to, isBase: base || undefined }];
  return { text, places, onShown: base ? undefined : () => files.noteRead?.(path, result.shown) };
}

async function explainMissingFile(
  path: string,
  { files, redact }: FileContext,
  directoryHint: string,
): Promise<ToolRefusal> {
  const { items } = await files.listPaths();
  if (items.some((each) => each.startsWith(`${path}/`))) return { refusal: `${path} is a directory. ${directoryHint}` };
  const missing = `There is no file ${path}.`;
  const stem = toStem(path);
  const segments = new Set(path.split('/'));
  const countShared = (other: string) => other.split('/').filter((segment) => segments.has(segment)).length;
  const similar = items
    .filter((each) => toStem(each) === stem)
    .sort((a, b) => countShared(b) - countShared(a))
    .slice(0, MAX_SIMILAR_PATHS);
  if (similar.length === 0) return { refusal: missing };
  return { refusal: formatTextResult('PATHS', similar.join('\n'), redact, [`${missing} Similar paths:`]) };
}

/** `src/User_Cart.ts` → `usercart`. */
function toStem(path: string): string {
  return path
    .slice(path.lastIndexOf('/') + 1)
    .replace(/(?<=.)\.[^.]*$|[-_]/g, '')
    .toLowerCase();
}
