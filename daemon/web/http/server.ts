import type { IncomingMessage, ServerResponse } from 'node:http';
import { EDITOR_UPGRADE } from '#protocols/api/run.ts';
import { type App, type AppParts, createApp } from './app.ts';
import { type Address, closeServer, listen } from './listen.ts';
import { createNodeServer, type FrontHandler, HTTP_LIMITS, type HttpLimits } from './node-server.ts';

export interface HttpServerOptions {
  /** `aggregator`, `orchestrator`, `general` or `operator socket`: named in errors, logs and the API description. */
  readonly surface: string;
  readonly address: Address;
  /** The mindmesh version. */
  readonly version: string;
  readonly limits?: Partial<HttpLimits>;
}

export interface HttpServerParts extends Omit<AppParts, 'createServer'> {
  /** Sees every request first. */
  readonly front?: FrontHandler;
}

/** One HTTP server: for a role, or for the operator's unix socket. */
export class HttpServer {
  readonly #options: HttpServerOptions;
  readonly #parts: HttpServerParts;
  readonly #limits: HttpLimits;
  readonly #app: App;
  #url: string | undefined;
  #stopping = false;

  constructor(options: HttpServerOptions, parts: HttpServerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#limits = { ...HTTP_LIMITS, ...options.limits };
    const { surface, version } = options;
    this.#app = createApp({ surface, version }, { ...parts, createServer: (handle) => this.#createServer(handle) });
  }

  /** URL, e.g. `http://127.0.0.1:8086`, or path of the socket; undefined before the start. */
  get url(): string | undefined {
    return this.#url;
  }

  /** @throws MeshError `port-in-use`, `address-unusable` or `socket-unusable`. */
  async start(): Promise<void> {
    const { surface, address } = this.#options;
    const { log } = this.#parts;
    await this.#app.ready();
    this.#url = await listen(this.#app.server, address, surface);
    log.info({ surface, url: this.#url }, 'listening');
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    const closed = closeServer(this.#app.server, this.#limits.graceMs);
    // Ends live streams; closeServer waits for in-flight requests.
    await this.#app.close();
    await closed;
  }

  /** Handles a request or upgrade that arrived at another port. */
  receive(event: 'request' | 'upgrade', ...parts: readonly unknown[]): void {
    this.#app.server.emit(event, ...parts);
  }

  #createServer(handle: (request: IncomingMessage, response: ServerResponse) => void) {
    return createNodeServer({
      limits: this.#limits,
      log: this.#parts.log,
      front: this.#parts.front,
      handle,
      isStopping: () => this.#stopping,
      upgrades: ['websocket', EDITOR_UPGRADE],
    });
  }
}
