import * as z from 'zod';
import type { DatedCommit, Tag } from '#roles/ports/forge/activity.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { createReadableFilter } from '../../../context/task/reviewed-paths.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';
import { type FileOutcome, OneLineSchema, PathSchema, refuseExcluded } from '../files/file-tool.ts';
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

const ArgumentsSchema = z.strictObject({
  query: QuerySchema,
  path: PathSchema.optional(),
  since: TimeSchema,
  from: OneLineSchema.optional(),
  to: OneLineSchema.optional(),
  tags: z.boolean().optional(),
  skip: SkipSchema,
  sha: OneLineSchema.optional(),
  diff: DiffPartSchema,
});
type Arguments = z.infer<typeof ArgumentsSchema>;

/** Reads only what the default branch or a tag contains: anyone can add other commits through a fork. */
export const LIST_COMMITS = defineActivityTool(
  'Lists the commits of the default branch, or for a release those of its tag, newest first. query: plain words to find in messages. path: a file or directory. since: a date, or days ago such as 7d. from, to: tags; lists what came after from, up to to. tags: true lists the releases and tags instead, to find the previous one. sha: reads one commit, with its changed files; add diff: 1 for the first part of its diff.',
  ArgumentsSchema,
  async (args, context) => {
    if (args.tags) return listTags(args, context);
    const to = args.to || context.tag;
    const head = await context.activity.resolve(to);
    if (head === undefined) return to ? refuseTag('to') : { text: 'The default branch has no commits.' };
    return args.sha ? readCommit(args.sha, head, args, context) : listCommits(head, args, context);
  },
);

function refuseTag(argument: string): FileOutcome {
  return { refusal: `"${argument}" is not a tag of this repository. List them with tags: true.` };
}

async function listTags({ query, skip }: Arguments, context: ActivityContext): Promise<FileOutcome> {
  const { items: all, cut } = await context.activity.tags();
  const { compare } = new Intl.Collator('en', { numeric: true });
  const sorted = all.toSorted(
    (a, b) => (b.release?.publishedAt ?? 0) - (a.release?.publishedAt ?? 0) || compare(b.name, a.name),
  );
  const items = rankByWords(sorted, splitWords(query), ({ name }) => name, context);
  const formatRow = ({ name, release }: Tag) =>
    formatField(name, context) +
    (release ? ` ${release.isPrerelease ? 'prerelease' : 'release'} ${formatTime(release.publishedAt)}` : '');
  const notes = query ? [] : ['Releases come first, by date; then other tags, by version.'];
  return { text: formatPage('TAGS', { items, cut }, formatRow, { skip, notes }) };
}

async function listCommits(
  head: string,
  { query, path, since, from, skip }: Arguments,
  context: ActivityContext,
): Promise<FileOutcome> {
  if (path !== undefined && !(await createReadableFilter(context))(path)) return refuseExcluded(path);
  if (path?.includes('*')) return { refusal: 'path must be a file or a directory, not a glob.' };
  const base = from ? await context.activity.resolve(from) : undefined;
  if (from && base === undefined) return refuseTag('from');
  const { items: all, cut } = await context.activity.commits({ head, base, path, since: parseTime(since, context) });
  const items = rankByWords(all, splitWords(query), ({ message }) => message, context);
  const formatRow = (commit: DatedCommit) => {
    const [subject = ''] = context.redact(cleanPlain(commit.message).value).split('\n', 1);
    return `${formatHeader(commit, context)}: ${formatField(subject, context)}`;
  };
  return { text: formatPage('COMMITS', { items, cut }, formatRow, { skip }) };
}

function formatHeader({ sha, committedAt, author }: DatedCommit, context: ActivityContext): string {
  return `${sha.slice(0, 12)} ${formatTime(committedAt).slice(0, 10)} ${formatField(author, context)}`;
}

async function readCommit(hash: string, head: string, args: Arguments, context: ActivityContext): Promise<FileOutcome> {
  const { repository, activity, forge, redact, signal } = context;
  const commit = await activity.commit(hash.toLowerCase(), head);
  if (commit === undefined)
    return { refusal: 'No such commit is in this history. For a commit of another tag, also pass that tag as "to".' };
  const about = formatTextResult('COMMIT', `${formatHeader(commit, context)}\n${commit.message}`, redact);
  const [base] = commit.parents;
  if (base === undefined) return { text: `This commit has no parent, so its files are not listed.\n${about}` };
  const { files } = await forge.compare({ repository, base, head: commit.sha }, signal);
  const change = await formatChange(files, args, context);
  return 'refusal' in change || args.diff || args.skip ? change : { text: `${about}\n${change.text}` };
}
