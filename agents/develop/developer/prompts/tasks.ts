import { type DeveloperState, isIssueRevision, remainingPaths } from '../state.ts';

export type Stage = 'plan' | 'write';

const PLAN = 'Plan the change: find the code that it concerns. You are asked for the change itself next.';
const REPLAN =
  'An earlier version of this issue is already implemented, and the repository shows the result. Plan only what the current text requires differently or in addition.';

const BUILD = 'Write the change and its tests, and update any documentation that it affects.';
const REBUILD =
  'An earlier version of this issue is already implemented, and the repository shows the result. Change it to match the current text, with tests. Undo an earlier request only where the current text clearly revokes it. If nothing has to change, give no files.';
const ANSWER =
  'Answer the review: make the changes that it rightly asks for, with tests. If nothing has to change, give no files.';
const ANSWER_PROVEN =
  'Answer the review: make the changes that it rightly asks for. Write tests only for what no test reproduces yet. If nothing has to change, give no files.';
const FIX = 'Fix the problem. Give only further changes, on top of those that were applied.';

const DECLINE_FIELD =
  '- decline: null, unless the work belongs in another repository or cannot be done by changing files (not-here), or only a person can decide something that it depends on (question). Then give no files, and write the reason or the question for people.';
const CONFIDENCE_FIELD = '- confidence: from 0 to 1';

const PLAN_FIELDS = [
  'Answer with one JSON object:',
  '- summary: the approach, in a sentence or two',
  '- kind: feature or bugfix',
  '- files, tests: the source files and the test files to write, each with a few words on what changes.',
  '- wants: files that you must see in full before writing, and have not yet',
  CONFIDENCE_FIELD,
  DECLINE_FIELD,
];

const AFTER_PLAN = {
  withTools:
    'After the plan, you are shown the files in wants, and those of files and tests that are under 4 kB and that you have not opened. You can still use the tools then.',
  withoutTools: 'After the plan, you are shown the files in files, tests and wants, as far as they fit.',
};

const NOTES_FIELD = {
  issue: '- notes: the description of the pull request: what you built and why, and what a reviewer should know',
  revision: '- notes: what you changed',
  review: '- notes: your reply: for each remark, what you did, or why you did nothing',
};

const ON_OPEN_PULL =
  'Your change becomes one more commit, and your notes a comment. If you change what the pull request does, say so in the notes.';
const DESCRIPTION_FIELD =
  '- description: null if DESCRIPTION is still true. Otherwise its whole new text, in the same format: the pull request as it is with your change, without its history or test results.';

/** Names no tool that a manifest may omit. */
const PLAN_WITH_TOOLS = 'Use the tools as far as the plan needs them, with independent calls in the same turn.';
const WRITE_WITH_TOOLS =
  'You may give the edits in your answer, or make them with the tools, for example to run a single test, the formatter or the linter. What the tools have changed is part of the change: do not repeat it in your answer.';

/** Returns what the model must do now. */
export function selectTask(stage: Stage, state: DeveloperState): string {
  const { review, feedback } = state;
  if (stage === 'plan') return review === undefined ? PLAN : REPLAN;
  if (feedback !== '') return FIX;
  const remaining = remainingPaths(state);
  if (remaining.length > 0)
    return `Continue the change: what you have written so far is applied. Still to come: ${remaining.join(', ')}.`;
  if (review === undefined) return BUILD;
  if (isIssueRevision(review)) return REBUILD;
  return review.proofSeeds ? ANSWER_PROVEN : ANSWER;
}

/** Explains how to work in a stage, and the fields of its answer. A conversation needs this once for each stage. */
export function explainStage(stage: Stage, { review }: DeveloperState, tools: readonly string[]): string {
  if (stage === 'plan') {
    const next = AFTER_PLAN[tools.includes('read_file') ? 'withTools' : 'withoutTools'];
    return [...(tools.length > 0 ? [PLAN_WITH_TOOLS] : []), next, ...PLAN_FIELDS].join('\n');
  }
  return [
    ...(tools.includes('edit_file') ? [WRITE_WITH_TOOLS] : []),
    ...(review === undefined ? [] : [ON_OPEN_PULL]),
    'The tests of the repository run after your answer, and you get their output if they fail. Answer with one JSON object:',
    '- files, tests: the source files and the test files. Give each either as edits with code null, or whole as code with no edits. Prefer edits, and never replace a file that you have not read in full. Copy search exactly from the file, without line numbers, and long enough to be unique in it.',
    '- remove: files to delete',
    '- rest: empty, unless the change does not fit into one answer. Then name the remaining files, and you are asked for them next.',
    '- commitMessage: a subject line, and a body if it needs one',
    review === undefined ? NOTES_FIELD.issue : NOTES_FIELD[isIssueRevision(review) ? 'revision' : 'review'],
    ...(review?.description === undefined ? [] : [DESCRIPTION_FIELD]),
    '- describesAll: matters only if you are asked again, as after failed tests. True if commitMessage and notes also cover your earlier answers to this task, as they should; false appends the notes to those.',
    CONFIDENCE_FIELD,
    DECLINE_FIELD,
  ].join('\n');
}
