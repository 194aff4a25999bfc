import { createServer, type IncomingMessage, type Server, type ServerOptions, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { MeshError } from '#protocols/errors.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import type { Certificate } from './certificate.ts';
import { limitConnections } from './connection-budget.ts';
import { formatRawProblem } from './raw-problem.ts';

/** Limits the resources that one client can hold. Times in milliseconds. */
export interface HttpLimits {
  /** Deadline for all headers. A slow client holds a connection, not a thread. Default: 10 s. */
  readonly headersMs: number;
  /** Deadline for the whole request. Webhooks have their own, shorter deadline. Default: 30 s. */
  readonly requestMs: number;
  /** How long a client may read nothing of a pending response. Default: 60 s. */
  readonly sendMs: number;
  /**
   * How long a connection waits for its next request. Longer saves handshakes but holds more sockets. Default: 30 s.
   */
  readonly keepAliveMs: number;
  /** How often the first two deadlines are checked. Default: 5 s. */
  readonly checkMs: number;
  /** Open connections; further ones are closed at once. Default: 1 000. */
  readonly connections: number;
  /** Grace period for in-flight requests at shutdown. Default: 5 s. */
  readonly graceMs: number;
}

export const HTTP_LIMITS: HttpLimits = {
  headersMs: 10_000,
  requestMs: 30_000,
  sendMs: 60_000,
  keepAliveMs: 30_000,
  checkMs: 5_000,
  connections: 1_000,
  graceMs: 5_000,
};

/** Covers the request line and all headers. */
export const MAX_HEADER_BYTES = 16 * 1024;

/** Handles a request ahead of the routes. Returns whether it did. */
export type FrontHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

export interface NodeServerParts {
  readonly limits: HttpLimits;
  readonly log: Logger;
  /** Gets every request first. */
  readonly front?: FrontHandler;
  /** Gets the requests that `front` does not handle. */
  readonly handle: (request: IncomingMessage, response: ServerResponse) => void;
  /** If true, each response closes its connection. */
  readonly isStopping: () => boolean;
  /** Protocols to which a connection may be upgraded. Default: none. */
  readonly upgrades?: readonly string[];
  /** If set, the server uses TLS. */
  readonly certificate?: Certificate;
}

/** Creates a Node.js server with limits, which responds to invalid HTTP with a problem document. */
export function createNodeServer({
  limits,
  log,
  front,
  handle,
  isStopping,
  upgrades = [],
  certificate,
}: NodeServerParts): Server {
  const tryFront = (request: IncomingMessage, response: ServerResponse): boolean => {
    if (isStopping()) response.shouldKeepAlive = false;
    if (front?.(request, response)) return true;
    // Disconnects only a client that has stopped reading. With nothing buffered, the handler is still working.
    response.setTimeout(limits.sendMs, () => response.writableLength > 0 && response.destroy());
    return false;
  };
  const options: ServerOptions = {
    headersTimeout: limits.headersMs,
    requestTimeout: limits.requestMs,
    keepAliveTimeout: limits.keepAliveMs,
    connectionsCheckingInterval: limits.checkMs,
    maxHeaderSize: MAX_HEADER_BYTES,
    noDelay: true,
    // Other upgrade requests, like curl's `h2c`, are served as plain requests.
    shouldUpgradeCallback: ({ headers }) => upgrades.includes(headers.upgrade?.toLowerCase() ?? ''),
  };
  const onRequest = (request: IncomingMessage, response: ServerResponse) =>
    tryFront(request, response) || handle(request, response);
  // TLS takes 25 ms to load.
  const server =
    certificate === undefined
      ? createServer(options, onRequest)
      : process.getBuiltinModule('node:https').createServer({ ...options, ...certificate }, onRequest);
  server.maxConnections = limits.connections;
  limitConnections(server, log);
  // `Expect: 100-continue`: the front may reject the body unread, the routes accept it.
  server.on('checkContinue', (request: IncomingMessage, response: ServerResponse) => {
    if (tryFront(request, response)) return;
    response.writeContinue();
    handle(request, response);
  });
  // Node would return 417. GitHub's delivery page shows an empty `Expect` header, and people replay what it shows.
  server.on('checkExpectation', onRequest);
  server.on('clientError', (error: NodeJS.ErrnoException, socket) => handleClientError(error, socket, limits));
  return server;
}

/** Responds to input that is not valid HTTP, or did not arrive in time. */
function handleClientError(error: NodeJS.ErrnoException, socket: Duplex, { requestMs }: HttpLimits): void {
  if (!socket.writable || error.code === 'ECONNRESET') {
    socket.destroy();
    return;
  }
  const isTimeout = error.code === 'ERR_HTTP_REQUEST_TIMEOUT';
  const reason =
    error.code === 'HPE_HEADER_OVERFLOW'
      ? `the URL and the headers exceed the limit of ${MAX_HEADER_BYTES} bytes: send fewer or shorter headers, such as cookies`
      : error.message;
  const problem = isTimeout
    ? new MeshError('body-too-slow', { ms: requestMs })
    : new MeshError('request-invalid', { problem: reason });
  socket.end(formatRawProblem(problem), () => socket.destroy());
}
