import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { ignoreError } from '#lib/ignore-error.ts';
import { readBounded } from '#lib/read-bounded.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import type { Listing } from '#roles/ports/forge/forge.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { deadlineSignal } from '../../network/timers.ts';
import { limitJobLogs } from '../shared/job-log-limit.ts';
import { formatRequest, ifVisible, type PaginationOptions, type RestApi, type RestParameters } from '../shared/rest.ts';
import { createGiteaAddresses } from './addresses.ts';
import { toConnectionError, toGiteaError } from './gitea-error.ts';
import { MAX_PAGES, readPageSize, toTooManyPagesError } from './pages.ts';
import { UserSchema } from './shapes.ts';

export interface GiteaOptions {
  /** Base URL of the server. */
  readonly url: string;
  /** Without a token, only public data can be read. */
  readonly token?: Secret;
  /** Timeout of one attempt. Milliseconds, default 60 000. */
  readonly timeoutMs?: number;
  /** Base delay of the retry backoff. Milliseconds, default 1 000. */
  readonly retryBaseMs?: number;
}

export interface GiteaResponse {
  readonly status: number;
  readonly headers: Headers;
  /** Decoded JSON, or text. */
  readonly data: unknown;
}

/** Gitea runs git during requests. */
export const TIMEOUT_MS = 60_000;
/** Gitea sends files of up to 10 MiB in Base64, and all comments of an issue at once. */
const MAX_REPLY_BYTES = 32 * 2 ** 20;
/** Delays before a failed request is retried, in multiples of `retryBaseMs`. */
const BACKOFF_FACTORS = [1, 4];
const MOVED_STATUSES: ReadonlySet<number> = new Set([301, 307, 308]);

/** The REST API of Gitea and Forgejo, which each server describes at `/api/swagger`. */
export class GiteaClient implements RestApi {
  readonly #options: GiteaOptions;
  readonly #apiUrl: string;
  readonly #version: string;
  /** Keyed by the token's state, which is replaced with the token: a new token may belong to another account. */
  readonly #logins = new WeakMap<object, string>();

  constructor(options: GiteaOptions, { version }: { readonly version: string }) {
    this.#options = options;
    this.#apiUrl = createGiteaAddresses(options.url).apiUrl;
    this.#version = version;
  }

  get isAnonymous(): boolean {
    return this.#options.token === undefined;
  }

  async ownLogin(): Promise<string> {
    const key = this.#options.token?.state ?? {};
    const login = this.#logins.get(key) ?? (await this.fetchOne('GET /user', {}, UserSchema)).login;
    this.#logins.set(key, login);
    return login;
  }

  /** Reads and edits are retried after 5xx and broken connections. Other writes are not: they might be applied twice. */
  async request(route: string, parameters: RestParameters = {}, signal?: AbortSignal): Promise<GiteaResponse> {
    for (const factor of /^(GET|PATCH) /.test(route) ? BACKOFF_FACTORS : []) {
      try {
        return await this.#attempt(route, parameters, signal);
      } catch (error) {
        if (!hasCode(error, 'gitea-unavailable') || signal?.aborted) throw error;
        await wait(factor * (this.#options.retryBaseMs ?? 1_000), undefined, { signal });
      }
    }
    return this.#attempt(route, parameters, signal);
  }

  async fetchOne<T>(route: string, parameters: RestParameters, schema: z.ZodType<T>, signal?: AbortSignal): Promise<T> {
    return decode(schema, (await this.request(route, parameters, signal)).data, formatRequest(route, parameters));
  }

  /**
   * Gitea filters hidden items after paginating. Some lists ignore pagination, and some count only the current page. So
   * neither a short page nor the total alone proves the end. Timelines have both quirks: see `listTimelineEntries`.
   */
  async fetchAll<T>(options: PaginationOptions<T>, signal?: AbortSignal): Promise<Listing<T>> {
    const { route, parameters, schema, limit = Number.POSITIVE_INFINITY, listField } = options;
    const size = Math.min(await readPageSize(this, signal), limit);
    const list = z.array(schema).nullable();
    const request = formatRequest(route, parameters);
    const items: T[] = [];
    for (let page = 1; page <= MAX_PAGES; page++) {
      const { data, headers } = await this.request(route, { ...parameters, limit: size, page }, signal);
      const listed = listField === undefined ? data : decode(z.looseObject({}), data, request)[listField];
      const pageItems = decode(list, listed, request) ?? [];
      if (pageItems.length > size) return { items: pageItems, cut: false };
      if (items.length > 0 && isDeepStrictEqual(pageItems, items)) return { items, cut: false };
      items.push(...pageItems);
      if (pageItems.length < size && page * size >= Number(headers.get('x-total-count'))) return { items, cut: false };
      if (items.length >= limit) return { items, cut: true };
    }
    throw toTooManyPagesError(request);
  }

  /** Whether a read succeeds without a token. */
  async isPublic(route: string, parameters: RestParameters, signal: AbortSignal): Promise<boolean> {
    const anonymous = new GiteaClient({ ...this.#options, token: undefined }, { version: this.#version });
    const request = ifVisible(anonymous.request(route, parameters, signal));
    // A sign-in page is returned as text.
    return typeof (await ignoreError(request, (error) => hasCode(error, 'gitea-unauthorized')))?.data === 'object';
  }

  /** A write to a renamed or transferred repository is redirected, and is repeated once with its method and body. */
  async #send(url: string, init: RequestInit): Promise<Response> {
    const response = await limitJobLogs(fetch)(url, init);
    const location = MOVED_STATUSES.has(response.status) ? response.headers.get('location') : null;
    const target = location === null ? undefined : URL.parse(location, url)?.href;
    if (!target?.startsWith(new URL(`${this.#apiUrl}/repos/`).href)) return response;
    await response.body?.cancel();
    return fetch(target, init);
  }

  async #attempt(route: string, parameters: RestParameters, signal?: AbortSignal): Promise<GiteaResponse> {
    const { token, timeoutMs = TIMEOUT_MS } = this.#options;
    const request = formatRequest(route, parameters);
    const key = token?.state ?? {};
    const { path, ...init } = buildRequest(route, parameters);
    const headers = {
      'content-type': 'application/json',
      'user-agent': `mindmesh/${this.#version}`,
      ...(token && { authorization: `token ${token.reveal()}` }),
    };
    const deadline = deadlineSignal(timeoutMs, signal);
    try {
      const response = await this.#send(`${this.#apiUrl}${path}`, { ...init, headers, signal: deadline });
      const data = await readBody(response, request);
      if (!response.ok) throw toGiteaError(response, data, request);
      key.refusal = undefined;
      return { status: response.status, headers: response.headers, data };
    } catch (error) {
      if (hasCode(error, 'gitea-unauthorized')) key.refusal = String(error.facts.problem);
      throw error instanceof MeshError ? error : toConnectionError(error, request);
    }
  }
}

function buildRequest(route: string, parameters: RestParameters): RequestInit & { readonly path: string } {
  const [method = '', template = ''] = route.split(' ');
  const path = template.replaceAll(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(String(parameters[name])));
  // URL normalisation would turn these into another route.
  if (/\/\.\.?(\/|$)/.test(path)) {
    throw new MeshError(
      'gitea-not-found',
      {
        request: `${method} ${path}`,
        problem: '"." and ".." are not valid names',
      },
      { fix: 'Use a name or path without "." and ".." segments.' },
    );
  }
  const rest = Object.entries(parameters).filter(
    ([name, value]) => value !== undefined && !template.includes(`{${name}}`),
  );
  // A redirect may turn a write into a GET, which would succeed and write nothing.
  if (method !== 'GET') return { method, path, body: JSON.stringify(Object.fromEntries(rest)), redirect: 'manual' };
  const query = new URLSearchParams(rest.map(([name, value]): [string, string] => [name, String(value)]));
  return { method, path: query.size === 0 ? path : `${path}?${query}` };
}

async function readBody(response: Response, request: string): Promise<unknown> {
  const bytes = await readBounded(response.body, MAX_REPLY_BYTES);
  if (bytes === undefined) {
    throw new MeshError(
      'gitea-nonsense',
      { request, problem: `the response exceeds ${MAX_REPLY_BYTES} bytes` },
      { fix: 'mindmesh cannot read a response this large. Split the change, or handle it manually.' },
    );
  }
  const text = bytes.toString();
  try {
    return text !== '' && response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : text;
  } catch (error) {
    if (!response.ok) return text;
    throw new MeshError('gitea-nonsense', { request, problem: errorMessage(error) });
  }
}

function decode<T>(schema: z.ZodType<T>, data: unknown, request: string): T {
  const parsed = schema.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new MeshError('gitea-nonsense', { request, problem: describeZodError(parsed.error) });
}
