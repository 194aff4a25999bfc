import type { IncomingMessage, Server } from 'node:http';
import type { Server as TlsServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { asMeshError } from '../../protocols/errors.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import type { Certificate } from './certificate.ts';
import { closeServer, listen, type TcpAddress } from './listen.ts';
import { createNodeServer, HTTP_LIMITS } from './node-server.ts';
import type { HttpServer } from './server.ts';

export interface DashboardPortOptions {
  readonly address: TcpAddress;
  /** Returns what the port shows now. Default: it speaks plain HTTP. */
  readonly certificate?: () => Promise<Certificate>;
}

export interface DashboardPortParts {
  /** Answers the requests. */
  readonly behind: HttpServer;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
}

const RENEW_MS = 60_000;

/** A second, well-known port of the orchestrator. Another program may have it: people then use the first one. */
export class DashboardPort {
  readonly #options: DashboardPortOptions;
  readonly #parts: DashboardPortParts;
  #server: Server | undefined;
  #url: string | undefined;
  #cancel = () => {};

  constructor(options: DashboardPortOptions, parts: DashboardPortParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Undefined while the port is not open. */
  get url(): string | undefined {
    return this.#url;
  }

  async start(): Promise<void> {
    const { address, certificate } = this.#options;
    const { behind, runtime } = this.#parts;
    try {
      const shown = await certificate?.();
      const server = this.#createServer(shown);
      const url = await listen(server, address, 'dashboard');
      this.#server = server;
      this.#url = shown === undefined ? url : url.replace('http:', 'https:');
      if (shown !== undefined) this.#renewAgain(server, shown);
      runtime.log.info({ surface: 'dashboard', url: this.#url }, 'listening');
    } catch (error) {
      const { message } = asMeshError(error);
      const fix = `The dashboard is at ${behind.url}. Set http.dashboard.port for another port of its own.`;
      runtime.log.warn({ problem: message, fix }, 'the dashboard has no port of its own');
    }
  }

  async stop(): Promise<void> {
    this.#cancel();
    if (this.#server !== undefined) await closeServer(this.#server, HTTP_LIMITS.graceMs);
  }

  /** Certificates are replaced while a node runs. */
  #renewAgain(server: Server, shown: Certificate): void {
    const { certificate } = this.#options;
    const { runtime } = this.#parts;
    const renew = async () => {
      const next = (await certificate?.()) ?? shown;
      if (next.cert !== shown.cert) (server as TlsServer).setSecureContext(next);
      this.#renewAgain(server, next);
    };
    this.#cancel = runtime.after(RENEW_MS, () => {
      renew().catch((error: unknown) => {
        const { message, fix } = asMeshError(error);
        runtime.log.warn({ problem: message, fix }, 'the new certificate is unusable: the old one stays in use');
        this.#renewAgain(server, shown);
      });
    });
  }

  #createServer(certificate: Certificate | undefined): Server {
    const { behind } = this.#parts;
    const server = createNodeServer({
      limits: HTTP_LIMITS,
      isStopping: () => false,
      upgrades: ['websocket'],
      handle: (request, response) => behind.receive('request', request, response),
      ...(certificate && { certificate }),
    });
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) =>
      behind.receive('upgrade', request, socket, head),
    );
    return server;
  }
}
