import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { loadFileRules } from '../../../context/gate/file-rules.ts';
import { gateFiles } from '../../../context/gate/gate-workspace.ts';
import { filterReadableFiles } from '../../../context/task/reviewed-paths.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';
import { formatChange } from '../../../repository/diff/page-text.ts';
import { viewCommit } from '../../../runtime/tools/files/view-files.ts';
import { isNamedIn, type ReviewFeedback } from '../pull/feedback.ts';
import type { DeveloperStep } from './developer-step.ts';

/** About 20 000 tokens. */
const MAX_DIFF_BYTES = 60_000;
const MAX_LINES_CHARS = 12_000;
/** Lines before and after those of a remark. */
const SURROUNDING_LINES = 3;
const PLACE = /^(.+):(\d+)(?:-(\d+))?$/;

/** Shows what the pull request changes against its merge base. Files that the remarks name come first. */
export async function showDiff(review: ReviewFeedback, bytes: number, { toolContext }: DeveloperStep): Promise<string> {
  const { number, commits } = review;
  // The event may be about the issue.
  const { items: all, cut } = await viewCommit({ ...toolContext, number, commits, isPullRequest: true }).listChanges();
  const items = await filterReadableFiles(all, toolContext);
  const isNamed = (path: string) => isNamedIn(review, path);
  const { text } = formatChange(items, { bytes: Math.min(MAX_DIFF_BYTES, bytes), redact: toolContext.redact, isNamed });
  return `The pull request so far. ${cut ? 'The forge did not list all files. ' : ''}${text}`;
}

/** Shows the lines that the remarks are about, which the diff may not contain. */
export async function showRemarkLines(review: ReviewFeedback, bytes: number, step: DeveloperStep): Promise<string> {
  const { redact } = step.toolContext;
  const excerpts: string[] = [];
  for (const place of new Set(review.remarks.flatMap((remark) => remark.place ?? []))) {
    const [, path = '', first, last = first] = PLACE.exec(place) ?? [];
    const text = path !== '' ? await readAtHead(path, review, step) : undefined;
    if (text === undefined) continue;
    // The whole file is masked, because the lines may be within a private key.
    const lines = redact(cleanPlain(text).value).replace(/\n$/, '').split('\n');
    const from = Math.max(1, Number(first) - SURROUNDING_LINES);
    const numbered = lines.slice(from - 1, Number(last) + SURROUNDING_LINES).map((line, at) => `${from + at}: ${line}`);
    excerpts.push([`=== ${place}`, ...numbered].join('\n'));
  }
  if (excerpts.length === 0) return '';
  const notes = ['The lines that the remarks are about:'];
  return formatTextResult('LINES', excerpts.join('\n\n'), redact, notes, Math.min(MAX_LINES_CHARS, bytes));
}

/** During a merge, the workspace starts from the base branch instead of the head. */
async function readAtHead(path: string, { merge }: ReviewFeedback, { toolContext, parts }: DeveloperStep) {
  const { forge, repository, signal } = toolContext;
  if (merge === undefined) return gateFiles(await parts.workspace.baseFiles(), await loadFileRules(toolContext))(path);
  return (await unlessRefused(forge?.file({ repository, path, ref: merge.head }, signal), signal))?.text;
}
