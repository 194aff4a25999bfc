import { type ClientHttp2Session, connect, constants } from 'node:http2';
import type { TLSSocket } from 'node:tls';
import { SingleFlight } from '#lib/single-flight.ts';
import { type Incoming, KEEP_ALIVE_MS, MAX_SILENCE_MS, type Outgoing, silenceError } from './exchange.ts';
import { openSocket, type Route } from './sockets.ts';

/** The least that a server should allow (RFC 9113, 6.5.2). It applies until the server's settings arrive. */
const INITIAL_STREAMS = 100;
/** With the default of 64 KiB, a large list would take a round trip for each such piece. */
const STREAM_WINDOW_BYTES = 2 ** 21;
const SESSION_WINDOW_BYTES = 2 ** 24;
const MAX_SESSION_MEGABYTES = 256;
/** All requests share a connection, so a broken one must be noticed soon. */
const PING_INTERVAL_MS = 15_000;
const MAX_UNANSWERED_PINGS = 2;
const MAX_REPEATS = 3;

/** Shares one HTTP/2 connection among the requests of a route, and opens another only if it is full. */
export class Http2Pool {
  readonly #route: Route;
  readonly #sessions = new Set<Session>();
  readonly #opening = new SingleFlight<void>();
  /** Counts the connections, so that a request for which the last one has no room waits for a new one. */
  #opened = 0;
  #isSupported: boolean;

  constructor(route: Route) {
    this.#route = route;
    this.#isSupported = route.tls !== undefined;
  }

  /** Returns undefined if the server knows only HTTP/1.1. */
  async send(outgoing: Outgoing): Promise<Incoming | undefined> {
    for (let attempts = 0; this.#isSupported;) {
      const session = this.#sessions.values().find((each) => each.hasRoom);
      if (session === undefined) {
        await this.#opening.run(String(this.#opened), (cancel) => this.#open(cancel), outgoing.signal);
        continue;
      }
      const result = await session.send(outgoing);
      if (!('error' in result)) return result;
      if (!result.isRepeatable || outgoing.signal.aborted || ++attempts > MAX_REPEATS) throw result.error;
    }
    return undefined;
  }

  async #open(cancel: AbortSignal): Promise<void> {
    const tls = { ...this.#route.tls, ALPNProtocols: ['h2', 'http/1.1'] };
    const socket = (await openSocket({ ...this.#route, tls }, cancel)) as TLSSocket;
    if (socket.alpnProtocol !== 'h2') {
      this.#isSupported = false;
      return void socket.destroy();
    }
    const session = new Session(this.#route.server, socket, () => this.#sessions.delete(session));
    this.#sessions.add(session);
    this.#opened++;
  }
}

interface Failure {
  readonly error: unknown;
  readonly isRepeatable: boolean;
}

/** One connection. It keeps the process alive only while it has requests. */
class Session {
  readonly #session: ClientHttp2Session;
  #maxStreams = INITIAL_STREAMS;
  #streams = 0;
  #hasResponded = false;
  #idle: NodeJS.Timeout | undefined;

  constructor(server: URL, socket: TLSSocket, onClose: () => void) {
    const session = connect(server.origin, {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: STREAM_WINDOW_BYTES },
      maxSessionMemory: MAX_SESSION_MEGABYTES,
    });
    this.#session = session;
    let unanswered = 0;
    const ping = setInterval(() => {
      if (session.destroyed) return;
      if (unanswered++ >= MAX_UNANSWERED_PINGS) session.destroy(new Error('the connection no longer responds'));
      else session.ping((error) => (unanswered = error ? unanswered : 0));
    }, PING_INTERVAL_MS).unref();
    session.once('connect', () => session.destroyed || session.setLocalWindowSize(SESSION_WINDOW_BYTES));
    session.on('remoteSettings', ({ maxConcurrentStreams }) => (this.#maxStreams = maxConcurrentStreams || 1));
    // Each stream gets the error too.
    session.on('error', () => undefined);
    session.once('close', () => {
      clearInterval(ping);
      clearTimeout(this.#idle);
      onClose();
    });
    this.#count(0);
  }

  /** Node would queue a request behind watches and logs, which may never end. */
  get hasRoom(): boolean {
    return !this.#session.closed && !this.#session.destroyed && this.#streams < this.#maxStreams;
  }

  send({ method, url, headers, body, signal }: Outgoing): Promise<Incoming | Failure> {
    const isReused = this.#hasResponded;
    const stream = this.#session.request(
      { ...headers, ':method': method, ':authority': url.host, ':path': `${url.pathname}${url.search}` },
      { endStream: body === undefined, signal },
    );
    this.#count(1);
    stream.setTimeout(MAX_SILENCE_MS, () => stream.destroy(silenceError()));
    if (body !== undefined) stream.end(body);
    return new Promise((resolve) => {
      let error = new Error('the connection was closed before the response');
      stream.on('error', (cause) => (error = cause));
      stream.once('response', (received) => {
        this.#hasResponded = true;
        // Node ends a stream without an error if its connection is lost.
        resolve({ status: received[':status'] ?? 0, headers: received, stream, isComplete: () => !stream.rstCode });
      });
      stream.once('close', () => {
        this.#count(-1);
        // The server has not processed a refused request. After the loss of an older connection, only a read is safe.
        const isLost = isReused && (this.#session.closed || this.#session.destroyed);
        const isRefused = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM;
        resolve({ error, isRepeatable: isRefused || (isLost && method === 'GET') });
      });
    });
  }

  #count(change: number): void {
    this.#streams += change;
    clearTimeout(this.#idle);
    if (this.#session.destroyed) return;
    if (this.#streams > 0) return void this.#session.ref();
    this.#session.unref();
    this.#idle = setTimeout(() => this.#session.close(), KEEP_ALIVE_MS).unref();
  }
}
