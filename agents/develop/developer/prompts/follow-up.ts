import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import { loadNestedGuidelines } from '../conventions/brief.ts';
import type { DeveloperState } from '../state.ts';
import type { Conversation } from '../tools/conversation.ts';
import type { DeveloperStep } from './developer-step.ts';
import { fenceText } from './fence-text.ts';
import { type ShownFiles, showFiles } from './shown-files.ts';
import { explainStage, selectTask } from './tasks.ts';

/** With less of the context window left for the work, a new conversation is better. */
const MIN_WORK_BYTES = 12_000;

/**
 * Builds the message that follows an answer: the request to write after the plan, and later the result of the tests.
 * @returns undefined if the context window is too full to continue
 */
export async function buildFollowUp(
  state: DeveloperState,
  { transcript: { room = Number.POSITIVE_INFINITY }, tools, seen, attempt }: Conversation,
  step: DeveloperStep,
): Promise<ShownFiles | undefined> {
  const { plan, review, feedback } = state;
  const isAfterPlan = attempt.stage === 'plan';
  const planned = [...(plan?.files ?? []), ...(plan?.tests ?? [])].map(({ path }) => path);
  const request = joinBlocks([
    isAfterPlan ? await loadNestedGuidelines(planned, review?.paths ?? [], step) : '',
    feedback === '' ? '' : `Results of your changes so far:\n${fenceText('OUTPUT', feedback, step.parts.redact)}`,
    `Task:\n${selectTask('write', state)}`,
    isAfterPlan ? explainStage('write', state, tools) : '',
  ]);
  const free = room - Buffer.byteLength(request);
  if (free < MIN_WORK_BYTES) return undefined;
  const canRead = tools.includes('read_file');
  // The files of the plan are offered once.
  const wanting = isAfterPlan ? state : { ...state, plan: undefined };
  const files = await showFiles(wanting, { bytes: tools.length > 0 ? free / 2 : free, canRead, seen }, step);
  return { text: joinBlocks([files.text, request]), shown: files.shown };
}
