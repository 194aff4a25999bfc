import { truncate } from '../../../lib/truncate.ts';
import { isActivityTool } from '../../../protocols/manifest.ts';
import { REPOSITORY_TASK_TYPE } from '../../../protocols/work/campaign.ts';
import type { Answer } from '../../../protocols/work/result.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import type { ToolCall } from '../../../roles/ports/models/model.ts';
import { isProposing } from '../../context/prompts/proposing.ts';
import { findUsedCommand } from '../../context/prompts/reply.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { ReadNeed } from '../../context/task/tool-refusal.ts';
import type { CallResult } from '../../runtime/loop/act.ts';
import { TOOLS_ENDED } from '../../runtime/loop/think.ts';
import { parseArguments } from '../../runtime/tools/tool.ts';
import type { AnalysisState } from './state.ts';

/** The prompt asks for less if information is missing. */
const MIN_CONFIDENCE = 0.5;
const MAX_ERROR_CHARS = 500;

interface LastTurn {
  readonly transcript: AnalysisState;
  readonly isContextFull?: boolean;
}

/**
 * Whether the task is an automation, which is done only if it checked everything.
 * compat: 59284aba leaves that to the model, and has none of these generals.
 */
export function mustCheckAll({ manifest, task: { event }, parts }: StepContext): boolean {
  return (
    isProposing(manifest, event) ||
    event.type === REPOSITORY_TASK_TYPE ||
    manifest.tools.some(isActivityTool) ||
    findUsedCommand(manifest.name, event, parts) !== undefined
  );
}

/** Returns the errors of the reads that are still missing after a turn. */
export function trackFailedReads(
  before: AnalysisState['failedReads'],
  reads: readonly CallResult[],
): Record<string, string> {
  const failed = new Map(Object.entries(before ?? {}));
  // Calls of the same turn were chosen before the model saw the error, so they clear only earlier ones.
  for (const { call, needs, outcome } of reads) {
    const { retry, correction, excerpt, alternative } = toKeys(call);
    failed.delete(retry);
    // A missing file is an answer only to its own call.
    if (outcome !== 'done' && needs === 'nothing') continue;
    // One call replaces one invalid call. If it fails too, its own error is kept.
    const invalid = [...failed.keys()].filter((key) => key.startsWith(toPrefix(call)));
    if (!failed.delete(correction) && invalid[0] !== undefined) failed.delete(invalid[0]);
    if (needs === 'nothing') for (const key of [excerpt, alternative]) failed.delete(key);
  }
  for (const { call, needs, text } of reads)
    if (needs !== 'nothing') failed.set(toKeys(call)[needs], `${call.name}: ${describeFailure(text)}`);
  return Object.fromEntries(failed);
}

/** Omits the fenced data of a result that failed in part. */
function describeFailure(text: string): string {
  return truncate(text.replace(/^<<<.*/ms, '').trim() || 'The tool reported an error.', MAX_ERROR_CHARS);
}

/** Returns the keys of the errors that a call can clear. The order of its arguments and null values do not matter. */
function toKeys(call: ToolCall): Record<Exclude<ReadNeed, 'nothing'>, string> {
  const args = parseArguments(call.arguments) ?? {};
  const given = Object.keys(args).filter((key) => args[key] !== null);
  const retry = `${call.name} ${JSON.stringify(args, given.sort())}`;
  const excerpt = call.name === 'read_file' ? `lines ${JSON.stringify(args, ['path', 'base'])}` : retry;
  return { retry, correction: toPrefix(call) + retry, excerpt, alternative: '*' };
}

function toPrefix({ name }: ToolCall): string {
  return `invalid ${name}: `;
}

/** Marks an answer as partial, if the model could not read all that it needed, or is unsure. */
export function markUnchecked(analysis: Analysis, turn: LastTurn, step: StepContext): Analysis {
  if (analysis.incomplete !== undefined || !mustCheckAll(step)) return analysis;
  const problem = describeUnread(turn) ?? describeDoubt(analysis.answer, step);
  if (problem === undefined) return analysis;
  return { ...analysis, incomplete: { state: 'partial', cause: 'unchecked', problem: step.parts.redact(problem) } };
}

/** Returns what one batch of a review could not read. Its confidence is about its findings, so it does not count. */
export function findUnchecked(turn: LastTurn, step: StepContext): string | undefined {
  const problem = mustCheckAll(step) ? describeUnread(turn) : undefined;
  return problem && step.parts.redact(problem);
}

function describeUnread({ transcript: { messages, failedReads = {} }, isContextFull }: LastTurn): string | undefined {
  if (isContextFull) return 'The context window was full. Use a model with a larger one.';
  if (messages.some(({ text }) => text === TOOLS_ENDED))
    return 'The budget of the task allowed no further tool call. Raise `budget` in the file of the general.';
  return Object.values(failedReads)[0];
}

function describeDoubt({ confidence, summary }: Answer, { manifest, task }: StepContext): string | undefined {
  if (confidence >= MIN_CONFIDENCE) return undefined;
  // The summary of a report is shown anyway.
  const reason = isProposing(manifest, task.event) ? ` ${summary}` : '';
  return `The model's confidence is only ${confidence}.${reason}`;
}
