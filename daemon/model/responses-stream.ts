import { asList, asObject, type JsonObject } from '../../lib/json.ts';
import type { Assembler } from './protocol.ts';

const FINAL_EVENTS: ReadonlySet<unknown> = new Set(['response.completed', 'response.incomplete', 'response.failed']);

/** The final event holds the whole response. https://developers.openai.com/api/docs/guides/streaming-responses */
export class ResponsesAssembler implements Assembler {
  state: Assembler['state'] = 'open';
  #response: JsonObject = {};
  readonly #items: unknown[] = [];

  add({ type, item, response }: JsonObject): void {
    if (type === 'response.output_item.done') this.#items.push(item);
    if (!FINAL_EVENTS.has(type)) return;
    this.#response = asObject(response);
    this.state = 'ended';
  }

  get response(): unknown {
    // Some gateways do not repeat the items at the end.
    return asList(this.#response.output).length > 0 ? this.#response : { ...this.#response, output: this.#items };
  }
}
