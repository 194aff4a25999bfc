import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { waitFor } from '../../support/wait-for.ts';

const REDELIVERY_MS = 120_000;

/** Stands between Gitea and a node that is killed again and again, in both directions. */
export class StoryProxy {
  /** Asked once Gitea has applied a request like `POST /api/v1/…`. True: the node never gets the answer. */
  intercept: (route: string) => boolean = () => false;
  /** Statuses with which the node has answered webhooks. */
  readonly answers: number[] = [];
  readonly #targets: { readonly gitea: string; readonly node: string };
  readonly #server = createServer((incoming, response) => {
    this.#serve(incoming, response).catch(() => response.destroy());
  });
  #deliveries: Promise<void> = Promise.resolve();

  constructor(targets: { readonly gitea: string; readonly node: string }) {
    this.#targets = targets;
  }

  /** Returns its address. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  delivered(): Promise<void> {
    return this.#deliveries;
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await buffer(incoming);
    if (incoming.url?.startsWith('/webhook/')) {
      this.#deliveries = this.#deliveries.then(() => this.#deliver(incoming, body));
      response.end();
      return;
    }
    const { status, headers, content } = await forward(this.#targets.gitea, incoming, body);
    if (status < 300 && this.intercept(`${incoming.method} ${incoming.url}`)) response.destroy();
    else response.writeHead(status, headers).end(content);
  }

  /** Gitea sends a webhook once. What a dead node missed is sent again here, as a person would with "Replay". */
  async #deliver(incoming: IncomingMessage, body: Buffer): Promise<void> {
    const send = async () => {
      if (!this.#server.listening) return true;
      const { status } = await forward(this.#targets.node, incoming, body);
      if (status !== 503) this.answers.push(status);
      return status !== 503;
    };
    await waitFor('the node to answer a webhook', send, REDELIVERY_MS);
  }
}

async function forward(origin: string, { method, url, headers }: IncomingMessage, body: Buffer) {
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(origin, { method, path: url, headers, agent: false }, resolve).on('error', reject).end(body);
  });
  return { status: answer.statusCode ?? 502, headers: answer.headers, content: await buffer(answer) };
}
