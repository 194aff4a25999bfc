import { parseJson } from '../../../lib/json.ts';
import { REPOSITORY_TASK_TYPE } from '../../../protocols/work/campaign.ts';
import type { Answer } from '../../../protocols/work/result.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import type { AuditedAction } from '../../../roles/general/workflow/workflow.ts';
import { isProposing } from '../../context/prompts/proposing.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { TOOLS_ENDED } from '../../runtime/loop/think.ts';
import type { AnalysisState } from './state.ts';

/** The prompt asks for less if information is missing. */
const MIN_CONFIDENCE = 0.5;

interface LastTurn {
  readonly transcript: AnalysisState;
  readonly isContextFull?: boolean;
}

/** Whether the task can be reported as "nothing to do", which requires that it checked everything. */
export function mustCheckAll({ manifest, task: { event } }: StepContext): boolean {
  return isProposing(manifest, event) || event.type === REPOSITORY_TASK_TYPE;
}

/** Returns the errors of the reads that have not succeeded since. */
export function trackFailedReads(
  before: AnalysisState['failedReads'],
  actions: readonly AuditedAction[],
): Record<string, string> {
  const failed = new Map(Object.entries(before ?? {}));
  for (const { tool, arguments: args, outcome, said, isFailure } of actions.map(({ payload }) => payload)) {
    const call = `${tool} ${identifyTarget(String(args))}`;
    if (outcome === 'done') failed.delete(call);
    else if (outcome === 'failed' || isFailure === true) failed.set(call, `${tool}: ${said}`);
  }
  return Object.fromEntries(failed);
}

/** Ignores patterns and ranges, which the model may correct after an error. */
function identifyTarget(args: string): string {
  return JSON.stringify(parseJson(args) ?? {}, ['path', 'below', 'number', 'sha']);
}

/** Marks an answer without a proposal as partial, if the model could not read all that it needed. */
export function markUnchecked(answer: Answer, turn: LastTurn, step: StepContext): Pick<Analysis, 'incomplete'> {
  const problem = mustCheckAll(step) && (describeUnread(turn) ?? describeDoubt(answer, step));
  return problem ? { incomplete: { state: 'partial', cause: 'unchecked', problem: step.parts.redact(problem) } } : {};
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
