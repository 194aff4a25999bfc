import { asMeshError, errorMessage, MeshError } from '#protocols/errors.ts';
import { TOOL_NAMES } from '#protocols/manifest.ts';
import type { CodePlace } from '#protocols/work/code-place.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction, TaskContext } from '#roles/general/workflow/workflow.ts';
import type { Message, ToolCall } from '#roles/ports/models/model.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { ReadOutcome } from '../../context/task/tool-refusal.ts';
import type { TextResult } from '../../context/tools/tool.ts';
import { isAskCall } from '../tools/ask-general.ts';
import { isLegacyFailureText } from './legacy.ts';
import type { Toolbox } from './toolbox.ts';
import { appendMessages, listPendingCalls, resumeTranscript, type Transcript } from './transcript.ts';

/** Further calls in the same turn are refused. */
const MAX_CALLS_PER_TURN = 10;
/** Limits what one turn can read. */
const MAX_CHARS_PER_TURN = 60_000;
/** Writes per task, besides the answer: an agent should not be chatty. */
const MAX_WRITES = 5;

/** Result of one call, for the model and the audit. */
interface ToolResult extends TextResult {
  readonly outcome: 'done' | 'refused' | 'failed';
}

export interface CallResult extends ToolResult {
  readonly call: ToolCall;
}

interface ToolCallsOutcome<S> {
  readonly transcript: S;
  readonly actions: readonly AuditedAction[];
  readonly results: readonly CallResult[];
  /** The lines of the repository that the results show. */
  readonly places: readonly CodePlace[];
}

/**
 * The second step of the loop: executes the calls of the model's last turn in order. A refused call is recorded, and
 * the model gets the refusal as its result.
 */
export async function act<S extends Transcript>(
  before: S,
  tools: Toolbox,
  { task, parts: { runtime } }: StepContext,
): Promise<ToolCallsOutcome<S> | Wait> {
  const transcript = resumeTranscript(before, runtime.wall());
  const calls = listPendingCalls(transcript);
  const results = new TurnResults(transcript.turns, transcript.room);
  let { writes } = transcript;
  // Answers of other generals have already been paid for, so they get space first.
  const ordered = calls.toSorted((a, b) => Number(isAskCall(b)) - Number(isAskCall(a)));
  for (const call of ordered) {
    const isKnown = tools.has(call.name) || TOOL_NAMES.some((name) => name === call.name);
    const execute = () => executeCall(call, { name: results.nextName, writes }, tools, task);
    const done = results.isFull ? OVER_TURN_LIMIT : await traceToolCall(call, isKnown, task, execute);
    if (isWait(done)) return done;
    if (done.wrote === true && tools.get(call.name)?.hasEffect === true) writes += 1;
    results.add(call, done);
  }
  const messages = calls.flatMap((call) => results.messages[ordered.indexOf(call)] ?? []);
  const next = { ...appendMessages(transcript, ...messages), writes, leftAt: runtime.wall() };
  return { transcript: next, actions: results.actions, results: results.all, places: results.places };
}

/** Collects the results of one turn, within its limits. */
class TurnResults {
  readonly all: CallResult[] = [];
  readonly messages: Message[] = [];
  readonly actions: AuditedAction[] = [];
  readonly places: CodePlace[] = [];
  readonly #turn: number;
  #bytesLeft: number;
  #chars = 0;

  constructor(turn: number, room = Number.POSITIVE_INFINITY) {
    this.#turn = turn;
    this.#bytesLeft = room;
  }

  get isFull(): boolean {
    return this.messages.length >= MAX_CALLS_PER_TURN || this.#chars > MAX_CHARS_PER_TURN;
  }

  get nextName(): string {
    return `tool-${this.#turn}-${this.messages.length}`;
  }

  add(call: ToolCall, done: ToolResult): void {
    const isTooLong = done.outcome === 'done' && done.wrote !== true && Buffer.byteLength(done.text) > this.#bytesLeft;
    const report = isTooLong ? CONTEXT_FULL : done;
    report.onShown?.();
    this.all.push({ ...report, call });
    this.places.push(...(report.places ?? []));
    this.#bytesLeft -= Buffer.byteLength(report.text);
    this.#chars += report.text.length;
    this.actions.push(toAuditedAction(call, this.nextName, report));
    const { text, outcome, fields } = report;
    this.messages.push({ role: 'tool', callId: call.id, text, isError: outcome !== 'done', fields });
  }
}

/** Whether a tool call was refused or failed. */
export function isFailedResult({ isError, text }: Extract<Message, { role: 'tool' }>): boolean {
  return isError ?? isLegacyFailureText(text);
}

const OVER_TURN_LIMIT = refuse('this turn has reached its limit of calls or output. Repeat the call in the next turn.');
const OVER_WRITE_LIMIT = refuse(`at most ${MAX_WRITES} writes are allowed per task.`);
const CONTEXT_FULL = refuse('this result does not fit into your context window. Request less at a time.');

async function executeCall(
  call: ToolCall,
  { name, writes }: { readonly name: string; readonly writes: number },
  tools: Toolbox,
  task: TaskContext,
): Promise<ToolResult | Wait> {
  const tool = tools.get(call.name);
  if (tool === undefined) {
    const available = [...tools.keys()].join(', ') || 'none';
    return refuse(`${quoteUntrusted(call.name)} cannot be called here. Available tools: ${available}.`, {
      isMalformed: true,
    });
  }
  if (tool.hasEffect && writes >= MAX_WRITES) return OVER_WRITE_LIMIT;
  try {
    const outcome = await tool.run(call.arguments, name);
    if (isWait(outcome)) return outcome;
    return 'text' in outcome ? { outcome: 'done', ...outcome } : refuse(outcome.refusal, outcome);
  } catch (error) {
    return toFailureResult(error, task);
  }
}

function refuse(reason: string, { isUnreadable, isMalformed }: ReadOutcome = {}): ToolResult {
  return { outcome: 'refused', text: `Refused: ${reason}`, isUnreadable, isMalformed };
}

/**
 * Fails the step on an error that a retry may fix, so that the step is repeated; reports any other error to the model.
 */
function toFailureResult(error: unknown, { signal }: TaskContext): ToolResult {
  if (signal.aborted || !(error instanceof MeshError) || error.retryable) throw error;
  return { outcome: 'failed', text: `Failed: ${quoteUntrusted(errorMessage(error))}`, isUnreadable: true };
}

/** Quotes and truncates text from a model or a server, for use in our own sentences. */
function quoteUntrusted(text: string): string {
  return JSON.stringify(text.slice(0, 300));
}

function toAuditedAction(call: ToolCall, name: string, { outcome, text }: ToolResult): AuditedAction {
  // The audit keeps the size of what was read, not the text: it can be read again at its source.
  const details = outcome === 'done' ? { chars: text.length } : { said: text.slice(0, 500) };
  const payload = { tool: call.name.slice(0, 100), arguments: call.arguments, outcome, ...details };
  return { type: outcome === 'refused' ? 'tool-refused' : 'tool', name, payload };
}

/**
 * Runs a tool in a span. A call that waits records no span, because it is repeated when the wait ends.
 * @param isKnown false if the model made up the name, which may then quote the prompt
 */
async function traceToolCall<R extends Wait | { readonly outcome: string; readonly text: string }>(
  call: ToolCall,
  isKnown: boolean,
  { assignment, tracer }: TaskContext,
  execute: () => Promise<R>,
): Promise<R> {
  const endSpan =
    assignment && tracer?.begin(assignment, { type: 'tool', call: isKnown ? call : { ...call, name: 'unknown' } });
  try {
    const result = await execute();
    if ('outcome' in result)
      endSpan?.({ text: result.text, error: result.outcome === 'done' ? undefined : result.outcome });
    return result;
  } catch (error) {
    endSpan?.({ error: asMeshError(error).code });
    throw error;
  }
}
