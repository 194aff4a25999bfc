import type { ServerResponse } from 'node:http';
import type * as z from 'zod';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { maskResponse } from '../mask-response.ts';

/**
 * Interval of the heartbeat comments, which keep proxies from closing an idle stream and show that the daemon is alive.
 */
const HEARTBEAT_MS = 15_000;
/** A reader that is this far behind is disconnected. */
export const MAX_BACKLOG_BYTES = 1024 * 1024;
export const TOO_SLOW_REASON = 'client too slow: the backlog exceeded 1 MiB';
/** How long a slow reader gets to receive the reason for its disconnection. */
const CLOSE_TIMEOUT_MS = 10_000;

/** Disables response buffering in nginx. */
export const NO_BUFFERING_HEADERS = { 'x-accel-buffering': 'no' };

const HEADERS = {
  'content-type': 'text/event-stream; charset=utf-8',
  'cache-control': 'no-store',
  ...NO_BUFFERING_HEADERS,
};

/** Sends one message to a reader. */
export type SendLine = (id: string, line: object) => void;

/** Open streams of server-sent events. */
export class EventStreams {
  readonly #schema: z.ZodType;
  readonly #redact: Redact;
  readonly #open = new Set<ServerResponse>();

  /** @param schema of each message */
  constructor(schema: z.ZodType, redact: Redact) {
    this.#schema = schema;
    this.#redact = redact;
  }

  /**
   * Sends until the reader disconnects or falls too far behind, or `end` is called.
   * @param follow subscribes and returns the function that unsubscribes
   */
  open(response: ServerResponse, follow: (send: SendLine) => () => void): void {
    // The reader may have left while its request was handled; `close` would not fire again.
    if (response.destroyed) return;
    response.writeHead(200, HEADERS);
    response.write(': connected\n\n');
    this.#open.add(response);
    const heartbeat = setInterval(() => response.write(': alive\n\n'), HEARTBEAT_MS);
    // Missed messages are replayed synchronously inside `follow`, and may already exceed the backlog limit.
    let isClosed = false;
    let unsubscribe = () => {};
    const cleanUp = () => {
      isClosed = true;
      this.#open.delete(response);
      clearInterval(heartbeat);
      unsubscribe();
    };
    unsubscribe = follow((id, line) => {
      if (isClosed) return;
      response.write(`id: ${id}\ndata: ${JSON.stringify(maskResponse(line, this.#schema, this.#redact))}\n\n`);
      if (response.writableLength <= MAX_BACKLOG_BYTES) return;
      cleanUp();
      response.end(`: ${TOO_SLOW_REASON}\n\n`);
      setTimeout(() => response.destroy(), CLOSE_TIMEOUT_MS).unref();
    });
    if (isClosed) unsubscribe();
    response.once('close', cleanUp);
  }

  /** Ends every stream, so that readers see the end and not a broken connection. */
  end(): void {
    for (const response of this.#open) response.end();
  }
}
