import type { IncomingHttpHeaders } from 'node:http';
import type { Readable } from 'node:stream';

/** A request as both versions of HTTP send it. */
export interface Outgoing {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body?: Buffer;
  readonly signal: AbortSignal;
}

export interface Incoming {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly stream: Readable;
  /** Whether the stream, which has ended without an error, had the whole body. */
  isComplete(): boolean;
}

/** Shorter than the idle timeouts of load balancers, some of which drop a connection without closing it. */
export const KEEP_ALIVE_MS = 20_000;
/** Ends a watch or a log that a stuck proxy holds open. Their readers resume them. */
export const MAX_SILENCE_MS = 300_000;

export function silenceError(): Error {
  return new Error(`no data for ${MAX_SILENCE_MS / 1_000} s`);
}
