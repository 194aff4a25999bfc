import type { Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import * as z from 'zod';
import { nextUuid } from './seeded-data.ts';

export const SLACK_APP_ID = 'A0MINDMESH';

const MAX_CONNECTIONS = 10;
const PING_INTERVAL_MS = 2_000;
/** Between the steps of a refresh. Slack warns about ten seconds ahead. */
const REFRESH_STEP_MS = 250;

/** The app's connections, and what can happen to them. */
export interface SlackSocket {
  /** Includes a frozen connection until its client ends the TCP connection. */
  readonly connections: number;
  readonly peakConnections: number;
  /** The `ts` of the messages whose event was acknowledged. */
  readonly acked: Set<string>;
  /** Called synchronously for each acknowledgement, also for a late one. */
  onAck: (ts: string) => void;
  /** Destroys all sockets without a close frame. */
  drop(): void;
  /** The current sockets stay open, but carry nothing any more. Events that are routed to them are lost. */
  freeze(): void;
  /** Sends `warning` to each connection, then `refresh_requested`, and then closes it. */
  refresh(): void;
  /** Sends `link_disabled` to each connection, and closes it. New connections are accepted. */
  disable(): void;
  /** Ends the sockets. The app-level token gets `token_revoked` until `restore`. */
  revoke(): void;
  restore(): void;
}

export interface RetryOptions {
  /** Each delay starts when the previous attempt has timed out. */
  readonly retryDelaysMs: readonly number[];
  readonly ackTimeoutMs: number;
}

interface Connection {
  readonly client: WebSocket;
  readonly stream: Duplex;
  isFrozen: boolean;
}

/** An event about the message `ts`. */
interface Delivery {
  readonly ts: string;
  readonly payload: object;
  attempts: number;
  lastConnection?: Connection;
}

const AckSchema = z.object({ envelope_id: z.string() });

/**
 * Slack's side of Socket Mode. https://docs.slack.dev/apis/events-api/using-socket-mode
 * Slack does not document whether a retry keeps its `envelope_id` and its connection, so here it keeps neither.
 */
export class SocketModeServer implements SlackSocket {
  readonly acked = new Set<string>();
  onAck: (ts: string) => void = () => {};
  peakConnections = 0;
  isRevoked = false;
  readonly #options: RetryOptions;
  readonly #upgrader = new WebSocketServer({ noServer: true });
  /** In the order in which they get the next events. */
  readonly #connections = new Set<Connection>();
  readonly #unusedPaths = new Set<string>();
  readonly #envelopes = new Map<string, { readonly ts: string; isAcked: boolean }>();
  readonly #latestDeliveries = new Map<string, Delivery>();
  readonly #timers = new Set<NodeJS.Timeout>();

  constructor(server: Server, options: RetryOptions) {
    this.#options = options;
    server.on('upgrade', (request, stream, head) => {
      stream.on('error', () => stream.destroy());
      if (this.#unusedPaths.delete(request.url ?? ''))
        this.#upgrader.handleUpgrade(request, stream, head, (client) => this.#accept(client, stream));
      else stream.end('HTTP/1.1 401 Unauthorized\r\nconnection: close\r\ncontent-length: 0\r\n\r\n');
    });
    this.#ping();
  }

  get connections(): number {
    return this.#connections.size;
  }

  /** Returns the path and query of a URL that opens one connection. */
  issuePath(): string {
    const path = `/link/?ticket=${nextUuid()}&app_id=${SLACK_APP_ID}`;
    this.#unusedPaths.add(path);
    return path;
  }

  deliver(ts: string, payload: object): void {
    const delivery = { ts, payload, attempts: 0 };
    this.#latestDeliveries.set(ts, delivery);
    this.#attempt(delivery, this.#options.retryDelaysMs);
  }

  /** Sends one more retry of the latest event about a message. */
  redeliver(ts: string): void {
    const delivery = this.#latestDeliveries.get(ts);
    if (delivery === undefined) throw new Error(`the message ${ts} fired no event`);
    this.#attempt(delivery, []);
  }

  drop(): void {
    for (const { client } of this.#connections) client.terminate();
    this.#connections.clear();
  }

  freeze(): void {
    for (const connection of this.#connections) {
      connection.isFrozen = true;
      // Frames are discarded unparsed, so pings and close frames get no response, but the end of the stream is noticed.
      connection.stream.removeAllListeners('data').resume();
    }
  }

  refresh(): void {
    for (const connection of this.#connections) {
      send(connection, disconnect('warning'));
      this.#after(REFRESH_STEP_MS, () => {
        send(connection, disconnect('refresh_requested'));
        this.#after(REFRESH_STEP_MS, () => close(connection));
      });
    }
  }

  disable(): void {
    for (const connection of this.#connections) {
      send(connection, disconnect('link_disabled'));
      close(connection);
    }
  }

  revoke(): void {
    this.isRevoked = true;
    this.#unusedPaths.clear();
    this.drop();
  }

  restore(): void {
    this.isRevoked = false;
  }

  stop(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    for (const client of this.#upgrader.clients) client.terminate();
  }

  #accept(client: WebSocket, stream: Duplex): void {
    const connection = { client, stream, isFrozen: false };
    client.on('error', () => client.terminate());
    if (this.connections === MAX_CONNECTIONS) {
      // Slack does not document which connection it ends.
      send(connection, disconnect('too_many_websockets'));
      close(connection);
      return;
    }
    this.#connections.add(connection);
    this.peakConnections = Math.max(this.peakConnections, this.connections);
    client.on('close', () => this.#connections.delete(connection));
    client.on('message', (data) => this.#receive(String(data)));
    send(connection, {
      type: 'hello',
      num_connections: this.connections,
      debug_info: { host: 'applink-1', approximate_connection_time: 18_060 },
      connection_info: { app_id: SLACK_APP_ID },
    });
  }

  #receive(text: string): void {
    const envelope = this.#envelopes.get(readEnvelopeId(text) ?? '');
    if (envelope === undefined) return;
    envelope.isAcked = true;
    this.acked.add(envelope.ts);
    this.onAck(envelope.ts);
  }

  /** An attempt without a connection times out like any other. A late acknowledgement does not cancel the retry. */
  #attempt(delivery: Delivery, [delayMs, ...laterDelaysMs]: readonly number[]): void {
    const id = nextUuid();
    const envelope = { ts: delivery.ts, isAcked: false };
    this.#envelopes.set(id, envelope);
    const attempt = delivery.attempts++;
    delivery.lastConnection = this.#pickConnection(delivery.lastConnection);
    if (delivery.lastConnection !== undefined)
      send(delivery.lastConnection, {
        type: 'events_api',
        envelope_id: id,
        payload: delivery.payload,
        accepts_response_payload: false,
        retry_attempt: attempt,
        retry_reason: attempt === 0 ? '' : 'timeout',
      });
    if (delayMs === undefined) return;
    this.#after(this.#options.ackTimeoutMs, () => {
      if (!envelope.isAcked) this.#after(delayMs, () => this.#attempt(delivery, laterDelaysMs));
    });
  }

  /** Connections take turns. */
  #pickConnection(avoided: Connection | undefined): Connection | undefined {
    const open = [...this.#connections].filter(({ client }) => client.readyState === client.OPEN);
    const picked = open.find((each) => each !== avoided) ?? open[0];
    if (picked !== undefined && this.#connections.delete(picked)) this.#connections.add(picked);
    return picked;
  }

  #ping(): void {
    for (const { client, isFrozen } of this.#connections) if (!isFrozen) client.ping('Ping from applink-1');
    this.#after(PING_INTERVAL_MS, () => this.#ping());
  }

  #after(delayMs: number, act: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      act();
    }, delayMs).unref();
    this.#timers.add(timer);
  }
}

function send({ client, isFrozen }: Connection, message: object): void {
  if (!isFrozen) client.send(JSON.stringify(message));
}

function close({ client, isFrozen }: Connection): void {
  if (!isFrozen) client.close(1000);
}

function disconnect(reason: string): object {
  return { type: 'disconnect', reason, debug_info: { host: 'applink-1' } };
}

function readEnvelopeId(text: string): string | undefined {
  try {
    return AckSchema.parse(JSON.parse(text)).envelope_id;
  } catch {
    return undefined;
  }
}
