import { joinMessages, readMessage, type WireMessage } from './model-request.ts';
import type { InputTokens } from './prompt-cache.ts';

export interface ModelReply {
  /** Text and tool calls, or the error. */
  readonly answer: string;
  /** Absent if the answer broke off. */
  readonly finishReason?: string;
  /** As the server reports them; zero if it does not. */
  readonly tokens: InputTokens;
}

interface Caching {
  readonly cached_tokens?: number;
  readonly cache_write_tokens?: number;
}

/** A whole reply or one event of a stream, in either protocol. */
interface WireReply {
  readonly response?: WireReply;
  readonly status?: string;
  readonly output?: readonly WireMessage[];
  readonly choices?: readonly { message?: WireMessage; delta?: WireMessage; finish_reason?: string | null }[];
  readonly usage?: {
    readonly prompt_tokens?: number;
    readonly prompt_tokens_details?: Caching | null;
    readonly input_tokens?: number;
    readonly input_tokens_details?: Caching | null;
  } | null;
}

export function parseModelReply(body: string): ModelReply {
  const events = [...body.matchAll(/^data: ?(\{.*\})\r?\n/gm)].map(([, json = '']) => json);
  const replies = (events.length > 0 ? events : [body]).flatMap(parseEvent);
  const choices = replies.flatMap((reply) => reply.choices ?? []);
  const last = replies.findLast(({ output }) => output !== undefined);
  const messages = last?.output ?? choices.map(({ message, delta }) => message ?? delta ?? {});
  const finishReason = last?.status ?? choices.findLast((choice) => choice.finish_reason)?.finish_reason;
  const usage = replies.findLast((reply) => reply.usage)?.usage;
  const caching = usage?.input_tokens_details ?? usage?.prompt_tokens_details;
  return {
    answer: messages.length === 0 ? body : messages.map((message) => joinMessages([readMessage(message)])).join(''),
    ...(finishReason && { finishReason }),
    tokens: {
      promptTokens: usage?.input_tokens ?? usage?.prompt_tokens ?? 0,
      cachedTokens: caching?.cached_tokens ?? 0,
      cacheWriteTokens: caching?.cache_write_tokens ?? 0,
    },
  };
}

function parseEvent(json: string): readonly WireReply[] {
  try {
    const event = JSON.parse(json) as WireReply;
    return [event.response ?? event];
  } catch {
    return [];
  }
}
