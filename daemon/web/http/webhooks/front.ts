import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { asMeshError, MeshError, restoreError } from '#protocols/errors.ts';
import { isForm, isJson } from '#protocols/events/media-type.ts';
import type { Source } from '#protocols/names.ts';
import type { Delivery, DeliveryRequest, Ingest, IngestOutcome } from '#roles/ports/ingest.ts';
import type { MetricLabels } from '#roles/ports/metrics.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import { BodyMemoryPool } from '../body-memory-pool.ts';
import { getRetryAfter, PROBLEM_TYPE, toProblem } from '../problems.ts';
import { formatRawProblem } from '../raw-problem.ts';
import { Deadlines } from './deadlines.ts';
import { type RateLimit, toRateLimitKey } from './rate-limit.ts';
import { BodyBudget, type BodyRules, readBody } from './read-body.ts';
import { RefusalLog } from './refusal-log.ts';
import { RefusedDeliveries } from './refused-deliveries.ts';
import { createSenderResolver, type SenderResolver } from './senders.ts';

interface BodyLimits {
  readonly maxBytes: number;
  /** Milliseconds from the request's head to its last byte. */
  readonly deadlineMs: number;
}

export interface WebhookOptions {
  /** Path → source. A path without a secret is omitted, and returns 404 (T8). */
  readonly paths: Readonly<Record<string, Source>>;
  readonly body: BodyLimits;
  /** Bytes of all bodies in progress; above it senders get 503. Default: `ALL_BODIES_BYTES`. */
  readonly budgetBytes?: number;
  /** CIDR blocks of proxies whose X-Forwarded-For is trusted. Default: none. */
  readonly proxies?: readonly string[];
}

export interface WebhookParts {
  /** Verifies and parses a delivery. */
  readonly read: (request: DeliveryRequest) => Promise<Delivery>;
  readonly ingest: Pick<Ingest, 'admit' | 'closed'>;
  /** Absent: no rate limit. */
  readonly rate?: RateLimit;
  readonly runtime: Pick<Runtime, 'monotonic' | 'wall' | 'after' | 'log'>;
  readonly meter: Meter;
}

/** All bodies in progress, including the large ones. */
export const ALL_BODIES_BYTES = 128 * 1024 * 1024;
/** Large bodies that are processed at once. With their copies and garbage, they must fit into a Pod of 512 MiB. */
export const LARGE_BODIES_BYTES = 32 * 1024 * 1024;
/**
 * How long a rejected sender may take to read the response. Closing a socket with unread bytes would discard the
 * response.
 */
const LINGER_MS = 1_000;

function describeWrongPath(source: Source): Pick<MeshError, 'http' | 'message' | 'fix'> {
  return {
    http: 404,
    message: 'no webhook endpoint exists at the requested path',
    fix: `End the webhook URL with ingest.${source}.path (default: /webhook/${source}), and set ingest.${source}.secrets.`,
  };
}

/** Gitea also sends GitHub's headers and signature, with payloads that mean something else. */
function isFromGitea(headers: IncomingHttpHeaders): boolean {
  return headers['x-gitea-event'] !== undefined || headers['x-forgejo-event'] !== undefined;
}

/** Receives webhooks ahead of the HTTP framework: each costs one body, one check and one synced record. */
export class WebhookFront {
  readonly #parts: WebhookParts;
  readonly #endpoints: ReadonlyMap<string, WebhookEndpoint>;
  readonly #body: BodyRules;
  readonly #refusals: RefusalLog;
  readonly #resolveSender: SenderResolver;
  readonly deliveries: RefusedDeliveries;

  constructor({ paths, body, budgetBytes, proxies = [] }: WebhookOptions, parts: WebhookParts) {
    this.#parts = parts;
    this.#resolveSender = createSenderResolver(proxies);
    this.#endpoints = new Map(Object.entries(paths).map(([path, source]) => [path, createEndpoint(path, source)]));
    this.#body = {
      maxBytes: body.maxBytes,
      deadlines: new Deadlines(body.deadlineMs, parts.runtime),
      budget: new BodyBudget(budgetBytes ?? Math.max(ALL_BODIES_BYTES, 2 * body.maxBytes)),
      large: new BodyMemoryPool({ bytes: Math.max(LARGE_BODIES_BYTES, body.maxBytes), waitMs: body.deadlineMs }),
    };
    this.#refusals = new RefusalLog(parts.runtime);
    this.deliveries = new RefusedDeliveries(() => parts.runtime.monotonic());
  }

  /** Bytes of bodies in progress. */
  get bufferedBytes(): number {
    return this.#body.budget.usedBytes;
  }

  /** `FrontHandler` of a server: returns true if the request is a webhook, which is then handled here. */
  readonly handle = (request: IncomingMessage, response: ServerResponse): boolean => {
    if (request.method !== 'POST') return false;
    const endpoint = this.#endpoints.get(normalizePath(request.url ?? ''));
    if (endpoint === undefined) {
      const source = isFromGitea(request.headers) ? 'gitea' : 'github';
      this.deliveries.refused(source, request.headers, describeWrongPath(source));
      return false;
    }
    this.#serve({ request, response, endpoint, startedAt: this.#parts.runtime.monotonic() });
    return true;
  };

  #serve(call: WebhookCall): void {
    const { request, response } = call;
    const refusal = this.#checkHeaders(call);
    if (refusal !== undefined) {
      this.#refuse(call, refusal);
      return;
    }
    if (request.headers.expect?.toLowerCase().includes('100-continue')) response.writeContinue();
    readBody(request, this.#body, {
      onBody: (body, release) => void this.#admit(call, body, release),
      onError: (error) => this.#refuse(call, error),
    });
  }

  /** Checks everything that is known before the body is read. */
  #checkHeaders({ request, endpoint }: WebhookCall): MeshError | undefined {
    const { rate } = this.#parts;
    const { headers } = request;
    if (rate !== undefined) {
      const source = toRateLimitKey(this.#resolveSender(request));
      const seconds = rate.limited(source);
      if (seconds > 0) return new MeshError('rate-limited', { source, seconds });
    }
    const reason = this.#parts.ingest.closed;
    if (reason !== undefined) return new MeshError('overloaded', { reason });
    if (endpoint.source === 'github' && isFromGitea(headers)) {
      const served = [...this.#endpoints.values()].find(({ source }) => source === 'gitea');
      return new MeshError('webhook-misdirected', { path: served?.path ?? '/webhook/gitea' });
    }
    const type = headers['content-type'] ?? 'none';
    if (!isJson(type) && !(endpoint.source === 'github' && isForm(type)))
      return new MeshError('media-type-unsupported', { type });
    const { maxBytes } = this.#body;
    const isLarge = Number(headers['content-length'] ?? 0) > maxBytes;
    return isLarge ? new MeshError('body-too-large', { limit: maxBytes }) : undefined;
  }

  /** Never rejects. */
  async #admit(call: WebhookCall, body: Buffer, release: () => void): Promise<void> {
    const { read, ingest, runtime } = this.#parts;
    const { source } = call.endpoint;
    try {
      const headers = toStringHeaders(call.request.headers);
      const delivery = await read({ source, headers, body, receivedAt: runtime.wall() });
      this.#finish(call, await ingest.admit(delivery, source), body.length);
    } catch (error) {
      this.#refuse(call, asMeshError(error));
    } finally {
      release();
    }
  }

  #finish(call: WebhookCall, outcome: IngestOutcome, received: number): void {
    const reply = toReply(outcome);
    if (reply instanceof MeshError) {
      this.#refuse(call, reply);
      return;
    }
    this.deliveries.accepted(call.endpoint.source, call.request.headers);
    this.#respond(call, reply, received);
  }

  #refuse(call: WebhookCall, error: MeshError): void {
    const { request, response, endpoint } = call;
    this.#refusals.note(error, toRateLimitKey(this.#resolveSender(request)));
    this.deliveries.refused(isFromGitea(request.headers) ? 'gitea' : endpoint.source, request.headers, error);
    if (!request.complete && response.socket !== null) {
      this.#hangUp(call, error);
      return;
    }
    const retryAfter = getRetryAfter(error);
    const headers = [
      'content-type',
      PROBLEM_TYPE,
      ...(retryAfter === undefined ? [] : ['retry-after', String(retryAfter)]),
      // If the body is not read, later pipelined requests on this connection cannot be parsed.
      ...(request.complete ? [] : ['connection', 'close']),
    ];
    const text = JSON.stringify(toProblem(error, { instance: endpoint.path }));
    this.#respond(call, { status: error.http, text, headers }, 0);
  }

  /** Sends the error and closes the connection without reading the rest of the body. */
  #hangUp(call: WebhookCall, error: MeshError): void {
    const { socket } = call.request;
    socket.end(formatRawProblem(error, call.endpoint.path));
    const cancel = this.#parts.runtime.after(LINGER_MS, () => socket.destroy());
    socket.once('close', cancel);
    this.#recordMetrics(call, error.http, 0, 0);
  }

  #respond(call: WebhookCall, { status, text, headers }: HttpReply, received: number): void {
    const { response } = call;
    const length = Buffer.byteLength(text);
    response.writeHead(status, status === 204 ? [] : [...headers, 'content-length', String(length)]);
    response.end(text);
    this.#recordMetrics(call, status, received, length);
  }

  #recordMetrics({ endpoint, startedAt }: WebhookCall, status: number, received: number, sent: number): void {
    const { meter, runtime } = this.#parts;
    const { labels } = endpoint;
    meter.count('http_requests_total', endpoint.labelsOf(status));
    meter.observe('http_request_duration_seconds', (runtime.monotonic() - startedAt) / 1_000, labels);
    meter.observe('http_request_size_bytes', received, labels);
    meter.observe('http_response_size_bytes', sent, labels);
  }
}

type EndpointLabels = MetricLabels<'http_request_size_bytes'>;
type StatusLabels = MetricLabels<'http_requests_total'>;

/** A path and its labels, created once because every request needs them. */
interface WebhookEndpoint {
  readonly path: string;
  readonly source: Source;
  readonly labels: EndpointLabels;
  readonly labelsOf: (status: number) => StatusLabels;
}

function createEndpoint(path: string, source: Source): WebhookEndpoint {
  const labels = { method: 'POST', endpoint: path };
  const byStatus = new Map<number, StatusLabels>();
  const labelsOf = (status: number) => {
    return byStatus.getOrInsertComputed(status, () => ({ ...labels, status: String(status) }));
  };
  return { path, source, labels, labelsOf };
}

/** State of one request. */
interface WebhookCall {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly endpoint: WebhookEndpoint;
  /** Monotonic milliseconds. */
  readonly startedAt: number;
}

interface HttpReply {
  readonly status: number;
  readonly text: string;
  /** Names and values, alternating. */
  readonly headers: readonly string[];
}

const JSON_HEADERS = ['content-type', 'application/json'] as const;

function toReply(outcome: IngestOutcome): HttpReply | MeshError {
  const headers = JSON_HEADERS;
  switch (outcome.status) {
    case 'accepted':
      return { status: 202, headers, text: `{"message":"accepted","event_id":${JSON.stringify(outcome.eventId)}}` };
    case 'duplicate': {
      const id = JSON.stringify(outcome.eventId);
      return { status: 200, headers, text: `{"message":"already received","event_id":${id},"duplicate":true}` };
    }
    case 'ping':
      return { status: 200, headers, text: '{"message":"pong"}' };
    case 'not-ours':
      return { status: 204, headers: [], text: '' };
    case 'refused':
      return restoreError(outcome.code, outcome.facts);
  }
}

/** Removes the query and a trailing slash. */
function normalizePath(url: string): string {
  const query = url.indexOf('?');
  const path = query === -1 ? url : url.slice(0, query);
  return path.endsWith('/') ? path.slice(0, -1) : path;
}

/** Node.js returns only `set-cookie` as a list, which no webhook has. */
function toStringHeaders(headers: IncomingHttpHeaders): DeliveryRequest['headers'] {
  if (hasOnlyStrings(headers)) return headers;
  const { 'set-cookie': _, ...texts } = headers;
  return hasOnlyStrings(texts) ? texts : {};
}

function hasOnlyStrings(headers: IncomingHttpHeaders): headers is Record<string, string | undefined> {
  return headers['set-cookie'] === undefined;
}
