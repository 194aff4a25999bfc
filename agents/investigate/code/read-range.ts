import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import type { SourceReply } from '#protocols/wire/source-frames.ts';
import type { CodeChange, ShownLines } from '#protocols/work/code-read.ts';
import { type CommitDifference, type OwnCommits, SHORT_HASH_CHARS } from '#roles/ports/code/own-commits.ts';
import type { CommitRange } from '#roles/ports/forge/forge.ts';
import { rankFiles } from '#roles/text/diff/rank.ts';
import { selectPaths } from '#roles/text/patterns/search-glob.ts';
import type { GatedForge } from '../../context/gate/forge-methods.ts';
import { filterReviewedFiles } from '../../context/task/reviewed-paths.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { maskText } from '../../context/tools/node-tool.ts';
import { formatTextResult } from '../../context/tools/tool-result.ts';
import { formatShortList } from '../../repository/diff/page-text.ts';
import { type Change, groupCommits, listCandidates } from '../../repository/group-commits.ts';
import { formatDiffPart } from '../../runtime/tools/files/read-diff.ts';
import { findSolePrefix, readPrefix } from './tags.ts';

export interface RangeContext extends ToolContext {
  readonly forge: GatedForge;
  readonly ownCommits: OwnCommits;
}

interface Range {
  readonly from: string;
  readonly to: string;
}

/** Each costs up to three requests to the forge. */
export const MAX_LISTED_CHANGES = 15;
/** About 4 000 tokens. Every later turn repeats it. */
const DIFF_PART_BYTES = 12_000;
const MAX_PATHS = 100;
const MAX_TITLE_CHARS = 200;
const SEVERAL_COMMITS_NOTE =
  'This diff combines several commits, and does not say which pull request changed a line. For one pull request, pass the from and to that code_changes lists for it.';

/** Lists the pull requests, and the commits without one, in which two own commits differ. */
export async function listChanges(
  range: Range,
  { skip = 0, from, to }: Range & { readonly skip?: number },
  context: RangeContext,
): Promise<SourceReply> {
  const { repository, ownCommits, redact, signal } = context;
  const difference = await ownCommits.between(repository, range, signal);
  const candidates = listCandidates(difference);
  if (candidates.some(({ isMainline, parents }) => isMainline && parents.length === 0))
    return { refusal: `${formatRange(range)}: these commits of ${repository} have no common history.` };
  if (skip > 0 && skip >= candidates.length) return { refusal: 'There are no further changes. Omit skip.' };
  const { changes, used } = await groupCommits(candidates.slice(skip), MAX_LISTED_CHANGES, context);
  const described = [];
  for (const change of changes) described.push(await describeChange(change, context));
  const hasMore = skip + used < candidates.length;
  const isCut = difference.added.cut || difference.removed.cut;
  const notes = [
    `${repository} ${formatRange(range)}: ${describeDirection(difference)}`,
    ...(hasMore ? [`Older changes are omitted. Continue with skip ${skip + used}.`] : []),
    ...(isCut ? ['The range is too long: its oldest commits cannot be listed. Choose a newer from.'] : []),
  ];
  const prefix = readPrefix(to) ?? readPrefix(from);
  const isSole = prefix !== undefined && prefix === findSolePrefix(await ownCommits.listTags(repository, signal));
  const lines = described.map(({ text }) => text).join('\n');
  return {
    text: lines === '' ? notes.join('\n') : formatTextResult('CHANGES', lines, redact, notes),
    read: {
      kind: 'changes',
      repository,
      ...range,
      asked: { from, to },
      ...(isSole && { solePrefix: prefix }),
      paths: [],
      isPartial: hasMore || isCut || skip > 0 || undefined,
      changes: described.map(({ change }) => change),
    },
  };
}

/** Reads a part of the diff between two commits. After a rollback, that is the diff that was undone. */
export async function readDiff(
  wanted: Range,
  { path = '', part = 1 }: { readonly path?: string; readonly part?: number },
  context: RangeContext,
): Promise<SourceReply> {
  const { repository, redact } = context;
  const forward = await compare({ base: wanted.from, head: wanted.to }, context);
  const isRollback = wanted.from !== wanted.to && forward.commits === 0 && !forward.hasMoreCommits;
  const range = isRollback ? { from: wanted.to, to: wanted.from } : wanted;
  const { files, cut, excluded, hasDiverged, commits } = isRollback
    ? await compare({ base: range.from, head: range.to }, context)
    : forward;
  const paths = files.map((file) => file.path);
  const selected = new Set(selectPaths(path, paths));
  const notes = [
    `${repository} ${formatRange(range)}. Line numbers are those of ${shorten(range.to)}.`,
    ...(isRollback ? ['to is older than from, so this is the change that the rollback undid.'] : []),
    ...(hasDiverged ? ['The commits have diverged: the diff starts at their common ancestor.'] : []),
    ...(commits > 1 && !(await isOneChange(range, context)) ? [SEVERAL_COMMITS_NOTE] : []),
    ...(excluded > 0 ? [`The settings of the repository exclude ${plural(excluded, 'changed file')}.`] : []),
  ];
  if (selected.size === 0) {
    const none = path === '' ? 'No readable file has changed.' : 'No changed file matches this path.';
    return { refusal: [...notes, cut ? 'The forge did not list all files.' : none].join(' ') };
  }
  const items = files.filter((file) => selected.has(file.path));
  const shown = formatDiffPart({ items, cut }, part, { bytes: DIFF_PART_BYTES, redact, notes });
  if ('refusal' in shown) return shown;
  const isPartial = cut || items.length < files.length || part > 1 || !shown.page.isLast || undefined;
  const read = { repository, ...range, paths: maskPaths(shown.page.paths, context), isPartial };
  return {
    text: shown.text,
    read: {
      kind: 'diff',
      ...read,
      lines: listShownLines(shown.page.text),
      changedLines: listChangedLines(shown.page.text),
    },
  };
}

/** A pull request that was merged or rebased has several commits. */
async function isOneChange(range: Range, context: RangeContext): Promise<boolean> {
  const candidates = listCandidates(await context.ownCommits.between(context.repository, range, context.signal));
  return candidates.length === 1 || (await groupCommits(candidates, 1, context)).used === candidates.length;
}

/** Returns the added lines, and those on both sides of lines that were removed without replacement. */
export function listChangedLines(page: string): ShownLines[] {
  const rows = page.split('\n');
  const marks = rows.map((row) => /^(?: {0,5}\d+ (?=\+)| +(?=-))(.)/.exec(row)?.[1] ?? ' ').join('');
  const changed = marks.replaceAll(/-+\+/g, (run) => '+'.repeat(run.length));
  const isChanged = (at: number) => changed[at] === '+' || changed[at - 1] === '-' || changed[at + 1] === '-';
  return listShownLines(rows.filter((row, at) => row.startsWith('=== ') || isChanged(at)).join('\n'));
}

/** Returns the runs of numbered lines on a page of a diff. */
function listShownLines(page: string): ShownLines[] {
  const runs: ShownLines[] = [];
  let path = '';
  for (const [, header, digits] of page.matchAll(/(?<=^|\n)(?:=== (.*)| {0,5}(\d+) )/g)) {
    const [line, last] = [Number(digits), runs.at(-1)];
    if (header !== undefined) path = header;
    else if (last?.path === path && last.to === line - 1) last.to = line;
    else runs.push({ path, from: line, to: line });
  }
  return runs;
}

export function maskPaths(paths: readonly string[], { redact }: ToolContext): string[] {
  return paths.slice(0, MAX_PATHS).map((path) => maskText(path, redact));
}

export function shorten(sha: string): string {
  return sha.slice(0, SHORT_HASH_CHARS);
}

async function compare(commits: CommitRange, context: RangeContext) {
  const { repository, forge, signal } = context;
  const comparison = await forge.compare({ repository, ...commits }, signal);
  const { items, cut } = comparison.files;
  const files = await filterReviewedFiles(items, { ...context, commits });
  const counted = { commits: comparison.commits.items.length, hasMoreCommits: comparison.commits.cut };
  return { files, cut, excluded: items.length - files.length, ...counted, hasDiverged: comparison.hasDiverged };
}

async function describeChange(raw: Change, context: RangeContext): Promise<{ change: CodeChange; text: string }> {
  const { base, head, pull, isUndone } = raw;
  const { files, cut, excluded } = await compare({ base, head }, context);
  const clean = (text: string) => truncate(maskText(text, context.redact), MAX_TITLE_CHARS);
  const [title, author] = [clean(raw.title), clean(raw.author)];
  const ranked = rankFiles(files);
  const name = pull === undefined ? `commit ${shorten(head)}` : `pull request #${pull.number}`;
  const contents = [
    formatShortList(ranked.map(({ path, additions, deletions }) => `${path} (+${additions} -${deletions})`)),
    excluded > 0 && plural(excluded, 'excluded file'),
    cut && 'more that the forge did not list',
  ];
  const heading = `${name} ${JSON.stringify(title)} by ${author}, ${formatRange({ from: base, to: head })}`;
  const paths = ranked.map(({ path }) => path);
  return {
    change: { ...raw, title, author, paths: maskPaths(paths, context) },
    text: `${isUndone ? 'undone: ' : ''}${heading}\n  ${contents.filter(Boolean).join(', ') || 'no files'}`,
  };
}

function describeDirection({ added, removed }: CommitDifference): string {
  if (removed.items.length === 0)
    return added.items.length === 0 ? 'the same commit, so no code has changed.' : 'the changes, newest first.';
  return added.items.length === 0
    ? 'a rollback, because to is older than from. It undid these changes, newest first.'
    : 'the commits have diverged. The changes that only from has come last, marked as undone.';
}

function formatRange({ from, to }: Range): string {
  return `from ${shorten(from)} to ${shorten(to)}`;
}
