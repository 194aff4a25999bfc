// An automation that reports "nothing to do" is believed, so it must not say that after it failed to look. Its answer is
// marked as partial if:
// 1. The context window or the budget ended its tool calls.
// 2. A source could not be read. A source is a tool together with the `path` of the call, if it has one. A call that
//    cannot read it records the error, and data from the same source in a later turn removes the error.
// 3. The model is unsure.
// Any other refusal, such as that of an invalid pattern or a missing file, is only part of the conversation: the model
// has seen it, and decides what it still needs.
// The prompt of a campaign only names the repository, so there "nothing to do" without a valid call is not done at all.

import { truncate } from '#lib/truncate.ts';
import { isActivityTool } from '#protocols/manifest.ts';
import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import type { Answer } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { ToolCall } from '#roles/ports/models/model.ts';
import { isProposing } from '../../context/prompts/proposing.ts';
import { findUsedCommand, isNoReply } from '../../context/prompts/reply.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { parseArguments } from '../../context/tools/tool.ts';
import type { CallResult } from '../../runtime/loop/act.ts';
import { TOOLS_ENDED } from '../../runtime/loop/think.ts';
import type { AnalysisState } from './state.ts';

/** The prompt asks for less if information is missing. */
const MIN_CONFIDENCE = 0.5;
const MAX_ERROR_CHARS = 500;

const BLIND = {
  state: 'not-done',
  cause: 'answer',
  problem: 'The model answered without reading the repository. Use a model and a server that can call tools.',
} as const;

interface LastTurn {
  readonly transcript: AnalysisState;
  readonly isContextFull?: boolean;
  readonly isRepaired?: boolean;
}

/** Whether the task is an automation, which is done only if it checked everything. */
export function mustCheckAll({ manifest, task: { event }, parts }: StepContext): boolean {
  return (
    isProposing(manifest, event) ||
    event.type === REPOSITORY_TASK_TYPE ||
    manifest.tools.some(isActivityTool) ||
    findUsedCommand(manifest.name, event, parts) !== undefined
  );
}

/** Returns the errors of the sources that are still unread after a turn. */
export function noteUnreadSources(
  before: AnalysisState['failedReads'],
  reads: readonly CallResult[],
): Record<string, string> {
  const errors = new Map(Object.entries(before ?? {}));
  for (const { call, outcome } of reads) if (outcome === 'done') errors.delete(toSource(call));
  for (const { call, isUnreadable, text } of reads)
    if (isUnreadable) errors.set(toSource(call), `${call.name}: ${describeFailure(text)}`);
  return Object.fromEntries(errors);
}

function toSource(call: ToolCall): string {
  return JSON.stringify([call.name, parseArguments(call.arguments)?.path]);
}

/** Omits the fenced data of a result that failed in part. */
function describeFailure(text: string): string {
  return truncate(
    text.replace(/^(?:Refused|Failed): |^<<<.*/gms, '').trim() || 'The tool reported an error.',
    MAX_ERROR_CHARS,
  );
}

/** Marks an answer as partial, if the model could not read all that it needed, or is unsure. */
export function markUnchecked(analysis: Analysis, turn: LastTurn, step: StepContext): Analysis {
  if (analysis.incomplete !== undefined || !mustCheckAll(step)) return analysis;
  if (isBlind(analysis, turn, step)) return { ...analysis, incomplete: BLIND };
  const problem = describeUnread(turn) ?? describeDoubt(analysis.answer, step);
  if (problem === undefined) return analysis;
  return { ...analysis, incomplete: { state: 'partial', cause: 'unchecked', problem: step.parts.redact(problem) } };
}

/** Returns what one batch of a review could not read. Its confidence is about its findings, so it does not count. */
export function findUnchecked(turn: LastTurn, step: StepContext): string | undefined {
  const problem = mustCheckAll(step) ? describeUnread(turn) : undefined;
  return problem && step.parts.redact(problem);
}

function isBlind({ proposed, answer }: Analysis, turn: LastTurn, { task, manifest, allowed }: StepContext): boolean {
  if (task.event.type !== REPOSITORY_TASK_TYPE || allowed.length === 0 || turn.isContextFull) return false;
  // compat: 0.3.0 stores only `failedReads` after a call.
  const { failedReads, hasCalled = failedReads !== undefined } = turn.transcript;
  const isSilent = isProposing(manifest, task.event) ? proposed === undefined : isNoReply(answer);
  // Some instructions need no reading, so a text stands unless the model has shown that it is struggling.
  return !hasCalled && (isSilent || failedReads !== undefined || turn.isRepaired === true);
}

function describeUnread({ transcript: { messages, failedReads = {} }, isContextFull }: LastTurn): string | undefined {
  if (isContextFull) return 'The context window was full. Use a model with a larger one.';
  if (messages.some(({ text }) => text === TOOLS_ENDED))
    return 'The budget allowed no further tool call. Raise `budget` in the automation’s file.';
  return Object.values(failedReads)[0];
}

function describeDoubt({ confidence, summary }: Answer, { manifest, task }: StepContext): string | undefined {
  if (confidence >= MIN_CONFIDENCE) return undefined;
  // The summary of a report is shown anyway.
  const reason = isProposing(manifest, task.event) ? ` ${summary}` : '';
  return `The model's confidence is only ${confidence}.${reason}`;
}
