import { createParser, type EventSourceParser } from 'eventsource-parser';
import * as z from 'zod';
import { parseJson } from '../../lib/json.ts';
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
const MAX_BUFFERED_CHARS = 16 * 2 ** 20;

/** Reads the provider's usage figures from an answer in any of the protocols, streamed or not. Never throws. */
export class WireUsage {
  readonly #isStream: boolean;
  readonly #decoder = new TextDecoder();
  readonly #parser: EventSourceParser = createParser({
    maxBufferSize: MAX_BUFFERED_CHARS,
    onEvent: ({ data }) => {
      // Some servers omit the empty lines, so that their events arrive joined.
      const events = data.includes('\n') && parseJson(data) === undefined ? data.split('\n') : [data];
      this.#events += events.length;
      for (const event of events) this.#read(event);
    },
    onError: ({ type, line = '' }) => {
      // An oversized event is dropped. An unknown field may be a JSON body with the wrong content type.
      if (type === 'max-buffer-size-exceeded') this.#parser.reset();
      else this.#read(line);
    },
  });
  #body = '';
  #usage: Usage | undefined;
  #events = 0;

  /** @param isStream true for server-sent events; otherwise the answer is one JSON value */
  constructor({ isStream }: { readonly isStream: boolean }) {
    this.#isStream = isStream;
  }

  push(chunk: Uint8Array): void {
    const text = this.#decoder.decode(chunk, { stream: true });
    if (this.#isStream) this.#parser.feed(text);
    else this.#body = (this.#body + text).slice(-MAX_BUFFERED_CHARS);
  }

  /** Returns undefined if the answer contained no usage. */
  end(): TokenCounts | undefined {
    // Some servers omit the empty line after the last event.
    if (this.#isStream) this.#parser.feed('\n\n');
    else this.#read(this.#body);
    this.#body = '';
    return this.#usage && toTokenCounts(this.#usage);
  }

  /** Number of events in a stream, mostly one per token. */
  get events(): number {
    return this.#events;
  }

  #read(json: string): void {
    if (!json.includes('"usage"')) return;
    const { usage, message, response } = CarrierSchema.safeParse(parseJson(json)).data ?? {};
    const found = usage ?? message?.usage ?? response?.usage;
    // A stream of messages reports the prompt at its start and the answer at its end.
    if (found) this.#usage = { ...this.#usage, ...found };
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
