import { type DeveloperState, isIssueRevision, remainingPaths } from './state.ts';

const PLAN = 'Plan the change: which files, which tests, and which files you must read in full before writing.';
const REPLAN =
  'An earlier text of this issue has already been built, and the repository shows the result. Plan only what the current text requires differently or in addition.';

const BUILD = 'Write the change and its tests, and update the documentation that it makes outdated.';
const REBUILD =
  'An earlier text of this issue has already been built, and the repository shows the result. Change it to match the current text, with tests. Say in notes what you changed. If nothing has to change, give no files.';
const ANSWER =
  'Answer the review: make the changes that it rightly asks for, with tests. For each remark, say in notes what you did, or why you did nothing. If nothing has to change, give no files.';
const FIX = 'Fix it: give only what must differ from the files as shown now.';

const formatContinuation = (remaining: readonly string[]) =>
  `Continue the change: the files include what you have written so far. Still to come: ${remaining.join(', ')}.`;

export function selectPlanningTask({ review }: DeveloperState): string {
  return review === undefined ? PLAN : REPLAN;
}

export function selectWritingTask(state: DeveloperState): string {
  const { review, feedback } = state;
  if (feedback !== '') return FIX;
  const remaining = remainingPaths(state);
  if (remaining.length > 0) return formatContinuation(remaining);
  if (review === undefined) return BUILD;
  return isIssueRevision(review) ? REBUILD : ANSWER;
}
