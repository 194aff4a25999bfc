import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** https://platform.openai.com/docs/api-reference/chat/object */
const ANSWER = JSON.stringify({
  id: 'bench',
  object: 'chat.completion',
  created: 0,
  model: 'bench',
  choices: [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content: 'Go on.' } }],
  usage: { prompt_tokens: 10, completion_tokens: 2, total_tokens: 12 },
});
/** Enough for a Pod that starts on a busy machine. */
const GATHER_MS = 300_000;

/** Server for the agents of the bench: a model, and a barrier where each agent waits for the others. */
export class Gathering {
  readonly #server = createServer((request, response) => void this.#answer(request, response));
  readonly #waiting: ServerResponse[] = [];
  #arrived = Promise.withResolvers<void>();

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  async listen(): Promise<void> {
    this.#server.listen(0, '0.0.0.0');
    await once(this.#server, 'listening');
  }

  /** Resolves when this many agents are waiting; they wait until `dismiss`. */
  async gather(count: number): Promise<void> {
    const late = AbortSignal.timeout(GATHER_MS);
    while (this.#waiting.length < count) {
      await Promise.race([this.#arrived.promise, once(late, 'abort')]);
      if (late.aborted) throw new Error(`only ${this.#waiting.length} of ${count} agents came to work`);
    }
  }

  dismiss(): void {
    for (const response of this.#waiting.splice(0)) response.end();
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    await text(request);
    if (request.method === 'POST') {
      response.setHeader('content-type', 'application/json').end(ANSWER);
      return;
    }
    this.#waiting.push(response);
    this.#arrived.resolve();
    this.#arrived = Promise.withResolvers();
  }
}
