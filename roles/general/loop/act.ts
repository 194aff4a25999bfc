import { MAX_HOPS } from '../../../protocols/effects/marker.ts';
import { asMeshError, errorMessage, MeshError } from '../../../protocols/errors.ts';
import { TOOL_NAMES, type ToolName } from '../../../protocols/manifest.ts';
import type { EffectService } from '../../ports/effects.ts';
import type { Message, ToolCall } from '../../ports/models/model.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { isAskCall } from '../tools/ask-general.ts';
import type { McpTool } from '../tools/node/mcp-calls.ts';
import type { Intent, TextResult, Tool } from '../tools/tool.ts';
import { type BuiltInToolName, TOOLS } from '../tools/tools.ts';
import { isWait, type Wait } from '../workflow/waits.ts';
import type { AuditedAction, TaskContext } from '../workflow/workflow.ts';
import { isLegacyFailureText } from './legacy.ts';

/** Further calls in the same turn are refused. */
const MAX_CALLS_PER_TURN = 10;
/** Limits what one turn can read. */
const MAX_CHARS_PER_TURN = 60_000;
/** Writes per task, besides the answer: an agent should not be chatty. */
const MAX_WRITES = 5;

export interface ToolCallParts {
  readonly task: TaskContext;
  readonly toolContext: ToolContext;
  readonly effects?: EffectService;
  /** Tools that this general may call for this event. */
  readonly allowed: readonly ToolName[];
  /** The allowed tools of MCP servers, by name. */
  readonly mcpTools?: ReadonlyMap<string, McpTool>;
  /** Returns why a person rejected what a call would write; undefined if it may be written. */
  readonly refusal?: (
    intent: Intent,
    call: { readonly tool: ToolName; readonly name: string },
  ) => Promise<string | Wait | undefined>;
}

export interface ToolCallResults {
  readonly messages: readonly Message[];
  readonly actions: readonly AuditedAction[];
  readonly writes: number;
}

interface TurnState extends Pick<ToolCallResults, 'writes'> {
  /** Part of the names of the actions. */
  readonly turn: number | string;
  /** Bytes of the context window that remain for results. */
  readonly room?: number;
}

/** Result of one call, for the model and the audit. */
interface ToolResult extends TextResult {
  readonly outcome: 'done' | 'refused' | 'failed';
}

/**
 * Executes the tool calls of one turn in order. Runs only valid calls of tools that are allowed for this event. A
 * refused call is recorded, and the model gets the refusal as its result.
 */
export async function executeToolCalls(
  calls: readonly ToolCall[],
  { turn, writes, room }: TurnState,
  parts: ToolCallParts,
): Promise<ToolCallResults | Wait> {
  const results = new TurnResults(turn, room);
  let written = writes;
  // Answers of other generals have already been paid for, so they get space first.
  const ordered = calls.toSorted((a, b) => Number(isAskCall(b)) - Number(isAskCall(a)));
  for (const call of ordered) {
    const isKnown = findTool(call.name) !== undefined || parts.mcpTools?.has(call.name) === true;
    const execute = () => executeCall(call, { name: results.nextName, written }, parts);
    const done = results.isFull ? OVER_TURN_LIMIT : await traceToolCall(call, isKnown, parts.task, execute);
    if (isWait(done)) return done;
    if (done.wrote === true) written += 1;
    results.add(call, done);
  }
  const messages = calls.flatMap((call) => results.messages[ordered.indexOf(call)] ?? []);
  return { messages, actions: results.actions, writes: written };
}

/** Like `executeToolCalls`, for tools of a workflow that have no effect outside its state. */
export async function executeLocalCalls<C>(
  calls: readonly ToolCall[],
  { turn, room }: Omit<TurnState, 'writes'>,
  tools: ReadonlyMap<string, Tool<C>>,
  context: C,
  task: TaskContext,
): Promise<Omit<ToolCallResults, 'writes'>> {
  const execute = async (call: ToolCall): Promise<ToolResult> => {
    const checked = tools.get(call.name)?.check(call.arguments);
    if (checked === undefined) return refuseUnknownTool(call, [...tools.keys()]);
    if (!checked.ok) return { outcome: 'refused', text: `Refused: ${checked.problem}` };
    try {
      const outcome = await checked.run(context);
      if ('intent' in outcome) throw new MeshError('internal', { problem: `${call.name} requested an effect` });
      return toToolResult(outcome);
    } catch (error) {
      return toFailureResult(error, task);
    }
  };
  const results = new TurnResults(turn, room);
  for (const call of calls)
    results.add(
      call,
      results.isFull ? OVER_TURN_LIMIT : await traceToolCall(call, tools.has(call.name), task, () => execute(call)),
    );
  return { messages: results.messages, actions: results.actions };
}

/** Collects the results of one turn, within its limits. */
class TurnResults {
  readonly messages: Message[] = [];
  readonly actions: AuditedAction[] = [];
  readonly #turn: TurnState['turn'];
  #bytesLeft: number;
  #chars = 0;

  constructor(turn: TurnState['turn'], room = Number.POSITIVE_INFINITY) {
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
    this.#bytesLeft -= Buffer.byteLength(report.text);
    this.#chars += report.text.length;
    this.actions.push(toAuditedAction(call, this.nextName, report));
    this.messages.push({ role: 'tool', callId: call.id, text: report.text, isError: report.outcome !== 'done' });
  }
}

/** Whether a tool call was refused or failed. */
export function isFailedResult({ isError, text }: Extract<Message, { role: 'tool' }>): boolean {
  return isError ?? isLegacyFailureText(text);
}

const OVER_TURN_LIMIT: ToolResult = {
  outcome: 'refused',
  text: 'Refused: this turn has reached its limit of calls or output. Repeat the call in the next turn.',
};
const OVER_WRITE_LIMIT: ToolResult = {
  outcome: 'refused',
  text: `Refused: at most ${MAX_WRITES} writes are allowed per task.`,
};
const CONTEXT_FULL: ToolResult = {
  outcome: 'refused',
  text: 'Refused: this result does not fit into your context window.',
};

async function executeCall(
  call: ToolCall,
  { name, written }: { readonly name: string; readonly written: number },
  parts: ToolCallParts,
): Promise<ToolResult | Wait> {
  const mcpTool = parts.mcpTools?.get(call.name);
  if (mcpTool !== undefined) return executeMcpCall(call, mcpTool, written, parts);
  const tool = findTool(call.name);
  if (tool === undefined || !parts.allowed.includes(tool)) {
    return refuseUnknownTool(call, [...parts.allowed.filter(findTool), ...(parts.mcpTools?.keys() ?? [])]);
  }
  const checked = TOOLS[tool].check(call.arguments);
  if (!checked.ok) return { outcome: 'refused', text: `Refused: ${checked.problem}` };
  if (TOOLS[tool].access === 'write' && written >= MAX_WRITES) return OVER_WRITE_LIMIT;
  try {
    const outcome = await checked.run(parts.toolContext);
    return 'intent' in outcome ? await performWrite(outcome.intent, { tool, name }, parts) : toToolResult(outcome);
  } catch (error) {
    return toFailureResult(error, parts.task);
  }
}

async function executeMcpCall(
  call: ToolCall,
  tool: McpTool,
  written: number,
  { task }: ToolCallParts,
): Promise<ToolResult | Wait> {
  if (tool.writes && written >= MAX_WRITES) return OVER_WRITE_LIMIT;
  try {
    const outcome = await tool.run(call.arguments);
    return isWait(outcome) ? outcome : toToolResult(outcome);
  } catch (error) {
    return toFailureResult(error, task);
  }
}

function refuseUnknownTool({ name }: ToolCall, allowed: readonly string[]): ToolResult {
  const available = allowed.join(', ') || 'none';
  return {
    outcome: 'refused',
    text: `Refused: ${quoteUntrusted(name)} cannot be called here. Available tools: ${available}.`,
  };
}

function toToolResult(outcome: TextResult | { readonly refusal: string }): ToolResult {
  return 'text' in outcome
    ? { outcome: 'done', ...outcome }
    : { outcome: 'refused', text: `Refused: ${outcome.refusal}` };
}

async function performWrite(
  intent: Intent,
  { tool, name }: { readonly tool: ToolName; readonly name: string },
  { task, effects, toolContext, refusal }: ToolCallParts,
): Promise<ToolResult | Wait> {
  const { assignment, event } = task;
  const hops = event.hops + 1;
  if (assignment === undefined || effects === undefined || !effects.serves(intent.kind)) {
    return { outcome: 'refused', text: 'Refused: this kind of write is disabled on this node.' };
  }
  if (hops > MAX_HOPS) return { outcome: 'refused', text: 'Refused: the event exceeds the hop limit.' };
  const refused = await refusal?.(intent, { tool, name });
  if (isWait(refused)) return refused;
  if (refused !== undefined) return { outcome: 'refused', text: `Refused: ${toolContext.redact(refused)}` };
  const { ref } = await effects.perform({ ...assignment, ...intent, name, hops }, task.signal);
  return { outcome: 'done', wrote: true, text: `Done: ${toolContext.redact(ref.url ?? ref.id)}` };
}

/**
 * Fails the step on an error that a retry may fix, so that the step is repeated; reports any other error to the model.
 */
function toFailureResult(error: unknown, { signal }: TaskContext): ToolResult {
  if (signal.aborted || !(error instanceof MeshError) || error.retryable) throw error;
  return { outcome: 'failed', text: `Failed: ${quoteUntrusted(errorMessage(error))}` };
}

function findTool(name: string): BuiltInToolName | undefined {
  return TOOL_NAMES.filter((tool) => tool !== 'mcp').find((tool) => tool === name);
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
