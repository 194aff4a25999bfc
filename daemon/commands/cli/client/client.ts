import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import type * as z from 'zod';
import type { AccessRole } from '#protocols/api/access.ts';
import type { Calls, Endpoints } from '#protocols/api/endpoint.ts';
import { LIVE_PATH, type LiveMessage, LiveMessageSchema, type LiveQuerySchema } from '#protocols/api/live.ts';
import type { EventLine, EventsQuery } from '#protocols/api/operator.ts';
import {
  type ListName,
  type ListPage,
  type ListQuery,
  OPERATOR_API,
  STREAM_PATHS,
} from '#protocols/api/operator-api.ts';
import { EDITOR_UPGRADE, type RunEditor, RunEditorSchema, type RunOutputQuery } from '#protocols/api/run.ts';
import { LinkSchema, SIGN_IN_PATHS, type SignInLink } from '#protocols/api/sign-in.ts';
import { TrialMessageSchema, type TrialRequest, type TrialView } from '#protocols/api/trial.ts';
import { MeshError } from '#protocols/errors.ts';
import type { TrialControl } from '#protocols/wire/trial-frames.ts';
import { Connection, REQUEST_TIMEOUT_MS } from './connection.ts';
import { parseErrorResponse } from './error-response.ts';
import { parseEventStream } from './event-stream.ts';
import { createSocketTransport, type Transport } from './transport.ts';

/** Generous, because the daemon queries its peers sequentially. */
const FETCH_TIMEOUT_MS = 120_000;

const EDITOR = 'the editor of a run';

/**
 * Client of a daemon, over its unix socket or HTTP. Each endpoint of `OPERATOR_API` is a method; those that return
 * streams or bytes are below. For errors see `Connection`.
 */
export class OperatorClient extends createEndpointClient(OPERATOR_API) {
  readonly #connection: Connection;

  /** @param transport a transport, or the path of a socket */
  constructor(transport: Transport | string) {
    const connection = new Connection(typeof transport === 'string' ? createSocketTransport(transport) : transport);
    super(connection);
    this.#connection = connection;
  }

  /** Returns one page of a list with the cursor of the next. The method of the same name returns only its items. */
  page<Name extends ListName>(name: Name, query: ListQuery<Name>): Promise<ListPage<Name>> {
    return this.#connection.page(OPERATOR_API[name], query) as Promise<ListPage<Name>>;
  }

  /**
   * Yields live messages until the signal aborts or the daemon stops. A consumer that was dropped for being too slow
   * resumes after its last message.
   */
  async *live(query: z.input<typeof LiveQuerySchema>, signal: AbortSignal): AsyncGenerator<LiveMessage> {
    let after: string | undefined;
    for (let hasReceived = true; hasReceived;) {
      hasReceived = false;
      try {
        const response = await this.#connection.open(LIVE_PATH, { query: { ...query, after }, signal });
        for await (const data of parseEventStream(response)) {
          const message = this.#connection.decode(LiveMessageSchema, data);
          after = message.id;
          hasReceived = true;
          yield message;
        }
      } catch (error) {
        if (signal.aborted) return;
        throw this.#connection.toError(error);
      }
    }
    throw this.#connection.toError();
  }

  /** Yields events as they arrive, until the signal aborts or the daemon stops. */
  async *tail({ kind, repository, subject, state }: EventsQuery, signal: AbortSignal): AsyncGenerator<EventLine> {
    const messages = this.live({ types: 'event', kind, repository, subject, state }, signal);
    for await (const message of messages) if (message.type === 'event') yield message.event;
  }

  /** Runs a trial until it ends. Aborting the signal cancels it. */
  async tryGeneral(body: TrialRequest, { signal, onProgress }: TrialControl): Promise<TrialView> {
    try {
      const response = await this.#connection.open(STREAM_PATHS.trial, { method: 'POST', body, signal });
      for await (const data of parseEventStream(response)) {
        const message = this.#connection.decode(TrialMessageSchema, data);
        if (message.type === 'result') return message.result;
        if (message.type === 'error') throw new MeshError('daemon-refused', message);
        onProgress(message.text);
      }
    } catch (error) {
      throw this.#connection.toError(error);
    }
    throw this.#connection.toError();
  }

  /** Returns a single-use sign-in link for the dashboard. */
  async signInLink(role?: AccessRole): Promise<SignInLink> {
    const request = { method: 'POST', body: { role }, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) } as const;
    const link = this.#connection.decode(LinkSchema, await this.#connection.text(SIGN_IN_PATHS.link, request));
    const { url } = this.#connection;
    // The node cannot know the URL at which this client reaches it.
    return url === undefined ? link : { ...link, url: link.url.replace(/^https?:\/\/[^/]+/, url) };
  }

  /** Returns the original JSON body of an event. The daemon may have to fetch it from another node. */
  eventBody(id: string): Promise<string> {
    return this.#connection.text(STREAM_PATHS.eventBody, {
      query: { id },
      signal: AbortSignal.timeout(FETCH_TIMEOUT_MS),
    });
  }

  /** Yields the output of a run's job in chunks, until the job ends, the signal aborts or the daemon stops. */
  async *runLogs(
    query: { readonly run: string; readonly follow?: boolean; readonly raw?: boolean },
    signal: AbortSignal,
  ): AsyncGenerator<string> {
    try {
      const response = await this.#connection.open(STREAM_PATHS.runLogs, { query, signal });
      yield* response.setEncoding('utf8');
    } catch (error) {
      if (signal.aborted) return;
      // The daemon responded, so it is not down; its log has the reason.
      const fix = 'Run the command again. If this persists, check the log of the daemon.';
      throw error instanceof MeshError
        ? error
        : new MeshError('interrupted', { what: 'the log' }, { cause: error, fix });
    }
  }

  /**
   * Returns a stored output of a run byte for byte, as a patch requires. The daemon may have to fetch it from another
   * node.
   */
  runOutput(query: RunOutputQuery): Promise<Buffer> {
    return buffer(
      this.#connection.bytes(STREAM_PATHS.runOutput, { query, signal: AbortSignal.timeout(FETCH_TIMEOUT_MS) }),
    );
  }

  /** Returns the password of a run's editor. Waits for an editor that is starting. @throws MeshError `socket-only` */
  async editor(run: string): Promise<RunEditor> {
    this.#connection.requireSocket(EDITOR);
    const request = { query: { run }, signal: AbortSignal.timeout(FETCH_TIMEOUT_MS) };
    return this.#connection.decode(RunEditorSchema, await this.#connection.text(STREAM_PATHS.runEditor, request));
  }

  /** Opens a new connection to the editor of a run. */
  async openEditor(run: string, attempt: number): Promise<Duplex> {
    const query = new URLSearchParams({ run, attempt: String(attempt) });
    return upgradeConnection(
      this.#connection.requireSocket(EDITOR),
      `${STREAM_PATHS.runEditor}?${query}`,
      EDITOR_UPGRADE,
    );
  }

  /**
   * Streams a backup from the daemon until the signal aborts.
   * @param key whether to include the node's private key
   * @throws MeshError `socket-only`
   */
  async backup(key: boolean, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    this.#connection.requireSocket('a backup');
    return this.#connection.readBytes(await this.#connection.open(STREAM_PATHS.backup, { query: { key }, signal }));
  }
}

/** Returns a class with one method for each endpoint, named like the endpoint. */
function createEndpointClient<All extends Endpoints>(endpoints: All): new (connection: Connection) => Calls<All> {
  class EndpointClient {
    constructor(connection: Connection) {
      for (const [name, endpoint] of Object.entries(endpoints)) {
        Object.defineProperty(this, name, { value: (request?: unknown) => connection.call(endpoint, request) });
      }
    }
  }
  return EndpointClient as new (
    connection: Connection,
  ) => Calls<All>;
}

/**
 * Opens a connection to the daemon and upgrades it to another protocol (RFC 9110, 7.8).
 * @throws MeshError `daemon-down`, `daemon-refused`
 */
function upgradeConnection(socket: string, path: string, protocol: string): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const headers = { host: 'localhost', connection: 'upgrade', upgrade: protocol };
    const outgoing = request({ socketPath: socket, path, headers });
    outgoing.once('upgrade', (_response, stream, head) => {
      if (head.length > 0) stream.unshift(head);
      resolve(stream);
    });
    outgoing.once('response', (response) => {
      text(response).then((body) => reject(parseErrorResponse(response.statusCode ?? 0, body)), reject);
    });
    outgoing.once('error', (error) => reject(new MeshError('daemon-down', { socket }, { cause: error })));
    outgoing.end();
  });
}
