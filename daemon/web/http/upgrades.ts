import { type IncomingMessage, type Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { FastifyReply, FastifyRequest } from 'fastify';

/** A connection that is no longer HTTP. */
export interface UpgradedConnection {
  readonly socket: Duplex;
  /** Bytes that arrived together with the request. */
  readonly head: Buffer;
}

/** Routes upgrade requests like all others, so that the same authentication and authorization apply. */
export class Upgrades {
  readonly #pending = new WeakMap<IncomingMessage, UpgradedConnection>();

  constructor(server: Server, handle: (request: IncomingMessage, response: ServerResponse) => void) {
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      // Without an error listener, a broken connection would crash the process.
      socket.on('error', () => undefined);
      this.#pending.set(request, { socket, head });
      handle(request, createResponse(socket, request));
    });
  }

  /**
   * Takes over the connection of a request that asked for the protocol; returns undefined for others. The caller must
   * close it when the server stops.
   */
  take(protocol: string, { raw: request }: FastifyRequest, reply: FastifyReply): UpgradedConnection | undefined {
    const upgraded = this.#pending.get(request);
    if (upgraded === undefined || request.headers.upgrade?.toLowerCase() !== protocol) return undefined;
    reply.hijack();
    reply.raw.detachSocket(upgraded.socket as ResponseSocket);
    return upgraded;
  }
}

type ResponseSocket = Parameters<ServerResponse['assignSocket']>[0];

/** Creates the response for a route that declines the upgrade and responds with plain HTTP. */
function createResponse(socket: Duplex, request: IncomingMessage): ServerResponse {
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(socket as ResponseSocket);
  response.once('finish', () => socket.end());
  return response;
}
