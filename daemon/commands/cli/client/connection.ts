import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type * as z from 'zod';
import { asObject } from '#lib/json.ts';
import type { Endpoint } from '#protocols/api/endpoint.ts';
import { NEXT_CURSOR, type Page } from '#protocols/api/page.ts';
import { JITLESS } from '#protocols/compiled-parser.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import { invalidResponseError } from './error-response.ts';
import type { Transport } from './transport.ts';

export interface DaemonRequest {
  readonly method?: 'GET' | 'POST';
  /** Undefined fields are omitted. */
  readonly query?: Readonly<Record<string, unknown>>;
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

/** A healthy daemon responds in milliseconds; one that hangs must not hang the command. */
export const REQUEST_TIMEOUT_MS = 15_000;

/**
 * Sends requests to one daemon. Every method throws MeshError `daemon-down` if no daemon responds, `not-allowed` if this
 * user may not open the socket, `daemon-refused` with the daemon's own problem, and `request-timeout`; over HTTP also
 * `api-unreachable`, `token-refused` and `api-unknown`.
 */
export class Connection {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** URL of the API over HTTP; undefined for a socket. */
  get url(): string | undefined {
    return this.#transport.socket === undefined ? this.#transport.name : undefined;
  }

  /** @param what the feature that needs the socket @throws MeshError `socket-only` over HTTP */
  requireSocket(what: string): string {
    const { socket, name } = this.#transport;
    if (socket === undefined) throw new MeshError('socket-only', { what, url: name });
    return socket;
  }

  /** Calls an endpoint and returns its validated response. */
  async call(
    { method, path, argument, response, answerMs = REQUEST_TIMEOUT_MS }: Endpoint,
    input: unknown,
  ): Promise<unknown> {
    const request = argument === undefined ? input : { [argument]: input };
    const content = method === 'GET' ? { query: asObject(request) } : { body: request };
    const json = await this.text(path, { method, ...content, signal: AbortSignal.timeout(answerMs) });
    return this.decode(response, json);
  }

  /** Fetches one page of a list. */
  async page(
    { path, response: schema, answerMs = REQUEST_TIMEOUT_MS }: Endpoint,
    query: unknown,
  ): Promise<Page<unknown>> {
    const response = await this.open(path, { query: asObject(query), signal: AbortSignal.timeout(answerMs) });
    const items = this.decode(schema, await this.#readText(response)) as readonly unknown[];
    const next = response.headers[NEXT_CURSOR];
    return { items, ...(typeof next === 'string' && { next }) };
  }

  async text(path: string, request: DaemonRequest): Promise<string> {
    return this.#readText(await this.open(path, request));
  }

  #readText(response: IncomingMessage): Promise<string> {
    return text(response).catch((error: unknown) => {
      throw this.toError(error);
    });
  }

  async *bytes(path: string, request: DaemonRequest): AsyncGenerator<Uint8Array> {
    yield* this.readBytes(await this.open(path, request));
  }

  async *readBytes(response: IncomingMessage): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of response) yield chunk;
    } catch (error) {
      throw this.toError(error);
    }
  }

  /** Resolves with the response as soon as its status shows success; the body is not read. */
  async open(path: string, request: DaemonRequest): Promise<IncomingMessage> {
    const response = await this.#send(path, request);
    const status = response.statusCode ?? 0;
    if (status >= 200 && status <= 299) return response;
    throw this.#transport.toStatusError(status, await this.#readText(response));
  }

  #send(path: string, { method = 'GET', query = {}, body, signal }: DaemonRequest): Promise<IncomingMessage> {
    const params = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    );
    const search = new URLSearchParams(params).toString();
    return new Promise((resolve, reject) => {
      const outgoing = this.#transport.request(search === '' ? path : `${path}?${search}`, {
        method,
        headers: { ...(body !== undefined && { 'content-type': 'application/json' }) },
        signal,
      });
      outgoing.once('response', resolve);
      outgoing.once('error', (error) => reject(this.toError(error)));
      outgoing.end(body === undefined ? undefined : JSON.stringify(body));
    });
  }

  decode<T>(schema: z.ZodType<T>, json: string): T {
    let value: unknown;
    try {
      value = JSON.parse(json);
    } catch (error) {
      throw this.#transport.toParseError(errorMessage(error));
    }
    const parsed = schema.safeParse(value, JITLESS);
    if (!parsed.success) throw invalidResponseError(describeZodError(parsed.error));
    return parsed.data;
  }

  /** @param error absent if the daemon closed the connection cleanly */
  toError(error?: unknown): MeshError {
    if (error instanceof MeshError) return error;
    if (error instanceof Error && error.name === 'TimeoutError') {
      const fix = 'Run the command again. If this persists, check the node’s load and its log.';
      const facts = { peer: this.#transport.name, ms: REQUEST_TIMEOUT_MS };
      return new MeshError('request-timeout', facts, { cause: error, fix });
    }
    return this.#transport.toError(error);
  }
}
