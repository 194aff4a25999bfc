import { once } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { isObject } from '#lib/json.ts';
import { readBounded } from '#lib/read-bounded.ts';
import { createParser } from '#protocols/compiled-parser.ts';
import { asMeshError, errorMessage, MeshError } from '#protocols/errors.ts';
import { type CloneCheck, CloneCheckSchema, type CloneNeeds } from '#protocols/work/clone-check.ts';
import {
  type RunModels,
  WIRE_PATHS,
  type WirePath,
  type WireReply,
  type WireRequest,
} from '#roles/ports/models/run-models.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import type { ProxyRelay } from '../../../adapters/network/relay.ts';
import { parseBearer } from '../auth/auth.ts';
import { BodyMemoryPool, type BodyMemoryPoolOptions } from '../body-memory-pool.ts';
import { closeServer, listen, type TcpAddress } from '../listen.ts';
import { createNodeServer, HTTP_LIMITS } from '../node-server.ts';
import { getRetryAfter } from '../problems.ts';

export interface ModelGatewayParts {
  readonly models: RunModels;
  /**
   * Returns the git token for a repository of a run; undefined if no App has one.
   * @param hasWorkflows the push changes workflow files, for which GitHub requires a separate permission
   * @throws MeshError `run-token-refused`, `repository-refused`
   */
  gitToken(runToken: string, url: string, hasWorkflows: boolean): Promise<string | undefined>;
  /** @throws MeshError `run-refused`, `exclusions-unknown` */
  checkClone(check: CloneCheck): Promise<CloneNeeds>;
  readonly log: Logger;
  /** Handles CONNECT. Default: such connections are closed. */
  readonly relay?: ProxyRelay;
}

export interface ModelGatewayOptions extends TcpAddress {
  /** Memory for request bodies. Default: 48 MiB, for which no request waits longer than 5 s. */
  readonly bodies?: BodyMemoryPoolOptions;
}

type JsonBody = Pick<WireRequest, 'body' | 'bytes'>;

/** Enough for a conversation of a million tokens, with images. */
export const MAX_BODY_BYTES = 32 * 2 ** 20;
/**
 * Fits one request of maximum size and many typical ones. Each takes three to four times its size while it is read and
 * sent.
 */
const DEFAULT_BODY_MEMORY: BodyMemoryPoolOptions = { bytes: 48 * 2 ** 20, waitMs: 5_000 };
/** Agents time out on a stream that is idle for 300 s, and proxies after 60 s, while a model may reason for longer. */
const KEEP_ALIVE_MS = 30_000;
/** Request headers that belong to the protocol: https://code.claude.com/docs/en/llm-gateway-protocol */
const FORWARDED_HEADERS = /^(accept|openai-beta|anthropic-.*)$/;

/**
 * `git-token.mjs` in a job calls this whenever git needs credentials: each repository has its own token, which expires
 * before the run ends.
 */
const GIT_TOKEN_ROUTE = 'GET /v1/git-token';
/** `check-clone.mjs` in a job calls this before the agent starts. */
const CLONE_CHECK_ROUTE = 'POST /v1/clone-check';
const parseCloneCheck = createParser(CloneCheckSchema);

/**
 * Gives the agents of runs access to models (T7). It is a separate server, so that a network policy can let agents
 * reach this and nothing else of the node. It holds the providers' keys; agents have a token that is valid during their
 * run.
 */
export class ModelGateway {
  readonly #address: TcpAddress;
  readonly #bodies: BodyMemoryPool;
  readonly #parts: ModelGatewayParts;
  readonly #server: Server;
  #url: string | undefined;
  #isStopping = false;

  constructor({ bodies = DEFAULT_BODY_MEMORY, ...address }: ModelGatewayOptions, parts: ModelGatewayParts) {
    this.#address = address;
    this.#bodies = new BodyMemoryPool(bodies);
    this.#parts = parts;
    this.#server = createNodeServer({
      limits: HTTP_LIMITS,
      log: parts.log,
      handle: (request, response) => void this.#handle(request, response),
      isStopping: () => this.#isStopping,
    });
    if (parts.relay) this.#server.on('connect', parts.relay.connect);
  }

  /** URL without `/v1`; undefined before the start. */
  get url(): string | undefined {
    return this.#url;
  }

  /** @throws MeshError `port-in-use`, `address-unusable` */
  async start(): Promise<void> {
    this.#url = await listen(this.#server, this.#address, 'model gateway');
    this.#parts.log.info({ surface: 'model gateway', url: this.#url }, 'listening');
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#parts.relay?.stop();
    await closeServer(this.#server, HTTP_LIMITS.graceMs);
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [path = '', query] = (request.url ?? '').split('?');
    const protocol = PROTOCOLS.get(path);
    const disconnected = new AbortController();
    response.on('close', () => disconnected.abort(new Error('the agent disconnected')));
    try {
      if (`${request.method} ${path}` === GIT_TOKEN_ROUTE) {
        const params = new URLSearchParams(query);
        const repository = params.get('repository') ?? '';
        const token = await this.#parts.gitToken(readRunToken(request), repository, params.has('workflows'));
        response.writeHead(token === undefined ? 204 : 200, { 'content-type': 'text/plain' }).end(token);
        return;
      }
      if (`${request.method} ${path}` === CLONE_CHECK_ROUTE) {
        const needs = await this.#withBody(request, disconnected.signal, ({ body }) => this.#checkClone(body));
        response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(needs));
        return;
      }
      if (protocol === undefined || request.method !== 'POST') {
        throw new MeshError(
          'route-unknown',
          { method: request.method ?? '', path },
          { fix: 'The model gateway serves only model calls. Check the API that the agent uses (jobs.agent).' },
        );
      }
      await streamResponse(await this.#forward(protocol, request, disconnected.signal), response);
    } catch (error) {
      if (disconnected.signal.aborted) return;
      if (response.headersSent) {
        // The agent must see an aborted response, not a complete one.
        this.#parts.log.info({ problem: errorMessage(error) }, 'the model’s response was interrupted');
        response.destroy();
      } else sendError(asMeshError(error), protocol, response);
    }
  }

  #forward(protocol: WirePath, request: IncomingMessage, signal: AbortSignal): Promise<WireReply> {
    const headers = pickForwardedHeaders(request);
    return this.#withBody(request, signal, (read) =>
      this.#parts.models.ask(readRunToken(request), { protocol, ...read, headers, signal }),
    );
  }

  #checkClone(body: unknown): Promise<CloneNeeds> {
    const parsed = parseCloneCheck(body);
    if (!parsed.success) throw new MeshError('body-not-json', { problem: parsed.problem });
    return this.#parts.checkClone(parsed.data);
  }

  /** Reads no body without a valid run, and never more than the memory budget allows. */
  async #withBody<T>(request: IncomingMessage, signal: AbortSignal, use: (read: JsonBody) => Promise<T>): Promise<T> {
    await this.#parts.models.admit(readRunToken(request));
    const declaredBytes = Number(request.headers['content-length'] ?? MAX_BODY_BYTES);
    if (declaredBytes > MAX_BODY_BYTES) throw new MeshError('body-too-large', { limit: MAX_BODY_BYTES });
    const release = await this.#bodies.acquire(declaredBytes, signal);
    try {
      const { body, bytes } = await readJson(request);
      release(declaredBytes - bytes);
      return await use({ body, bytes });
    } finally {
      release();
    }
  }
}

const PROTOCOLS = new Map(Object.entries(WIRE_PATHS).map(([protocol, path]) => [`/v1${path}`, protocol as WirePath]));

/** Returns the token, which agents send in either header, depending on their protocol. */
function readRunToken({ headers }: IncomingMessage): string {
  return parseBearer(headers.authorization) ?? String(headers['x-api-key'] ?? '');
}

function pickForwardedHeaders({ headers }: IncomingMessage): Record<string, string> {
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) => (FORWARDED_HEADERS.test(name) ? [[name, String(value)]] : [])),
  );
}

/** @throws MeshError `body-too-large`, `body-not-json` */
async function readJson(request: IncomingMessage): Promise<JsonBody> {
  // Keep the socket open, so that the sender still gets the `body-too-large` response.
  const bytes = await readBounded(request.iterator({ destroyOnReturn: false }), MAX_BODY_BYTES);
  if (bytes === undefined) throw new MeshError('body-too-large', { limit: MAX_BODY_BYTES });
  try {
    const body: unknown = JSON.parse(bytes.toString());
    if (isObject(body)) return { body: { ...body }, bytes: bytes.length };
  } catch (error) {
    throw new MeshError('body-not-json', { problem: errorMessage(error) });
  }
  throw new MeshError('body-not-json', { problem: 'expected an object' });
}

/** Streams the response with backpressure. Always consumes it, because usage is recorded at its end. */
async function streamResponse({ status, headers, body }: WireReply, response: ServerResponse): Promise<void> {
  response.writeHead(status, headers);
  response.flushHeaders();
  const isStream = headers['content-type']?.includes('event-stream') === true;
  /** The last bytes sent; a keep-alive comment may only follow a complete event. */
  let tail = '\n\n';
  const keepAlive = () => /\n\r?\n$/.test(tail) && response.write(': keep-alive\n\n');
  const timer = isStream ? setInterval(keepAlive, KEEP_ALIVE_MS) : undefined;
  try {
    for await (const chunk of body) {
      if (response.destroyed) return;
      tail = (tail + String.fromCharCode(...chunk.subarray(-3))).slice(-3);
      if (!response.write(chunk)) await Promise.race([once(response, 'drain'), once(response, 'close')]);
    }
  } finally {
    clearInterval(timer);
  }
  response.end();
}

/** Reports errors in the form of each protocol, so that agents show them. */
function sendError(error: MeshError, protocol: WirePath | undefined, response: ServerResponse): void {
  const message = `${error.message}. ${error.fix}`;
  // With 429 the agent would retry until midnight.
  const status = error.code.startsWith('budget-') ? 402 : error.http;
  const retryAfter = getRetryAfter(error);
  const body =
    protocol === 'messages' || protocol === 'count'
      ? { type: 'error', error: { type: ANTHROPIC_TYPES[status] ?? 'api_error', message } }
      : { error: { message, type: error.code, code: error.code } };
  if (retryAfter !== undefined) response.setHeader('retry-after', retryAfter);
  response.writeHead(status, {
    'content-type': 'application/json',
    'x-should-retry': String(error.retryable),
  });
  response.end(JSON.stringify(body));
}

/** https://docs.anthropic.com/en/api/errors */
const ANTHROPIC_TYPES: Readonly<Record<number, string>> = {
  400: 'invalid_request_error',
  401: 'authentication_error',
  402: 'billing_error',
  404: 'not_found_error',
  413: 'request_too_large',
  503: 'overloaded_error',
};
