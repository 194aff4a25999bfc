import * as z from 'zod';
import { truncate } from '#lib/truncate.ts';
import { compareText } from '#protocols/ids.ts';
import type { ForgeCheck, IssueRef } from '#roles/ports/forge/forge.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import { type ToolContext, toIssueRef } from '../../context/task/tool-context.ts';
import type { ToolRefusal } from '../../context/task/tool-refusal.ts';
import { defineTool, type TextResult, type Tool } from '../../context/tools/tool.ts';
import {
  countFitting,
  formatJsonResult,
  formatListResult,
  formatTextResult,
  INCOMPLETE_LIST_NOTE,
} from '../../context/tools/tool-result.ts';

const NoArgumentsSchema = z.strictObject({});

/** Comments returned by one call; the newest matter most. */
export const MAX_COMMENTS = 50;
const MAX_CHECK_CHARS = 1_000;

export const NO_ISSUE_REFUSAL: ToolRefusal = { refusal: 'This event is not about an issue or pull request.' };

/** Defines a tool that reads the forge. Anything missing is reported to the model, not thrown. */
export function defineReadTool<A>(
  description: string,
  schema: z.ZodType<A>,
  read: (args: A, toolContext: ToolContext, forge: GatedForge) => Promise<string | TextResult | ToolRefusal>,
): Tool {
  return defineTool({
    access: 'read',
    description,
    arguments: schema,
    run: async (args, toolContext) => {
      if (toolContext.forge === undefined) return { refusal: 'This node cannot read the forge.', isUnreadable: true };
      const found = await read(args, toolContext, toolContext.forge);
      return typeof found === 'string' ? { text: found } : found;
    },
  });
}

export const READ_ISSUE = defineReadTool(
  'Reads the issue or pull request as it is now: title, text, state, labels, author.',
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
  'Reads the comments on the issue or pull request, including those on lines, oldest first.',
  NoArgumentsSchema,
  async (_args, toolContext, forge) => {
    const issueRef = toIssueRef(toolContext);
    return issueRef === undefined ? NO_ISSUE_REFUSAL : readComments(issueRef, toolContext, forge);
  },
);

/** @param isReadable comments on other files are omitted */
export async function readComments(
  issueRef: IssueRef,
  toolContext: ToolContext,
  forge: GatedForge,
  isReadable: (path: string) => boolean = () => true,
): Promise<string> {
  const { all, isCut, hasExcluded } = await loadComments(issueRef, toolContext, forge, isReadable);
  return formatListResult('COMMENTS', all.toReversed(), toolContext.redact, {
    maxItems: MAX_COMMENTS,
    kept: 'newest',
    isReversed: true,
    repository: toolContext.repository,
    notes: [
      ...(isCut ? [INCOMPLETE_LIST_NOTE] : []),
      ...(hasExcluded ? ['Comments on excluded files are omitted.'] : []),
    ],
  });
}

/** Returns the comments below an issue or pull request and those on its readable files, oldest first. */
export async function loadComments(
  issueRef: IssueRef,
  toolContext: ToolContext,
  forge: GatedForge,
  isReadable: (path: string) => boolean,
) {
  const below = await forge.comments(issueRef, toolContext.signal);
  const onLines = toolContext.isPullRequest
    ? await forge.reviewComments(issueRef, toolContext.signal)
    : { items: [], cut: false };
  const readable = onLines.items.filter(({ path }) => path === undefined || isReadable(path));
  const all = [...below.items, ...readable].sort((a, b) => compareText(a.createdAt, b.createdAt));
  return { all, isCut: below.cut || onLines.cut, hasExcluded: readable.length < onLines.items.length };
}

export const READ_CHECKS = defineReadTool(
  'Reads the latest CI results of the commit, failed ones first.',
  NoArgumentsSchema,
  async (_args, toolContext, forge) => {
    const { repository, sha, signal } = toolContext;
    if (sha === undefined) return { refusal: 'This event has no commit.' };
    const { items, cut } = await forge.checks({ repository, sha }, signal);
    if (items.length === 0 && !cut) return 'This commit has no checks.';
    const ranked = items.toSorted((a, b) => rankCheck(a) - rankCheck(b));
    const lines = ranked.map((check) => formatCheck(check, toolContext));
    const shown = lines.slice(0, countFitting(lines));
    return formatTextResult('CHECKS', shown.join('\n'), (text) => text, [
      ...(shown.length < lines.length ? [`The first ${shown.length} of ${lines.length}.`] : []),
      ...(cut ? [INCOMPLETE_LIST_NOTE] : []),
    ]);
  },
);

/** Returns one masked line. A commit status does not show whether its job has started, so both are "pending". */
function formatCheck(check: ForgeCheck, { repository, redact }: ToolContext): string {
  const { name, conclusion = 'pending' } = check;
  const shown = cleanJson({ name, summary: conclusion === 'success' ? '' : (check.summary ?? '') }, repository).value;
  const { name: title, summary } = shown as { readonly name: string; readonly summary: string };
  const line = `${conclusion} ${redact(title)}${summary.trim() && ` (${redact(summary).trim()})`}`;
  return truncate(line.replaceAll(/\s+/g, ' '), MAX_CHECK_CHARS);
}

/** Failed checks come first, then those that still run. */
function rankCheck({ conclusion }: ForgeCheck): number {
  if (conclusion === undefined) return 1;
  return ['success', 'neutral', 'skipped'].includes(conclusion) ? 2 : 0;
}
