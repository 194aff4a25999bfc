import * as z from 'zod';
import { type Usage, UsageSchema } from '#protocols/work/result.ts';
import { NO_USAGE } from '#roles/general/workflow/analysis.ts';
import type { Message, ToolCall } from '#roles/ports/models/model.ts';

const count = z.int().nonnegative();
const CallSchema = z.object({ id: z.string(), name: z.string(), arguments: z.string() });
const MessageSchema: z.ZodType<Message> = z.discriminatedUnion('role', [
  z.object({ role: z.literal('system'), text: z.string() }),
  z.object({ role: z.literal('user'), text: z.string() }),
  z.object({
    role: z.literal('assistant'),
    text: z.string(),
    calls: z.array(CallSchema).optional(),
    reasoning: z.object({ by: z.string(), items: z.array(z.unknown()) }).optional(),
  }),
  z.object({
    role: z.literal('tool'),
    callId: z.string(),
    text: z.string(),
    isError: z.boolean().optional(),
    fields: z.unknown().optional(),
  }),
]);

export const TranscriptSchema = z.object({
  /** Wall-clock time from which the budget counts, in milliseconds. */
  began: z.number(),
  /** Wall-clock time when the last step ended, in milliseconds. */
  leftAt: z.number().optional(),
  /** Messages after the first prompt, which the agent rebuilds for each turn. */
  messages: z.array(MessageSchema).readonly(),
  /** Number of completed model turns. */
  turns: count,
  usage: UsageSchema,
  /** Tokens that other generals used for its questions. They count against its budget. */
  childTokens: count.optional(),
  /** Turns and tokens that were used before this conversation began. Absent for the first one. */
  before: z.object({ turns: count, tokens: count }).optional(),
  /** Token limit of a prompt, set once a server has rejected a longer one. */
  promptLimit: count.optional(),
  /** Bytes of the context window that the results of the last calls may take. */
  room: count.optional(),
  /** Number of operator messages passed on. */
  said: count,
  /** Number of effects requested by tools. */
  writes: count,
  /** Number of tool results that were removed to free the context window. */
  dropped: count,
  // Only the default workflow uses the next two.
  /** Earlier answers about the same subject, as known at the start. */
  memory: z.string(),
  /** The subject has an untrusted author, so tools may only read, regardless of who caused the event. */
  readsOnly: z.boolean(),
});

/** The state of the loop as JSON. Agents may extend it: the loop keeps the fields that it does not know. */
export type Transcript = z.infer<typeof TranscriptSchema>;

export const EMPTY_TRANSCRIPT: Transcript = {
  began: 0,
  messages: [],
  turns: 0,
  usage: NO_USAGE,
  said: 0,
  writes: 0,
  dropped: 0,
  memory: '',
  readsOnly: false,
};

/** Excludes the time spent waiting between two steps, for people or for a node to return. */
export function resumeTranscript<S extends Transcript>(transcript: S, now: number): S {
  return { ...transcript, began: transcript.began + Math.max(0, now - (transcript.leftAt ?? now)), leftAt: now };
}

/** Begins a new conversation, in which the operator's messages are sent again. */
export function restartConversation<S extends Transcript>(transcript: S, now: number): S {
  const before = { turns: transcript.turns, tokens: countUsedTokens(transcript) };
  return { ...transcript, messages: [], said: 0, before, leftAt: now };
}

export function appendMessages<S extends Transcript>(transcript: S, ...messages: readonly Message[]): S {
  return { ...transcript, messages: [...transcript.messages, ...messages] };
}

/** Returns the calls that have no result yet. */
export function listPendingCalls({ messages }: Transcript): readonly ToolCall[] {
  const last = messages.at(-1);
  return last?.role === 'assistant' ? (last.calls ?? []) : [];
}

export interface CallResult {
  readonly call: ToolCall;
  readonly result: Extract<Message, { role: 'tool' }>;
}

/** Servers may use the same ids in every turn, so a result belongs to the calls right before it. */
export function listCallResults(messages: readonly Message[]): CallResult[] {
  let calls: readonly ToolCall[] = [];
  return messages.flatMap((message) => {
    if (message.role === 'assistant') calls = message.calls ?? [];
    if (message.role !== 'tool') return [];
    const call = calls.find(({ id }) => id === message.callId);
    return call === undefined ? [] : [{ call, result: message }];
  });
}

export function countUsedTokens({ usage, childTokens = 0 }: Pick<Transcript, 'usage' | 'childTokens'>): number {
  return usage.promptTokens + usage.completionTokens + childTokens;
}

export function addUsage(a: Usage, b: Usage): Usage {
  return {
    promptTokens: a.promptTokens + b.promptTokens,
    completionTokens: a.completionTokens + b.completionTokens,
    costUsd: a.costUsd + b.costUsd,
  };
}
