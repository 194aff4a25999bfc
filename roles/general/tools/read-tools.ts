import * as z from 'zod';
import { compareText } from '../../../protocols/ids.ts';
import type { Forge, ForgeCheck, Listing } from '../../ports/forge/forge.ts';
import type { SearchRefusal } from '../context/code-search.ts';
import { createReadableFilter } from '../context/reviewed-paths.ts';
import { type ToolContext, toIssueRef } from '../context/tool-context.ts';
import { readBaseFile, readHeadFile } from './base-file.ts';
import { defineTool, type TextResult, type Tool } from './tool.ts';
import {
  countFitting,
  formatJsonResult,
  formatLinesResult,
  formatListResult,
  formatTextResult,
} from './tool-result.ts';

const NoArgumentsSchema = z.strictObject({});
export const PathSchema = z
  .string()
  .min(1)
  .max(1_000)
  // Keeps the path from leading to another URL of the forge.
  .refine((path) => path.split(/[\\/]/).every((part) => part !== '..' && part !== '.' && part !== ''), {
    message: 'must be relative to the repository root, without . or .. segments',
  });
export const LineSchema = z.int().min(1).max(1_000_000);

/** Comments returned by one call; the newest matter most. */
const MAX_COMMENTS = 50;
const MAX_PATHS = 400;
export const MAX_LINES = 600;
const INCOMPLETE_LIST_NOTE = 'The forge returned an incomplete list.';
const LINK_NOTE = 'This is a symbolic link. Its text is the path of its target, relative to the link.';
export const EXCLUDED_NOTE = 'is excluded by the settings of the repository';

export const NO_ISSUE_REFUSAL: SearchRefusal = { refusal: 'This event is not about an issue or pull request.' };

/** Defines a tool that reads the forge. Anything missing is reported to the model, not thrown. */
export function defineReadTool<A>(
  description: string,
  schema: z.ZodType<A>,
  read: (args: A, toolContext: ToolContext, forge: Forge) => Promise<string | TextResult | SearchRefusal>,
): Tool {
  return defineTool({
    access: 'read',
    description,
    arguments: schema,
    run: async (args, toolContext) => {
      if (toolContext.forge === undefined) return { refusal: 'This node cannot read the forge.' };
      const found = await read(args, toolContext, toolContext.forge);
      return typeof found === 'string' ? { text: found } : found;
    },
  });
}

export const READ_FILE = defineReadTool(
  'Reads a file of the repository with the change of the event applied, or as it was before the change if base is true. Long files are paginated: pass fromLine to continue.',
  z.strictObject({ path: PathSchema, fromLine: LineSchema.optional(), base: z.boolean().optional() }),
  async ({ path, fromLine = 1, base }, toolContext, forge) => {
    const isReadable = await createReadableFilter(toolContext);
    if (!isReadable(path)) return { refusal: `${path} ${EXCLUDED_NOTE}.` };
    const file = await (base
      ? readBaseFile(path, toolContext, { forge, isReadable })
      : readHeadFile(path, toolContext, forge));
    if ('refusal' in file) return file;
    const lines = formatLinesResult(file.text, { from: fromLine, maxLines: MAX_LINES }, toolContext.redact);
    return file.isLink && typeof lines === 'string' ? `${LINK_NOTE}\n${lines}` : lines;
  },
);

export const LIST_PATHS = defineReadTool(
  'Lists the paths of files in the repository, or only those in a directory.',
  z.strictObject({ below: PathSchema.optional() }),
  async ({ below }, toolContext, forge) => {
    const { repository, ref, signal } = toolContext;
    return formatPaths(await forge.paths({ repository, ref }, signal), below, toolContext);
  },
);

/** Returns the first paths in a directory that are not excluded. */
export async function formatPaths(
  { items: all, cut }: Listing<string>,
  below: string | undefined,
  toolContext: ToolContext,
): Promise<string> {
  const { redact } = toolContext;
  const items = all.filter(await createReadableFilter(toolContext));
  const paths = below === undefined ? items : items.filter((path) => path.startsWith(`${below.replace(/\/$/, '')}/`));
  const shown = paths.slice(0, countFitting(paths.slice(0, MAX_PATHS).map(redact)));
  const notes = [
    ...(shown.length < paths.length
      ? [`The first ${shown.length} of ${paths.length}. Specify a directory to see more.`]
      : []),
    ...(cut ? [INCOMPLETE_LIST_NOTE] : []),
  ];
  return formatTextResult('PATHS', shown.join('\n'), redact, notes);
}

export const READ_ISSUE = defineReadTool(
  'Reads the current state of the issue or pull request of the event: title, text, state, labels, author.',
  NoArgumentsSchema,
  async (_args, toolContext, forge) => {
    const issueRef = toIssueRef(toolContext);
    if (issueRef === undefined) return NO_ISSUE_REFUSAL;
    const subject = toolContext.isPullRequest
      ? await forge.pullRequest(issueRef, toolContext.signal)
      : await forge.issue(issueRef, toolContext.signal);
    return formatJsonResult('ISSUE', subject, toolContext.redact, toolContext.repository);
  },
);

export const READ_COMMENTS = defineReadTool(
  'Reads the comments of people and agents on the issue or pull request of the event and on the lines of its change, oldest first.',
  NoArgumentsSchema,
  async (_args, toolContext, forge) => {
    const issueRef = toIssueRef(toolContext);
    if (issueRef === undefined) return NO_ISSUE_REFUSAL;
    const below = await forge.comments(issueRef, toolContext.signal);
    const onLines = toolContext.isPullRequest
      ? await forge.reviewComments(issueRef, toolContext.signal)
      : { items: [], cut: false };
    const all = [...below.items, ...onLines.items].sort((a, b) => compareText(a.createdAt, b.createdAt));
    return formatListResult('COMMENTS', all.toReversed(), toolContext.redact, {
      maxItems: MAX_COMMENTS,
      kept: 'newest',
      isReversed: true,
      repository: toolContext.repository,
      notes: below.cut || onLines.cut ? [INCOMPLETE_LIST_NOTE] : [],
    });
  },
);

export const READ_CHECKS = defineReadTool(
  'Reads the checks and commit statuses of the commit that the event is about, only the latest of each name, failed ones first.',
  NoArgumentsSchema,
  async (_args, { repository, sha, redact, signal }, forge) => {
    if (sha === undefined) return { refusal: 'This event has no commit.' };
    const { items, cut } = await forge.checks({ repository, sha }, signal);
    const ranked = items.toSorted((a, b) => rankCheck(a) - rankCheck(b));
    return formatListResult('CHECKS', ranked, redact, {
      kept: 'first',
      repository,
      notes: cut ? [INCOMPLETE_LIST_NOTE] : [],
    });
  },
);

/** Failed checks come first, then those that still run. */
function rankCheck({ conclusion }: ForgeCheck): number {
  if (conclusion === undefined) return 1;
  return ['success', 'neutral', 'skipped'].includes(conclusion) ? 2 : 0;
}
