import * as z from 'zod';
import { parseJson } from '../../lib/json.ts';
import { omitUndefined } from '../../lib/omit-undefined.ts';

/** Progress of an agent, read from its output so far. */
export interface AgentProgress {
  /** Id of the conversation, which lets a later run continue it. */
  readonly session?: string;
  readonly model?: string;
  /** Newest step that the run's script reported, such as preparing the branch or starting the agent. */
  readonly step?: string;
  /** Newest message of the agent. */
  readonly lastMessage?: string;
  readonly tool?: string;
  readonly toolCalls: number;
  readonly promptTokens: number;
  readonly completionTokens: number;
  readonly costUsd: number;
  /** Reason for a failure, as people read it. */
  readonly problem?: string;
}

type TokenUsage = Pick<AgentProgress, 'promptTokens' | 'completionTokens' | 'costUsd'>;
type ProgressUpdate = Partial<AgentProgress> & {
  /** Usage of one message, which is repeated with each part of it. */
  readonly spent?: TokenUsage & { readonly message?: string };
  /** Usage of the whole session, as the agent counts it. */
  readonly total?: TokenUsage;
};

const ZERO_USAGE: TokenUsage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
/** Longer lines are not an agent's. */
const MAX_LINE_CHARS = 4 * 2 ** 20;

/** Parses the output of a run's job. Never throws: the output is untrusted, because a model controls it. */
export class AgentOutput {
  #partialLine = '';
  #progress: AgentProgress = { toolCalls: 0, ...ZERO_USAGE };
  /** Usage of all messages before the newest. */
  #priorUsage = ZERO_USAGE;
  #messageId: string | undefined;

  get progress(): AgentProgress {
    return this.#progress;
  }

  /** @param part next piece of the output, which may end anywhere */
  push(part: string): void {
    const lines = (this.#partialLine + part).split('\n');
    this.#partialLine = (lines.pop() ?? '').slice(-MAX_LINE_CHARS);
    for (const line of lines) this.#apply(readLine(line));
  }

  #apply({ spent, total, toolCalls = 0, ...update }: ProgressUpdate): void {
    const { toolCalls: calls, ...old } = this.#progress;
    this.#progress = { ...old, ...update, toolCalls: calls + toolCalls, ...this.#sum(spent, total) };
  }

  #sum(spent: ProgressUpdate['spent'], total: TokenUsage | undefined): TokenUsage {
    const { promptTokens, completionTokens, costUsd } = this.#progress;
    const known = { promptTokens, completionTokens, costUsd };
    if (total !== undefined) return total;
    if (spent === undefined) return known;
    if (spent.message === undefined || spent.message !== this.#messageId) this.#priorUsage = known;
    this.#messageId = spent.message;
    return {
      promptTokens: this.#priorUsage.promptTokens + spent.promptTokens,
      completionTokens: this.#priorUsage.completionTokens + spent.completionTokens,
      costUsd: this.#priorUsage.costUsd + spent.costUsd,
    };
  }
}

/** Returns what a job's script printed when it failed: the reason, with what to do about it. */
export function findFailureReason(output: string): string | undefined {
  return [...output.matchAll(/^run: failed: (.+)$/gm)].at(-1)?.[1];
}

const SCRIPT_PREFIX = 'run: ';
const FAILED_PREFIX = 'failed: ';

function readLine(line: string): ProgressUpdate {
  if (line.startsWith(SCRIPT_PREFIX)) {
    const step = line.slice(SCRIPT_PREFIX.length).trim();
    return step.startsWith(FAILED_PREFIX) ? { step, problem: step.slice(FAILED_PREFIX.length) } : { step };
  }
  if (!line.startsWith('{')) return {};
  return AgentLineSchema.safeParse(parseJson(line)).data ?? {};
}

const count = z.number().nonnegative().catch(0).default(0);
const text = z.string();
const contentParts = z.array(z.looseObject({ type: text, text: text.optional(), name: text.optional() })).catch([]);

/** https://docs.claude.com/en/api/messages */
const claudeUsage = z
  .object({
    input_tokens: count,
    output_tokens: count,
    cache_creation_input_tokens: count,
    cache_read_input_tokens: count,
  })
  .transform((usage) => ({
    promptTokens: usage.input_tokens + usage.cache_creation_input_tokens + usage.cache_read_input_tokens,
    completionTokens: usage.output_tokens,
  }));

const piUsage = z
  .object({ input: count, output: count, cacheRead: count, cacheWrite: count, cost: z.object({ total: count }) })
  .transform(({ input, output, cacheRead, cacheWrite, cost }) => ({
    promptTokens: input + cacheRead + cacheWrite,
    completionTokens: output,
    costUsd: cost.total,
  }));

/** Parses lines of Claude Code and Qwen Code (the first three) and of pi (the others) into progress updates. */
const AgentLineSchema = z.union([
  z
    .object({ type: z.literal('system'), subtype: z.literal('init'), session_id: text, model: text })
    .transform(({ session_id: session, model }): ProgressUpdate => ({ session, model })),
  z
    .object({
      type: z.literal('assistant'),
      message: z.object({ id: text, content: contentParts, usage: claudeUsage }),
    })
    .transform(({ message: { id, content, usage } }): ProgressUpdate => {
      return { ...parseContent(content, 'tool_use'), spent: { ...usage, costUsd: 0, message: id } };
    }),
  z
    .object({ type: z.literal('result'), session_id: text, usage: claudeUsage, total_cost_usd: count })
    .transform(({ session_id: session, usage, total_cost_usd: costUsd }): ProgressUpdate => {
      return { session, total: { ...usage, costUsd } };
    }),
  z.object({ type: z.literal('session'), id: text }).transform(({ id: session }): ProgressUpdate => ({ session })),
  z
    .object({
      type: z.literal('message_end'),
      message: z.object({ role: z.literal('assistant'), content: contentParts, model: text, usage: piUsage }),
    })
    .transform(({ message: { content, model, usage: spent } }): ProgressUpdate => {
      return { ...parseContent(content, 'toolCall'), model, spent };
    }),
]);

function parseContent(content: z.infer<typeof contentParts>, call: string): ProgressUpdate {
  const lastMessage = content.flatMap((part) => (part.type === 'text' && part.text ? [part.text] : [])).at(-1);
  const tools = content.flatMap(({ type, name }) => (type === call && name ? [name] : []));
  const tool = tools.at(-1);
  return omitUndefined({ lastMessage, tool, toolCalls: tools.length });
}
