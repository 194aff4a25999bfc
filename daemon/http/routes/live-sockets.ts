import type { IncomingMessage } from 'node:http';
import type { WebSocket, WebSocketServer } from 'ws';
import { maskSecrets, redactTexts } from '../../../roles/text/secrets/redact.ts';
import type { Upgraded } from '../upgrades.ts';
import { BACKLOG_BYTES, TOO_SLOW } from './event-stream.ts';

/** Interval of pings that keep proxies from closing a quiet socket, and find browsers that have gone. */
const PING_MS = 15_000;
/** Browsers send nothing but control frames. */
const MAX_RECEIVED_BYTES = 1_024;
/** How long a browser may take to answer a goodbye. */
const FAREWELL_MS = 1_000;
/** Close codes of RFC 6455. */
const GOING_AWAY = 1001;
const TRY_AGAIN_LATER = 1013;

/** WebSockets that only send. */
export class LiveSockets {
  #server: WebSocketServer | undefined;
  #hasEnded = false;

  /** @param follow subscribes and returns the function that unsubscribes */
  async open(
    request: IncomingMessage,
    { socket, head }: Upgraded,
    follow: (send: (message: object) => void) => () => void,
  ): Promise<void> {
    // Most nodes never meet a browser, and the package brings TLS with it.
    const ws = await import('ws');
    // Not inline: the package's types lack `closeTimeout`.
    const options = {
      noServer: true,
      maxPayload: MAX_RECEIVED_BYTES,
      perMessageDeflate: false,
      closeTimeout: FAREWELL_MS,
    };
    this.#server ??= new ws.WebSocketServer(options);
    if (this.#hasEnded) socket.destroy();
    else this.#server.handleUpgrade(request, socket, head, (opened) => serve(opened, follow));
  }

  end(): void {
    this.#hasEnded = true;
    for (const socket of this.#server?.clients ?? []) socket.close(GOING_AWAY, 'the node is stopping');
  }
}

function serve(socket: WebSocket, follow: (send: (message: object) => void) => () => void): void {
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
  // What a reader has missed is sent while `follow` still runs, and may already be too much.
  let isOver = false;
  let unfollow = () => {};
  unfollow = follow((message) => {
    if (isOver) return;
    socket.send(JSON.stringify(redactTexts(message, maskSecrets)));
    if (socket.bufferedAmount <= BACKLOG_BYTES) return;
    isOver = true;
    unfollow();
    socket.close(TRY_AGAIN_LATER, TOO_SLOW);
  });
  if (isOver) unfollow();
  socket.once('close', () => {
    clearInterval(pings);
    unfollow();
  });
}
