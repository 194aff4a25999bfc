import { createEventParser } from '#lib/event-parser.ts';
import { asObject, type JsonObject, parseJson } from '#lib/json.ts';
import type { TokenCounts } from '../ports/models/model-provider.ts';
import { parseTokenUsage } from '../ports/models/token-usage.ts';

/** A stream may end with one event that contains the whole response of thousands of lines. */
const MAX_BUFFERED_CHARS = 16 * 2 ** 20;

/** Reads the provider's usage figures from an answer in any of the protocols, streamed or not. Never throws. */
export class WireUsage {
  readonly #isStream: boolean;
  readonly #decoder = new TextDecoder();
  readonly #parser: ReturnType<typeof createEventParser> = createEventParser({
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
  #usage: JsonObject = {};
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
    return parseTokenUsage(this.#usage);
  }

  /** Number of events in a stream, mostly one per token. */
  get events(): number {
    return this.#events;
  }

  #read(json: string): void {
    if (!json.includes('"usage"')) return;
    // The usage is in the answer itself, in the message that starts a stream, or in the response that ends one.
    const { usage, message, response } = asObject(parseJson(json));
    const found = asObject(usage ?? asObject(message).usage ?? asObject(response).usage);
    // A stream of messages reports the prompt at its start. At its end, that count may be null.
    const reported = Object.entries(found).filter(([, count]) => count !== null);
    this.#usage = { ...this.#usage, ...Object.fromEntries(reported) };
  }
}
