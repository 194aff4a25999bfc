import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { Thread, ThreadFilter } from '#roles/ports/forge/activity.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { createReadableFilter } from '../../../context/task/reviewed-paths.ts';
import { formatJsonResult } from '../../../context/tools/tool-result.ts';
import type { FileOutcome } from '../files/file-tool.ts';
import { readComments } from '../read-tools.ts';
import {
  type ActivityContext,
  DiffPartSchema,
  defineActivityTool,
  formatChange,
  formatField,
  formatPage,
  formatTime,
  parseTime,
  QuerySchema,
  rankByWords,
  SkipSchema,
  splitWords,
  TimeSchema,
} from './activity-tool.ts';

/** Each has an excerpt, and the last ones share only common words with the query. */
const MAX_SEARCH_ROWS = 20;

const IssueArgumentsSchema = z.strictObject({
  query: QuerySchema,
  state: z.enum(['open', 'closed', 'all']).optional(),
  label: z.string().max(500).optional(),
  since: TimeSchema,
  before: TimeSchema,
  skip: SkipSchema,
  number: z
    .int()
    .min(1)
    .max(2 ** 31)
    .optional(),
});
const PullArgumentsSchema = IssueArgumentsSchema.extend({
  state: z.enum(['open', 'merged', 'closed', 'all']).optional(),
  diff: DiffPartSchema,
});
type Arguments = z.infer<typeof PullArgumentsSchema>;

const FILTERS =
  'query: plain words to find in titles and texts, best match first. state: default all. since, before: a date, or days ago such as 7d; they bound the last update';

export const LIST_ISSUES = defineActivityTool(
  `Lists or searches the issues of this repository. ${FILTERS}, or the closing if state is closed. number: reads one, with its comments.`,
  IssueArgumentsSchema,
  (args, context) => (args.number ? readThread(args.number, false, args, context) : listThreads(false, args, context)),
);

export const LIST_PULLS = defineActivityTool(
  `Lists or searches the pull requests of this repository. ${FILTERS}, or the closing if state is merged or closed (which includes merged). number: reads one, with its comments and changed files; add diff: 1 for the first part of its diff.`,
  PullArgumentsSchema,
  (args, context) => (args.number ? readThread(args.number, true, args, context) : listThreads(true, args, context)),
);

async function listThreads(isPullRequest: boolean, args: Arguments, context: ActivityContext): Promise<FileOutcome> {
  const { state = 'all', skip } = args;
  const label = args.label || undefined;
  const [since, before] = [parseTime(args.since, context), parseTime(args.before, context)];
  const isClosed = state === 'closed' || state === 'merged';
  const filter: ThreadFilter = { isPullRequest, label, since, ...(isClosed ? { state: 'closed' } : { state, before }) };
  const words = splitWords(args.query);
  const { items: listed, cut } = await context.activity.threads(filter);
  // The list is current and needs no search quota, so the index serves only for what lies beyond it.
  const { found = [], notes, hasFailed } = cut && words.length > 0 ? await searchRest(filter, words, context) : {};
  const timeOf = ({ closedAt, updatedAt }: Thread) => (isClosed && closedAt) || updatedAt;
  const matches = [...new Map([...found, ...listed].map((each) => [each.number, each])).values()]
    .filter((each) => each.isPullRequest === isPullRequest)
    .filter((each) => state === 'all' || each.state === state || (state === 'closed' && each.state === 'merged'))
    .filter(({ labels }) => label === undefined || labels.some((each) => each.toLowerCase() === label.toLowerCase()))
    .filter((each) => timeOf(each) >= (since ?? 0) && (before === undefined || timeOf(each) < before))
    .sort((a, b) => (timeOf(b) - timeOf(a) || b.number - a.number) * (before === undefined ? 1 : -1));
  const items = rankByWords(matches, words, ({ title, body }) => `${title}\n${body}`, context);
  const formatRow = (each: Thread) =>
    formatThread(each, context) + (words.length > 0 ? formatExcerpt(each, context) : '');
  const size = words.length > 0 ? MAX_SEARCH_ROWS : undefined;
  const text = formatPage(isPullRequest ? 'PULLS' : 'ISSUES', { items, cut }, formatRow, { skip, size, notes });
  return { text, isUnreadable: hasFailed };
}

/** A failed search, as at its rate limit, does not make the task wait. */
async function searchRest(filter: ThreadFilter, words: readonly string[], { activity, signal }: ActivityContext) {
  try {
    const notes = ['Beyond that list, only the best matches with all the words were found: also try fewer words.'];
    return { found: await activity.search(filter, words), notes };
  } catch (error) {
    if (signal.aborted || !(error instanceof MeshError)) throw error;
    return { notes: [`Only that list was searched: the search of the forge failed (${error.code}).`], hasFailed: true };
  }
}

function formatThread(thread: Thread, context: ActivityContext): string {
  const { number, state, isDraft, title, author, labels, comments, createdAt, updatedAt, closedAt } = thread;
  const day = (ms: number) => formatTime(ms).slice(0, 10);
  const facts = [
    `#${number} ${state}${closedAt === undefined ? '' : ` ${day(closedAt)}`}`,
    number === context.number && 'the subject of this event',
    isDraft && 'draft',
    `opened ${day(createdAt)} by ${formatField(author, context)}`,
    `updated ${day(updatedAt)}`,
    comments > 0 && `comments ${comments}`,
    labels.length > 0 && `labels [${formatField(labels.join(', '), context)}]`,
  ];
  return `${facts.filter(Boolean).join(', ')}: ${formatField(title, context)}`;
}

function formatExcerpt({ body }: Thread, context: ActivityContext): string {
  const visible = cleanJson({ body }, context.repository).value as { readonly body: string };
  return `\n  ${formatField(visible.body, context)}`.trimEnd();
}

async function readThread(
  number: number,
  isPullRequest: boolean,
  args: Arguments,
  context: ActivityContext,
): Promise<FileOutcome> {
  const { repository, activity, forge, redact, signal } = context;
  const thread = await activity.thread(number);
  if (thread === undefined) return { refusal: `This repository has no #${number}.` };
  if (thread.isPullRequest !== isPullRequest)
    return { refusal: `#${number} is ${isPullRequest ? 'an issue' : 'a pull request'}.` };
  const at = { repository, number };
  const change = isPullRequest ? await formatChange(await forge.changedFiles(at, signal), args, context) : undefined;
  if (change !== undefined && ('refusal' in change || args.diff || args.skip)) return change;
  const base = isPullRequest ? (await forge.pullRequest(at, signal)).base.ref : undefined;
  const facts = { about: formatThread(thread, context), url: thread.url, base, body: thread.body };
  const comments = await readComments(at, { ...context, isPullRequest }, forge, await createReadableFilter(context));
  const parts = [formatJsonResult('ISSUE', facts, redact, repository), comments, change?.text];
  return { text: parts.filter(Boolean).join('\n') };
}
