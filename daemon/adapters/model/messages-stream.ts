import { asObject, type JsonObject, parseJson } from '#lib/json.ts';
import type { Assembler } from './protocol.ts';

/** Fields of a delta that continue the field of that name in its block. */
const INCREMENTAL_FIELDS = ['text', 'thinking', 'signature', 'partial_json'] as const;

/** https://platform.claude.com/docs/en/build-with-claude/streaming */
export class MessagesAssembler implements Assembler {
  state: Assembler['state'] = 'open';
  #message: JsonObject = {};
  /** By index. */
  readonly #blocks = new Map<unknown, JsonObject>();

  add({ type, index, message, content_block: block, delta, usage }: JsonObject): void {
    if (type === 'message_start') this.#message = asObject(message);
    else if (type === 'content_block_start') this.#blocks.set(index, asObject(block));
    else if (type === 'content_block_delta') this.#appendDelta(index, asObject(delta));
    else if (type === 'message_delta') this.#update(asObject(delta), asObject(usage));
    else if (type === 'message_stop') this.state = 'ended';
  }

  get response(): unknown {
    const content = [...this.#blocks.values()].map(({ partial_json: input, ...block }) => {
      // Arguments that are not JSON stay a string, which the tool rejects.
      return typeof input === 'string' && input !== '' ? { ...block, input: parseJson(input) ?? input } : block;
    });
    return { ...this.#message, content };
  }

  #appendDelta(index: unknown, delta: JsonObject): void {
    const block = this.#blocks.get(index);
    if (block === undefined) throw new Error('the stream contains a delta for a content block that was never started');
    const appended = INCREMENTAL_FIELDS.filter((name) => name in delta).map((name) => [
      name,
      `${block[name] ?? ''}${delta[name]}`,
    ]);
    this.#blocks.set(index, { ...block, ...Object.fromEntries(appended) });
  }

  /** The token counts are totals. A null count keeps its initial value. */
  #update(delta: JsonObject, usage: JsonObject): void {
    const reported = Object.fromEntries(Object.entries(usage).filter(([, count]) => count !== null));
    this.#message = { ...this.#message, ...delta, usage: { ...asObject(this.#message.usage), ...reported } };
  }
}
