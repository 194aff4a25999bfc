import { once } from 'node:events';
import http, { type ClientRequestArgs, type IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { asObject } from '#lib/json.ts';
import { buildProxyHeaders } from '../../network/tunnel.ts';
import { type Incoming, KEEP_ALIVE_MS, MAX_SILENCE_MS, type Outgoing, silenceError } from './exchange.ts';
import { openSocket, type Route } from './sockets.ts';

/** Pools the HTTP/1.1 connections of a route. The option `cancel` of a request ends its attempt to connect. */
export class Http1Pool extends http.Agent {
  readonly #route: Route;

  constructor(route: Route) {
    const { protocol } = route.server;
    super({ keepAlive: true, timeout: KEEP_ALIVE_MS, protocol, defaultPort: protocol === 'https:' ? 443 : 80 });
    this.#route = route;
  }

  override createConnection(options: ClientRequestArgs, done: (error: Error | null, socket: Duplex) => void) {
    const { cancel } = options as { readonly cancel: AbortSignal };
    openSocket(this.#route, cancel).then((socket) => done(null, socket), done as (error: unknown) => void);
    return undefined;
  }

  async send(outgoing: Outgoing): Promise<Incoming> {
    const { method, url, headers, body, signal } = outgoing;
    const forwarder = this.#route.isForwarded ? this.#route.proxy : undefined;
    const options = {
      method,
      path: `${forwarder ? url.origin : ''}${url.pathname}${url.search}`,
      headers: { ...headers, ...(forwarder && buildProxyHeaders(forwarder.url)) },
      agent: this,
      signal,
      cancel: signal,
      timeout: MAX_SILENCE_MS,
    };
    const request = http.request(url, options).end(body);
    let response: IncomingMessage | undefined;
    // When there is a response, its reader gets the error.
    request.on('error', (error) => response?.destroy(error));
    request.on('timeout', () => request.destroy(silenceError()));
    try {
      const [stream] = (await once(request, 'response')) as [IncomingMessage];
      response = stream;
      return { status: stream.statusCode ?? 0, headers: stream.headers, stream, isComplete: () => stream.complete };
    } catch (error) {
      // The server may close an idle connection just as it is reused. Only a read is safe to repeat.
      const isStale = request.reusedSocket && ['ECONNRESET', 'EPIPE'].includes(String(asObject(error).code));
      if (isStale && method === 'GET') return await this.send(outgoing);
      throw error;
    }
  }
}
