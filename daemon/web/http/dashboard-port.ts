import type { IncomingMessage, Server } from 'node:http';
import type { Server as TlsServer } from 'node:https';
import type { Duplex } from 'node:stream';
import { asMeshError } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Certificate } from './certificate.ts';
import { closeServer, listen, type TcpAddress } from './listen.ts';
import { createNodeServer, HTTP_LIMITS } from './node-server.ts';
import type { HttpServer } from './server.ts';

export interface DashboardPortOptions {
  readonly address: TcpAddress;
  /** Returns the current certificate. Default: plain HTTP. */
  readonly certificate?: () => Promise<Certificate>;
}

export interface DashboardPortParts {
  /** Handles the requests. */
  readonly upstream: HttpServer;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
}

const CERTIFICATE_RELOAD_MS = 60_000;

/** A second, well-known port of the orchestrator. If the port is taken, the dashboard stays on the API port. */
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
    const { upstream, runtime } = this.#parts;
    try {
      const current = await certificate?.();
      const server = this.#createServer(current);
      const url = await listen(server, address, 'dashboard');
      this.#server = server;
      this.#url = current === undefined ? url : url.replace('http:', 'https:');
      if (current !== undefined) this.#scheduleReload(server, current);
      runtime.log.info({ surface: 'dashboard', url: this.#url }, 'listening');
    } catch (error) {
      const { message } = asMeshError(error);
      const fix = `Open the dashboard at ${upstream.url}, or set http.dashboard.port to a free port.`;
      runtime.log.warn({ problem: message, fix }, 'cannot open the dashboard port');
    }
  }

  async stop(): Promise<void> {
    this.#cancel();
    if (this.#server !== undefined) await closeServer(this.#server, HTTP_LIMITS.graceMs);
  }

  /** Picks up a certificate that is rotated while the node runs. */
  #scheduleReload(server: Server, current: Certificate): void {
    const { certificate } = this.#options;
    const { runtime } = this.#parts;
    const reload = async () => {
      const next = (await certificate?.()) ?? current;
      if (next.cert !== current.cert) (server as TlsServer).setSecureContext(next);
      this.#scheduleReload(server, next);
    };
    this.#cancel = runtime.after(CERTIFICATE_RELOAD_MS, () => {
      reload().catch((error: unknown) => {
        const { message, fix } = asMeshError(error);
        runtime.log.warn({ problem: message, fix }, 'cannot load the new certificate; keeping the old one');
        this.#scheduleReload(server, current);
      });
    });
  }

  #createServer(certificate: Certificate | undefined): Server {
    const { upstream } = this.#parts;
    const server = createNodeServer({
      log: this.#parts.runtime.log,
      limits: HTTP_LIMITS,
      isStopping: () => false,
      upgrades: ['websocket'],
      handle: (request, response) => upstream.receive('request', request, response),
      certificate,
    });
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) =>
      upstream.receive('upgrade', request, socket, head),
    );
    return server;
  }
}
