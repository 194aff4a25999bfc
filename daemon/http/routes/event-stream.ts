import type { ServerResponse } from 'node:http';
import { maskSecrets, redactTexts } from '../../../roles/text/secrets/redact.ts';

/** Interval of comments that keep proxies from closing a quiet stream, and show that the daemon is alive. */
const HEARTBEAT_MS = 15_000;
/** A reader that is this far behind is disconnected. */
export const BACKLOG_BYTES = 1024 * 1024;
export const TOO_SLOW = 'too slow: more than 1 MiB was waiting';
/** How long a reader that was too slow may take to read why. */
const FAREWELL_MS = 10_000;

/** Tells nginx to pass a stream on as it comes. */
export const UNBUFFERED = { 'x-accel-buffering': 'no' };

const HEADERS = {
  'content-type': 'text/event-stream; charset=utf-8',
  'cache-control': 'no-store',
  ...UNBUFFERED,
};

/** Sends one message to a reader. */
export type SendLine = (id: string, line: object) => void;

/** Open streams of server-sent events. */
export class EventStreams {
  readonly #heartbeatMs: number;
  readonly #open = new Set<ServerResponse>();

  constructor(options: { readonly heartbeatMs?: number } = {}) {
    this.#heartbeatMs = options.heartbeatMs ?? HEARTBEAT_MS;
  }

  /**
   * Sends until the reader disconnects or falls too far behind, or `end` is called.
   * @param follow subscribes and returns the function that unsubscribes
   */
  open(response: ServerResponse, follow: (send: SendLine) => () => void): void {
    response.writeHead(200, HEADERS);
    response.write(': connected\n\n');
    this.#open.add(response);
    const heartbeat = setInterval(() => response.write(': alive\n\n'), this.#heartbeatMs);
    // What a reader has missed is sent while `follow` still runs, and may already be too much.
    let isOver = false;
    let unfollow = () => {};
    const forget = () => {
      isOver = true;
      this.#open.delete(response);
      clearInterval(heartbeat);
      unfollow();
    };
    unfollow = follow((id, line) => {
      if (isOver) return;
      // Streams bypass the hook that masks secrets in answers.
      response.write(`id: ${id}\ndata: ${JSON.stringify(redactTexts(line, maskSecrets))}\n\n`);
      if (response.writableLength <= BACKLOG_BYTES) return;
      forget();
      response.end(`: ${TOO_SLOW}\n\n`);
      setTimeout(() => response.destroy(), FAREWELL_MS).unref();
    });
    if (isOver) unfollow();
    response.once('close', forget);
  }

  /** Ends every stream, so that readers see the end and not a broken connection. */
  end(): void {
    for (const response of this.#open) response.end();
  }
}
