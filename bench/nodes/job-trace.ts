import { subscribe } from 'node:diagnostics_channel';
import type { ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import { monotonicMs } from '../monotonic.ts';
import type { JobsMade } from './messages.ts';

/** https://nodejs.org/api/diagnostics_channel.html#http2 */
interface Created {
  readonly stream: ClientHttp2Stream;
  readonly headers: OutgoingHttpHeaders;
}

/** Records a node's requests to the API server of its cluster, which speaks HTTP/2. */
export class JobTrace {
  readonly #jobs = new Map<string, { readonly askedAt: number; madeAt: number }>();
  readonly #open = new Set<object>();
  #requests = 0;
  #mostOpen = 0;

  constructor() {
    subscribe('http2.client.stream.created', (message) => this.#asks(message as Created));
  }

  made(): JobsMade {
    return { jobs: this.#jobs, requests: this.#requests, connections: this.#mostOpen };
  }

  #asks({ stream, headers }: Created): void {
    const [path, { session }] = [String(headers[':path']), stream];
    if (!/^\/apis?\//.test(path) || session === undefined) return;
    this.#requests += 1;
    if (!this.#open.has(session)) session.once('close', () => this.#open.delete(session));
    this.#mostOpen = Math.max(this.#mostOpen, this.#open.add(session).size);
    if (headers[':method'] === 'POST' && path.endsWith('/jobs')) this.#traceJob(stream);
  }

  /** Only the body names the Job. */
  #traceJob(stream: ClientHttp2Stream): void {
    const askedAt = monotonicMs();
    const end = stream.end.bind(stream);
    stream.end = (body?: unknown) => {
      const [, name] = /"name":"(mm-[0-9a-f]+-\d+)"/.exec(String(body)) ?? [];
      if (name !== undefined) stream.once('response', () => this.#jobs.set(name, { askedAt, madeAt: monotonicMs() }));
      return end(body);
    };
  }
}
