import { asList, asObject, isObject, parseJson } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import type { ModelCall, TokenCounts } from '#roles/ports/models/model-provider.ts';
import { extractServerError } from './errors/server-errors.ts';
import type { Assembler, Protocol, ServerCompletion } from './protocol.ts';
import { readEventsOrBody } from './server-events.ts';

/** Typical of most text and code. */
const BYTES_PER_TOKEN = 3;

/** Reads one response, streamed or not, and tracks its token usage in case it fails. */
export class ResponseReader<T> {
  readonly #protocol: Protocol;
  readonly #call: ModelCall<T>;
  readonly #assembler: Assembler;
  #outputBytes = 0;

  constructor(protocol: Protocol, call: ModelCall<T>) {
    this.#protocol = protocol;
    this.#call = call;
    this.#assembler = protocol.assembler();
  }

  /** @throws APIError for an error in the body; any other error if the response was interrupted */
  async read({ body, headers }: Response): Promise<ServerCompletion<T>> {
    const assembler = this.#assembler;
    for await (const part of readEventsOrBody(body ?? ReadableStream.from([]))) {
      if ('body' in part) return this.#readUnstreamed(parseJson(part.body), headers);
      if (part.event.trim() === '[DONE]') {
        assembler.done?.(this.#call.maxTokens);
        break;
      }
      this.#add(part.event, headers);
      if (assembler.state === 'ended') break;
    }
    if (assembler.state === 'open') throw new Error('the stream ended before its final event');
    return this.#protocol.read(assembler.response, this.#call);
  }

  get hasOutput(): boolean {
    return this.#outputBytes > 0;
  }

  /** The usage so far: as reported, and estimated where the server had not reported it yet. */
  get spent(): TokenCounts {
    const { messages, tools = [], maxTokens } = this.#call;
    const { tokens } = this.#protocol.read(this.#assembler.response);
    const prompt = Math.ceil(Buffer.byteLength(JSON.stringify([messages, tools])) / BYTES_PER_TOKEN);
    const output = Math.min(maxTokens, Math.ceil(this.#outputBytes / BYTES_PER_TOKEN));
    return {
      cachedTokens: 0,
      ...tokens,
      promptTokens: tokens?.promptTokens || prompt,
      completionTokens: Math.max(tokens?.completionTokens ?? 0, output),
    };
  }

  #readUnstreamed(json: unknown, headers: Headers): ServerCompletion<T> {
    if (json === undefined) return { reading: { ok: false, problem: 'the response is not JSON' } };
    const error = extractServerError(json, headers);
    if (error !== undefined) throw error;
    const { choices } = asObject(json);
    // Routers respond like this while no provider behind them is available.
    if (choices === null || (Array.isArray(choices) && choices.length === 0))
      throw new Error('the provider returned no choices');
    return this.#protocol.read(json, this.#call);
  }

  #add(data: string, headers: Headers): void {
    // Anything else only keeps the connection alive.
    if (!/^\s*[{[]/.test(data)) return;
    const json = parseJson(data);
    if (json === undefined) throw new Error('a stream event is not valid JSON');
    const event = asObject(json);
    this.#assembler.add(event);
    this.#outputBytes += countDeltaBytes(event.delta ?? asObject(asList(event.choices)[0]).delta);
    const error = extractServerError(json, headers);
    if (error !== undefined) throw error;
  }
}

/** Counts the text in a delta of any protocol. */
function countDeltaBytes(delta: unknown): number {
  if (typeof delta === 'string') return Buffer.byteLength(delta);
  const { type: _, role: __, ...texts } = asObject(delta);
  return sumBy(isObject(delta) ? Object.values(texts) : asList(delta), countDeltaBytes);
}
