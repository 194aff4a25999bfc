import { type IncomingHttpHeaders, type OutgoingHttpHeaders, request } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { createLog } from '../../daemon/adapters/runtime/log.ts';
import { createRuntime } from '../../daemon/adapters/runtime/runtime.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** Parses the body as JSON. */
  json(): Record<string, unknown>;
}

export interface HttpCall {
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Uint8Array;
}

/**
 * Sends one request on a new connection. @param target URL, or the path of a Unix socket followed by `:` and the
 * requested path
 */
export async function call(target: string, { method = 'GET', headers = {}, body }: HttpCall = {}): Promise<HttpAnswer> {
  const [socketPath, path] = target.startsWith('/') ? target.split(':', 2) : [];
  const response = await new Promise<import('node:http').IncomingMessage>((resolve, reject) => {
    const options = { method, headers, agent: false };
    const sent =
      socketPath === undefined ? request(target, options) : request({ ...options, socketPath, path: path ?? '/' });
    sent.once('response', resolve).once('error', reject);
    sent.end(body);
  });
  const answer = await text(response);
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    text: answer,
    json: () => JSON.parse(answer),
  };
}

/** Sends these bytes and resolves with everything received until the server closes the connection. */
export function exchange(url: string, bytes: string | readonly (string | Uint8Array)[]): Promise<string> {
  const { hostname, port } = new URL(url);
  return new Promise((resolve, reject) => {
    const socket = connect(Number(port), hostname);
    const chunks: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    socket.on('close', () => resolve(Buffer.concat(chunks).toString()));
    // The server may close while we are still writing; what it sent before is the answer.
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE' && error.code !== 'ECONNRESET') reject(error);
    });
    for (const part of [bytes].flat()) socket.write(part);
  });
}

/** Returns a real runtime that keeps its log lines. */
export function loggedRuntime(): { runtime: Runtime; lines: () => Record<string, unknown>[] } {
  const written: string[] = [];
  const log = createLog(
    { level: 'debug' },
    { stream: { write: (line: string) => written.push(line) }, redact: maskSecrets },
  );
  return { runtime: createRuntime(log), lines: () => written.map((line) => JSON.parse(line)) };
}
