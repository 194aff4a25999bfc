import { randomBytes, randomInt } from 'node:crypto';
import { createServer } from 'node:http';
import type { MeshError } from '../../protocols/errors.ts';
import type { Ingest } from '../../roles/ports/ingest.ts';
import type { Meter, Runtime } from '../../roles/ports/runtime.ts';
import { closeServer, listen, type TcpAddress } from './listen.ts';
import type { FromListener, ListenerSettings } from './listener-messages.ts';
import { ListenerThread } from './listener-thread.ts';
import { createRateTable } from './rate-table.ts';
import type { HttpServer } from './server.ts';

export interface ListenerPoolOptions {
  /** A module that calls `runListener`. */
  readonly entry: URL;
  readonly address: TcpAddress;
  /**
   * Threads share the port, and the kernel distributes connections. Each takes about 20 MB. One if the port cannot be
   * shared.
   */
  readonly threads: number;
  readonly settings: Omit<ListenerSettings, 'behind' | 'rateTable'>;
}

export interface ListenerPoolParts {
  readonly ingest: Pick<Ingest, 'admit' | 'closed'>;
  /** Creates the server with the routes, on loopback, which answers only requests with the key. */
  readonly routes: (key: string) => HttpServer;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

const LOOPBACK = '127.0.0.1';
/** How often the threads learn whether ingest is open. Until then they read bodies that are refused later. */
const LOOK_MS = 250;
/** The same while ingest is open and no webhook arrives. */
const IDLE_LOOK_MS = 2_000;
/** Delay before a dead thread is replaced, so that one that dies at once cannot keep a core busy. */
const REPLACE_MS = 100;
const REPLACE_MAX_MS = 5_000;

/** The port of an aggregator: threads that receive webhooks, with the routes behind them. */
export class ListenerPool {
  readonly #options: ListenerPoolOptions;
  readonly #parts: ListenerPoolParts;
  #settings: Omit<ListenerSettings, 'behind'>;
  readonly #key = randomBytes(32).toString('hex');
  readonly #routes: HttpServer;
  readonly #threads: ListenerThread[] = [];
  #address: TcpAddress;
  #url: string | undefined;
  #closed: string | undefined;
  #replaceMs = REPLACE_MS;
  #stopLooking: () => void = () => {};
  /** Monotonic milliseconds. */
  #busyUntil = 0;
  #stopping = false;

  constructor(options: ListenerPoolOptions, parts: ListenerPoolParts) {
    this.#options = options;
    this.#parts = parts;
    this.#address = options.address;
    this.#settings = { ...options.settings, rateTable: createRateTable(randomInt(2 ** 31)) };
    this.#routes = parts.routes(this.#key);
  }

  /** URL of the port; undefined before the start. */
  get url(): string | undefined {
    return this.#url;
  }

  /** Bytes of bodies in progress, as last reported by the threads. */
  get bufferedBytes(): number {
    return this.#threads.reduce((sum, { bufferedBytes }) => sum + bufferedBytes, 0);
  }

  /** @throws MeshError `port-in-use` or `address-unusable`. */
  async start(): Promise<void> {
    const { threads, settings } = this.#options;
    await this.#routes.start();
    // Two daemons could share a port by accident, so this one first makes sure that it has the port alone.
    if (this.#isShared) this.#address = await this.#probe();
    for (let i = 0; i < threads; i++) await this.#open(i);
    this.#look();
    this.#parts.runtime.log.info({ surface: settings.surface, url: this.#url }, 'listening');
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.#stopLooking();
    await Promise.all([...this.#threads.map((thread) => thread.stop()), this.#routes.stop()]);
  }

  /** Sets how deliveries are read from now on, after a secret has changed. */
  renew(deliveries: ListenerSettings['deliveries']): void {
    this.#settings = { ...this.#settings, deliveries };
    for (const thread of this.#threads) thread.renew(deliveries);
  }

  get #isShared(): boolean {
    return this.#options.threads > 1;
  }

  async #probe(): Promise<TcpAddress> {
    const server = createServer();
    const url = await listen(server, this.#options.address, this.#options.settings.surface);
    await closeServer(server, 0);
    return { ...this.#options.address, port: portOf(url) };
  }

  async #open(i: number): Promise<void> {
    const { ingest, runtime } = this.#parts;
    const behind = { host: LOOPBACK, port: portOf(this.#routes.url ?? ''), key: this.#key };
    const thread = new ListenerThread(
      this.#options.entry,
      { ...this.#settings, behind },
      {
        ingest,
        log: runtime.log,
        measured: (told) => this.#measure(told),
        died: (error) => this.#replace(i, error),
      },
    );
    this.#threads[i] = thread;
    const { url, port } = await thread.listen(this.#address, this.#isShared);
    thread.close(this.#closed);
    this.#address = { ...this.#address, port };
    this.#url = url;
  }

  #replace(i: number, error: MeshError): void {
    const { runtime } = this.#parts;
    runtime.log.error({ error, thread: i }, 'a listener thread died');
    if (this.#stopping || this.#url === undefined) return;
    runtime.after(this.#replaceMs, () => {
      if (this.#stopping) return;
      void this.#open(i).catch((error: MeshError) => this.#replace(i, error));
    });
    this.#replaceMs = Math.min(this.#replaceMs * 2, REPLACE_MAX_MS);
  }

  #look(): void {
    const { ingest, runtime } = this.#parts;
    if (ingest.closed !== this.#closed) {
      this.#closed = ingest.closed;
      for (const thread of this.#threads) thread.close(this.#closed);
    }
    const isIdle = this.#closed === undefined && runtime.monotonic() > this.#busyUntil;
    this.#stopLooking = runtime.after(isIdle ? IDLE_LOOK_MS : LOOK_MS, () => this.#look());
  }

  #measure({ counted, observed }: Extract<FromListener, { type: 'measured' }>): void {
    const { meter, runtime } = this.#parts;
    this.#busyUntil = runtime.monotonic() + IDLE_LOOK_MS;
    for (const { name, labels, by } of counted) meter.count(name, labels as never, by);
    for (const { name, labels, values } of observed) {
      for (const value of values) meter.observe(name, value, labels as never);
    }
  }
}

function portOf(url: string): number {
  return Number(new URL(url).port);
}
