import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import * as z from 'zod';
import type { Endpoint } from '../../../protocols/api/endpoint.ts';
import { NEXT_CURSOR, type Page } from '../../../protocols/api/page.ts';
import { ONCE } from '../../../protocols/compiled.ts';
import { MeshError, messageOf } from '../../../protocols/errors.ts';
import { unreadable } from './refusal.ts';
import type { Transport } from './transport.ts';

export interface Request {
  readonly method?: 'GET' | 'POST';
  /** Fields without a value are left out. */
  readonly query?: Readonly<Record<string, unknown>>;
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

/** A daemon that is alive answers its operator in milliseconds; one that hangs must not hang the command. */
export const ANSWER_MS = 15_000;

/**
 * Sends requests to one daemon. Every method throws MeshError `daemon-down` if no daemon answers, `not-allowed` if this
 * user may not open the socket, `daemon-refused` with the daemon's own problem, and `request-timeout`; over HTTP also
 * `api-unreachable`, `token-refused` and `api-unknown`.
 */
export class Connection {
  readonly #way: Transport;

  constructor(way: Transport) {
    this.#way = way;
  }

  /** Address of the API over HTTP; undefined for a socket. */
  get url(): string | undefined {
    return this.#way.socket === undefined ? this.#way.name : undefined;
  }

  /** @param what needs the socket, for the error @throws MeshError `socket-only` over HTTP */
  socketFor(what: string): string {
    const { socket, name } = this.#way;
    if (socket === undefined) throw new MeshError('socket-only', { what, url: name });
    return socket;
  }

  /** Calls an endpoint and returns its checked answer. */
  async call({ method, path, argument, response, answerMs = ANSWER_MS }: Endpoint, given: unknown): Promise<unknown> {
    const request = argument === undefined ? given : { [argument]: given };
    const content = method === 'GET' ? { query: Object(request) } : { body: request };
    const answer = await this.text(path, { method, ...content, signal: AbortSignal.timeout(answerMs) });
    return this.decode(response, answer);
  }

  /** Asks for one page of a list. */
  async page({ path, response: schema, answerMs = ANSWER_MS }: Endpoint, query: unknown): Promise<Page<unknown>> {
    const response = await this.open(path, { query: Object(query), signal: AbortSignal.timeout(answerMs) });
    const items = this.decode(schema, await this.#textOf(response)) as readonly unknown[];
    const next = response.headers[NEXT_CURSOR];
    return { items, ...(typeof next === 'string' && { next }) };
  }

  async text(path: string, request: Request): Promise<string> {
    return this.#textOf(await this.open(path, request));
  }

  #textOf(response: IncomingMessage): Promise<string> {
    return text(response).catch((error: unknown) => {
      throw this.faultOf(error);
    });
  }

  async *bytes(path: string, request: Request): AsyncGenerator<Uint8Array> {
    yield* this.bytesOf(await this.open(path, request));
  }

  async *bytesOf(response: IncomingMessage): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of response) yield chunk;
    } catch (error) {
      throw this.faultOf(error);
    }
  }

  /** Resolves with the response once its head says that the request succeeded. */
  async open(path: string, request: Request): Promise<IncomingMessage> {
    const response = await this.#send(path, request);
    const status = response.statusCode ?? 0;
    if (status >= 200 && status <= 299) return response;
    throw this.#way.refusalOf(status, await this.#textOf(response));
  }

  #send(path: string, { method = 'GET', query = {}, body, signal }: Request): Promise<IncomingMessage> {
    const given = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    );
    const search = new URLSearchParams(given).toString();
    return new Promise((resolve, reject) => {
      const sent = this.#way.request(search === '' ? path : `${path}?${search}`, {
        method,
        headers: { ...(body !== undefined && { 'content-type': 'application/json' }) },
        ...(signal && { signal }),
      });
      sent.once('response', resolve);
      sent.once('error', (error) => reject(this.faultOf(error)));
      sent.end(body === undefined ? undefined : JSON.stringify(body));
    });
  }

  decode<T>(schema: z.ZodType<T>, json: string): T {
    let value: unknown;
    try {
      value = JSON.parse(json);
    } catch (error) {
      throw this.#way.garbled(messageOf(error));
    }
    const parsed = schema.safeParse(value, ONCE);
    if (!parsed.success) throw unreadable(z.prettifyError(parsed.error));
    return parsed.data;
  }

  /** @param error absent if the daemon ended the connection in order */
  faultOf(error?: unknown): MeshError {
    if (error instanceof MeshError) return error;
    if (error instanceof Error && error.name === 'TimeoutError') {
      return new MeshError('request-timeout', { peer: this.#way.name, ms: ANSWER_MS }, { cause: error });
    }
    return this.#way.faultOf(error);
  }
}
