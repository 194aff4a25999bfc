import { createServer, type IncomingMessage, type Server, type ServerOptions, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { MeshError } from '../../protocols/errors.ts';
import type { Certificate } from './certificate.ts';
import { rawProblem } from './raw-problem.ts';

/** Limits what one client can take from others. Times in milliseconds. */
export interface HttpLimits {
  /** Deadline for all headers. A slow client holds a connection, not a thread. Default: 10 s. */
  readonly headersMs: number;
  /** Deadline for the whole request. Webhooks have their own, shorter deadline. Default: 30 s. */
  readonly requestMs: number;
  /**
   * How long a connection waits for its next request. Longer saves handshakes but holds more sockets. Default: 30 s.
   */
  readonly keepAliveMs: number;
  /** How often the first two deadlines are checked. Default: 5 s. */
  readonly checkMs: number;
  /** Open connections; further ones are closed at once. Default: 1 000. */
  readonly connections: number;
  /** How long running requests may take after a stop. Default: 5 s. */
  readonly graceMs: number;
}

export const HTTP_LIMITS: HttpLimits = {
  headersMs: 10_000,
  requestMs: 30_000,
  keepAliveMs: 30_000,
  checkMs: 5_000,
  connections: 1_000,
  graceMs: 5_000,
};

/** Answers a request and returns true, or returns false. */
export type Front = (request: IncomingMessage, response: ServerResponse) => boolean;

export interface NodeServerParts {
  readonly limits: HttpLimits;
  /** Looks at every request first. */
  readonly front?: Front | undefined;
  /** Gets requests that the front does not answer. */
  readonly handle: (request: IncomingMessage, response: ServerResponse) => void;
  /** If true, each answer closes its connection. */
  readonly isStopping: () => boolean;
  /** Other protocols to which a connection may change. Default: none. */
  readonly upgrades?: readonly string[];
  /** The server speaks TLS if it has one. */
  readonly certificate?: Certificate;
}

/** Creates a Node.js server with limits, which answers invalid HTTP with a problem document. */
export function createNodeServer({
  limits,
  front,
  handle,
  isStopping,
  upgrades = [],
  certificate,
}: NodeServerParts): Server {
  const answerFirst = (request: IncomingMessage, response: ServerResponse): boolean => {
    if (isStopping()) response.shouldKeepAlive = false;
    return front?.(request, response) ?? false;
  };
  const options: ServerOptions = {
    headersTimeout: limits.headersMs,
    requestTimeout: limits.requestMs,
    keepAliveTimeout: limits.keepAliveMs,
    connectionsCheckingInterval: limits.checkMs,
    noDelay: true,
    // Others, like the `h2c` of curl, are answered as if they had not asked.
    shouldUpgradeCallback: ({ headers }) => upgrades.includes(headers.upgrade?.toLowerCase() ?? ''),
  };
  const answer = (request: IncomingMessage, response: ServerResponse) =>
    answerFirst(request, response) || handle(request, response);
  // TLS takes 25 ms to load.
  const server =
    certificate === undefined
      ? createServer(options, answer)
      : process.getBuiltinModule('node:https').createServer({ ...options, ...certificate }, answer);
  server.maxConnections = limits.connections;
  // `Expect: 100-continue`: the front may refuse the body unread, the routes accept it.
  server.on('checkContinue', (request: IncomingMessage, response: ServerResponse) => {
    if (answerFirst(request, response)) return;
    response.writeContinue();
    handle(request, response);
  });
  // Node would answer 417. The page of a delivery at GitHub shows an empty `Expect`, and people replay what it shows.
  server.on('checkExpectation', answer);
  server.on('clientError', (error: NodeJS.ErrnoException, socket) => refuseGarbage(error, socket, limits));
  return server;
}

/** Answers input that is no HTTP request, or took too long to become one. */
function refuseGarbage(error: NodeJS.ErrnoException, socket: Duplex, { requestMs }: HttpLimits): void {
  if (!socket.writable || error.code === 'ECONNRESET') {
    socket.destroy();
    return;
  }
  const late = error.code === 'ERR_HTTP_REQUEST_TIMEOUT';
  const problem = late
    ? new MeshError('body-too-slow', { ms: requestMs })
    : new MeshError('request-invalid', { problem: error.message });
  socket.end(rawProblem(problem), () => socket.destroy());
}
