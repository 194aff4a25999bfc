import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import { monotonicMs } from '../monotonic.ts';
import type { JobsMade } from './messages.ts';

/** Records a node's requests to the API server of its cluster, for which it uses `node:http`. */
export class JobTrace {
  readonly #jobs = new Map<string, { readonly askedAt: number; madeAt: number }>();
  readonly #open = new Set<object>();
  #requests = 0;
  #mostOpen = 0;

  constructor() {
    subscribe('http.client.request.created', (message) => this.#asks((message as { request: ClientRequest }).request));
  }

  made(): JobsMade {
    return { jobs: this.#jobs, requests: this.#requests, connections: this.#mostOpen };
  }

  #asks(request: ClientRequest): void {
    if (!/^\/apis?\//.test(request.path)) return;
    this.#requests += 1;
    request.once('socket', (socket) => {
      if (!this.#open.has(socket)) socket.once('close', () => this.#open.delete(socket));
      this.#mostOpen = Math.max(this.#mostOpen, this.#open.add(socket).size);
    });
    if (request.method === 'POST' && request.path.endsWith('/jobs')) this.#traceJob(request);
  }

  /** No diagnostics channel has the body of a request, which names the Job. */
  #traceJob(request: ClientRequest): void {
    const askedAt = monotonicMs();
    const end = request.end.bind(request);
    request.end = (body?: unknown) => {
      const [, name] = /"name":"(mm-[0-9a-f]+-\d+)"/.exec(String(body)) ?? [];
      if (name !== undefined) request.once('response', () => this.#jobs.set(name, { askedAt, madeAt: monotonicMs() }));
      return end(body);
    };
  }
}
