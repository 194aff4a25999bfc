import { cleanPlain } from '../../../text/markdown/untrusted.ts';
import type { Redact } from '../../../text/secrets/redact.ts';
import { fenceUntrusted } from '../../prompts/fence.ts';
import { selectCurrentChanges } from './names.ts';
import { type DeveloperState, isIssueRevision, remainingPaths } from './state.ts';

const PLAN = 'Plan the change: which files, which tests, and which files you must read in full before writing.';
const REPLAN =
  'An earlier version of this issue is already implemented, and the repository shows the result. Plan only what the current text requires differently or in addition.';

const BUILD = 'Write the change and its tests, and update any documentation that it affects.';
const REBUILD =
  'An earlier version of this issue is already implemented, and the repository shows the result. Change it to match the current text, with tests. Say in notes what you changed. If nothing has to change, give no files.';
const ANSWER =
  'Answer the review: make the changes that it rightly asks for, with tests. For each remark, say in notes what you did, or why you did nothing. If nothing has to change, give no files.';
const FIX = 'Fix the problem. Return only the changes to the files as they are shown now.';

const DECLINE =
  'Leave decline null, unless the work belongs in another repository or cannot be done by changing files (not-here), or only a person can decide something that it depends on (question). Then give no files, and write the reason or the question for people.';
const DESCRIBE_ALL =
  'Write commitMessage and notes for the whole change, not for this answer alone, keep what is still true in the earlier ones, and set describesAll. So far you wrote:';
const LOOK_FIRST = 'If you need more information, use the tools before you answer.';
const WORK_FIRST =
  'Before you answer you may work with the tools: read and edit files, and run single tests, the formatter and the linter. What the tools have changed is part of the change: do not repeat it in your answer, whose files may be empty. The tests of the repository run after your answer.';
const OMITTED_FILES = 'These files are not shown. Change them only by edits:';

const formatContinuation = (remaining: readonly string[]) =>
  `Continue the change: the files include what you have written so far. Still to come: ${remaining.join(', ')}.`;

export function selectPlanningTask({ review }: DeveloperState): string {
  return review === undefined ? PLAN : REPLAN;
}

/** Adds what the model must know besides the task. It is part of the task's text, so that custom templates include it. */
export function completeTask(
  task: string,
  { changes }: DeveloperState,
  { leftOut, tools }: Readonly<Record<'leftOut' | 'tools', readonly string[]>>,
  redact: Redact,
): string {
  const fence = (label: string, text: string) => fenceUntrusted(label, redact(cleanPlain(text).value));
  const current = selectCurrentChanges(changes);
  const earlier = new Set(current.map(({ commitMessage }) => `commitMessage: ${commitMessage}`));
  for (const { notes } of current) if (notes !== '') earlier.add(`notes: ${notes}`);
  return [
    task,
    ...(tools.length === 0 ? [] : [tools.includes('edit_file') ? WORK_FIRST : LOOK_FIRST]),
    DECLINE,
    ...(leftOut.length === 0 ? [] : [OMITTED_FILES, fence('PATHS', leftOut.join('\n'))]),
    ...(earlier.size === 0 ? [] : [DESCRIBE_ALL, fence('EARLIER', [...earlier].join('\n\n'))]),
  ].join('\n');
}

export function selectWritingTask(state: DeveloperState): string {
  const { review, feedback } = state;
  if (feedback !== '') return FIX;
  const remaining = remainingPaths(state);
  if (remaining.length > 0) return formatContinuation(remaining);
  if (review === undefined) return BUILD;
  return isIssueRevision(review) ? REBUILD : ANSWER;
}
