import type { IncomingMessage } from 'node:http';
import type { WebSocket, WebSocketServer } from 'ws';
import { LiveMessageSchema } from '#protocols/api/live.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { maskResponse } from '../mask-response.ts';
import type { UpgradedConnection } from '../upgrades.ts';
import { MAX_BACKLOG_BYTES, TOO_SLOW_REASON } from './event-stream.ts';

/** Interval of the pings, which keep proxies from closing an idle socket and detect dead connections. */
const PING_MS = 15_000;
/** Browsers send nothing but control frames. */
const MAX_RECEIVED_BYTES = 1_024;
/** Timeout of the closing handshake. */
const CLOSE_TIMEOUT_MS = 1_000;
/** Close codes of RFC 6455. */
const GOING_AWAY = 1001;
const TRY_AGAIN_LATER = 1013;

/** WebSockets that only send. */
export class LiveSockets {
  readonly #redact: Redact;
  #server: WebSocketServer | undefined;
  #hasEnded = false;

  constructor(redact: Redact) {
    this.#redact = redact;
  }

  /** @param follow subscribes and returns the function that unsubscribes */
  async open(
    request: IncomingMessage,
    { socket, head }: UpgradedConnection,
    follow: (send: (message: object) => void) => () => void,
  ): Promise<void> {
    // Imported lazily: most nodes never serve a browser, and the package loads TLS.
    const ws = await import('ws');
    // Not inline: the package's types omit `closeTimeout`.
    const options = {
      noServer: true,
      maxPayload: MAX_RECEIVED_BYTES,
      perMessageDeflate: false,
      closeTimeout: CLOSE_TIMEOUT_MS,
    };
    this.#server ??= new ws.WebSocketServer(options);
    if (this.#hasEnded) socket.destroy();
    else this.#server.handleUpgrade(request, socket, head, (opened) => serve(opened, follow, this.#redact));
  }

  end(): void {
    this.#hasEnded = true;
    for (const socket of this.#server?.clients ?? []) socket.close(GOING_AWAY, 'the node is stopping');
  }
}

function serve(socket: WebSocket, follow: (send: (message: object) => void) => () => void, redact: Redact): void {
  let isAlive = true;
  const pings = setInterval(() => {
    if (!isAlive) socket.terminate();
    isAlive = false;
    socket.ping();
  }, PING_MS);
  socket.on('pong', () => {
    isAlive = true;
  });
  socket.on('error', () => socket.terminate());
  // Missed messages are replayed synchronously inside `follow`, and may already exceed the backlog limit.
  let isClosed = false;
  let unsubscribe = () => {};
  unsubscribe = follow((message) => {
    if (isClosed) return;
    socket.send(JSON.stringify(maskResponse(message, LiveMessageSchema, redact)));
    if (socket.bufferedAmount <= MAX_BACKLOG_BYTES) return;
    isClosed = true;
    unsubscribe();
    socket.close(TRY_AGAIN_LATER, TOO_SLOW_REASON);
  });
  if (isClosed) unsubscribe();
  socket.once('close', () => {
    clearInterval(pings);
    unsubscribe();
  });
}
