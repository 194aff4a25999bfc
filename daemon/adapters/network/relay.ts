import type { IncomingMessage } from 'node:http';
import { type Duplex, pipeline } from 'node:stream';
import { errorMessage, hasCode } from '#protocols/errors.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { suggestProxyFix } from './connection-fix.ts';
import { openTunnel } from './tunnel.ts';

export interface RelayParts {
  /** @throws MeshError `run-token-refused` unless the token is that of an open run */
  admit(token: string): Promise<unknown>;
  resolveProxy(destination: URL): Promise<URL | undefined>;
  readonly log: Logger;
}

/**
 * Opens tunnels through the node's proxy for coding agents (RFC 9110, 9.3.6). They authenticate with the token of their
 * run, so that the code of a repository never gets the proxy's password. The relay connects to nothing but that proxy.
 */
export class ProxyRelay {
  readonly #parts: RelayParts;
  readonly #open = new Set<Duplex>();
  #isStopped = false;

  constructor(parts: RelayParts) {
    this.#parts = parts;
  }

  /** Handles a CONNECT request. */
  readonly connect = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    if (this.#isStopped) return void socket.destroy();
    const closed = new AbortController();
    this.#open.add(socket);
    // Without a listener, a connection that breaks would end the process.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      this.#open.delete(socket);
      closed.abort();
    });
    this.#tunnel(request, closed.signal).then(
      (upstream) => (typeof upstream === 'string' ? refuse(socket, upstream) : pipeTunnel(socket, head, upstream)),
      () => refuse(socket, '503 Service Unavailable'),
    );
  };

  stop(): void {
    this.#isStopped = true;
    for (const socket of this.#open) socket.destroy();
  }

  /** Returns the tunnel, or the status line of a refusal. */
  async #tunnel({ url = '', headers }: IncomingMessage, signal: AbortSignal): Promise<Duplex | string> {
    try {
      await this.#parts.admit(parseBasicPassword(headers['proxy-authorization']));
    } catch (error) {
      if (!hasCode(error, 'run-token-refused')) throw error;
      return '407 Proxy Authentication Required\r\nproxy-authenticate: Basic realm="run"';
    }
    const destination = /^[\w.:[\]-]+:\d+$/.test(url) ? URL.parse(`https://${url}`) : null;
    if (destination === null) return '400 Bad Request';
    const proxy = await this.#parts.resolveProxy(destination);
    if (proxy === undefined) return `403 Add ${destination.hostname} to NO_PROXY of the node`;
    try {
      return await openTunnel(destination, proxy, signal);
    } catch (error) {
      const problem = errorMessage(error);
      const fix = suggestProxyFix(problem, destination, proxy);
      if (!signal.aborted) this.#parts.log.warn({ problem, fix }, 'a coding agent cannot connect through the proxy');
      return '502 Bad Gateway';
    }
  }
}

function parseBasicPassword(header = ''): string {
  const credentials = Buffer.from(/^basic +(\S+)$/i.exec(header)?.[1] ?? '', 'base64').toString();
  return credentials.slice(credentials.indexOf(':') + 1);
}

function pipeTunnel(socket: Duplex, head: Buffer, upstream: Duplex): void {
  socket.write('HTTP/1.1 200 Connection Established\r\n\r\n');
  if (head.length > 0) upstream.write(head);
  // Either side reports a broken tunnel itself.
  pipeline(socket, upstream, socket, () => upstream.destroy());
}

function refuse(socket: Duplex, status: string): void {
  socket.end(`HTTP/1.1 ${status}\r\ncontent-length: 0\r\nconnection: close\r\n\r\n`, () => socket.destroy());
}
