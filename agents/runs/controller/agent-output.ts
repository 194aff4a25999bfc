import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { type AgentAction, readActions } from './agent-actions.ts';

/** Progress of an agent, read from its output so far. */
export interface AgentProgress {
  /** Id of the conversation, which lets a later run continue it. */
  readonly session?: string;
  readonly toolCalls: number;
  readonly promptTokens: number;
  readonly completionTokens: number;
  readonly costUsd: number;
}

type TokenUsage = Pick<AgentProgress, 'promptTokens' | 'completionTokens' | 'costUsd'>;
type ProgressUpdate = Pick<AgentProgress, 'session'> & {
  readonly actions?: readonly AgentAction[];
  /** Usage of one message, which is repeated with each part of it. */
  readonly spent?: TokenUsage & { readonly message?: string };
  /** Usage of the whole session, as the agent counts it. */
  readonly total?: TokenUsage;
};

const ZERO_USAGE: TokenUsage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };

/** Parses the output of a run's job. Never throws: the output is untrusted, because a model controls it. */
export class AgentOutput {
  #progress: AgentProgress = { toolCalls: 0, ...ZERO_USAGE };
  /** Usage of all messages before the newest. */
  #priorUsage = ZERO_USAGE;
  #messageId: string | undefined;

  get progress(): AgentProgress {
    return this.#progress;
  }

  /** Reads the next line of the output, and returns what the agent did in it. */
  push(line: string): readonly AgentAction[] {
    const { spent, total, actions = [], ...update } = readLine(line);
    const calls = actions.filter((action) => action.kind === 'call');
    this.#progress = {
      ...this.#progress,
      ...update,
      toolCalls: this.#progress.toolCalls + calls.length,
      ...this.#sum(spent, total),
    };
    return actions;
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

/** Returns what a job's script printed when it failed or was stopped: the reason, with what to do about it. */
export function findFailureReason(output: string): string | undefined {
  const [, how, reason] = [...output.matchAll(/^run: (failed|stopped): (.+)$/gm)].at(-1) ?? [];
  return how === 'stopped' ? `the run was stopped, and ${reason}` : reason;
}

function readLine(line: string): ProgressUpdate {
  if (!line.startsWith('{')) return {};
  const event = parseJson(line);
  return { ...AgentLineSchema.safeParse(event).data, actions: readActions(event) };
}

const count = z.number().nonnegative().catch(0).default(0);
const text = z.string();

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

/** Parses lines of Claude Code and Qwen Code (the first three), pi (two), Codex and OpenCode into progress updates. */
const AgentLineSchema = z.union([
  z
    .object({ type: z.literal('system'), subtype: z.literal('init'), session_id: text, model: text })
    .transform(({ session_id: session }): ProgressUpdate => ({ session })),
  z
    .object({
      type: z.literal('assistant'),
      message: z.object({ id: text, usage: claudeUsage }),
    })
    .transform(({ message: { id, usage } }): ProgressUpdate => ({ spent: { ...usage, costUsd: 0, message: id } })),
  z
    .object({ type: z.literal('result'), session_id: text, usage: claudeUsage, total_cost_usd: count })
    .transform(({ session_id: session, usage, total_cost_usd: costUsd }): ProgressUpdate => {
      return { session, total: { ...usage, costUsd } };
    }),
  z.object({ type: z.literal('session'), id: text }).transform(({ id: session }): ProgressUpdate => ({ session })),
  z
    .object({
      type: z.literal('message_end'),
      message: z.object({ role: z.literal('assistant'), model: text, usage: piUsage }),
    })
    .transform(({ message: { usage: spent } }): ProgressUpdate => ({ spent })),
  z
    .object({ type: z.literal('thread.started'), thread_id: text })
    .transform(({ thread_id: session }): ProgressUpdate => ({ session })),
  z
    .object({ type: z.literal('step_start'), sessionID: text })
    .transform(({ sessionID: session }): ProgressUpdate => ({ session })),
]);
