import * as z from 'zod';
import type { TokenCounts } from '../ports/models/model-provider.ts';

const count = z.number().int().nonnegative().catch(0);
const DetailsSchema = z.object({ cached_tokens: count, cache_write_tokens: count }).nullish().catch(undefined);
const UsageSchema = z.object({
  // Chat completions.
  prompt_tokens: count.optional(),
  completion_tokens: count.optional(),
  prompt_tokens_details: DetailsSchema,
  // Messages and responses. Anthropic's `input_tokens` excludes tokens read from or written to the cache.
  input_tokens: count.optional(),
  output_tokens: count.optional(),
  cache_read_input_tokens: count.nullish(),
  cache_creation_input_tokens: count.nullish(),
  input_tokens_details: DetailsSchema,
});
type Usage = z.infer<typeof UsageSchema>;

/**
 * Where usage appears: in the answer itself, in the message at the start of a stream, or in the response at the end of
 * one.
 */
const CarrierSchema = z.object({
  usage: UsageSchema.nullish().catch(undefined),
  message: z.object({ usage: UsageSchema }).optional().catch(undefined),
  response: z.object({ usage: UsageSchema.nullish() }).optional().catch(undefined),
});

/** A stream may end with one event that contains the whole response of thousands of lines. */
const MAX_LINE_CHARS = 16 * 2 ** 20;

/** Reads the provider's usage figures from an answer in any of the protocols, streamed or not. Never throws. */
export class WireUsage {
  readonly #isStream: boolean;
  readonly #decoder = new TextDecoder();
  #buffer = '';
  #usage: Usage | undefined;
  #events = 0;

  /** @param isStream true for events, one per line; otherwise the answer is one JSON value */
  constructor({ isStream }: { readonly isStream: boolean }) {
    this.#isStream = isStream;
  }

  push(chunk: Uint8Array): void {
    const text = this.#buffer + this.#decoder.decode(chunk, { stream: true });
    const lines = this.#isStream ? text.split('\n') : [text];
    this.#buffer = (lines.pop() ?? '').slice(-MAX_LINE_CHARS);
    for (const line of lines) this.#read(line);
  }

  /** Returns undefined if the answer contained no usage. */
  end(): TokenCounts | undefined {
    this.#read(this.#buffer);
    this.#buffer = '';
    return this.#usage && toTokenCounts(this.#usage);
  }

  /** Number of events in a stream, mostly one per token. */
  get events(): number {
    return this.#events;
  }

  #read(line: string): void {
    const isEvent = line.startsWith('data:');
    if (isEvent) this.#events += 1;
    if (!line.includes('"usage"')) return;
    try {
      const { usage, message, response } = CarrierSchema.parse(JSON.parse(isEvent ? line.slice(5) : line));
      const found = usage ?? message?.usage ?? response?.usage;
      // A stream of messages reports the prompt at its start and the answer at its end.
      if (found) this.#usage = { ...this.#usage, ...found };
    } catch {
      // The answer was truncated, so this line has no usage.
    }
  }
}

function toTokenCounts(usage: Usage): TokenCounts {
  const { prompt_tokens, completion_tokens, input_tokens = 0, output_tokens = 0 } = usage;
  const details = usage.prompt_tokens_details ?? usage.input_tokens_details;
  const read = usage.cache_read_input_tokens ?? 0;
  const written = usage.cache_creation_input_tokens ?? 0;
  const cacheWriteTokens = details?.cache_write_tokens || written;
  return {
    promptTokens: prompt_tokens ?? input_tokens + read + written,
    completionTokens: completion_tokens ?? output_tokens,
    cachedTokens: details?.cached_tokens ?? read,
    ...(cacheWriteTokens > 0 && { cacheWriteTokens }),
  };
}
