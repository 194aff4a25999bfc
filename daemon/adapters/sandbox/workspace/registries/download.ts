import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import http, { type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { createSecureContext, type SecureContext } from 'node:tls';
import { createOriginConnection, type OriginConnection } from '../../../network/process-wide.ts';
import { findLogin, type Login } from './login.ts';
import type { Registry } from './registry.ts';

export interface Download {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Readable;
  /** Set if the registry demands a login, or rejects the one that it got. */
  readonly refusal?: { readonly host: string; readonly hadLogin: boolean };
}

export interface DownloadRequest {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  readonly signal: AbortSignal;
}

/** The only request headers that are forwarded. The repository's credentials and cookies are not among them. */
const REQUEST_HEADERS = ['accept', 'accept-encoding', 'range', 'user-agent'];
/** A response to a login is searched for that login, so it must be neither compressed nor partial. */
const LOGIN_REQUEST_HEADERS = ['accept', 'user-agent'];
const RESPONSE_HEADERS = [
  'content-type',
  'content-length',
  'content-encoding',
  'content-range',
  'accept-ranges',
  'last-modified',
  'retry-after',
];
const MAX_REDIRECTS = 5;
export const IDLE_TIMEOUT_MS = 60_000;

/** Downloads files from registries, using this process's proxy and CAs. */
export class Downloader {
  readonly #connections = new Map<string, Promise<OriginConnection>>();
  /** By CA file, because parsing a bundle for each connection is slow. */
  readonly #contexts = new Map<string, Promise<SecureContext>>();
  readonly #logins: readonly Login[];

  constructor(logins: readonly Login[]) {
    this.#logins = logins;
  }

  /** @param path below the prefix of the registry */
  async download(registry: Registry, path: string, request: DownloadRequest): Promise<Download> {
    let found = createEmpty(404);
    for (const source of registry.sources) {
      found.body.destroy();
      const url = new URL(`${source.href}${path}`);
      found = await (url.protocol === 'file:' ? readLocal(url) : this.#follow(url, registry, request));
      if (found.status !== 404 && found.status !== 410) break;
    }
    return found;
  }

  close(): void {
    for (const each of this.#connections.values())
      void each.then(
        ({ agent }) => agent.destroy(),
        () => {},
      );
  }

  /** Follows redirects on the node, because registries serve files from hosts that the sandbox may not contact. */
  async #follow(first: URL, registry: Registry, request: DownloadRequest): Promise<Download> {
    let url = first;
    let hasLeft = false;
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
      const login = hasLeft ? undefined : findLogin(this.#logins, url);
      const response = await this.#send(url, registry, request, login);
      const { statusCode: status = 502, headers } = response;
      if (status < 300 || status >= 400 || headers.location === undefined) return toDownload(response, url, login);
      response.resume();
      url = new URL(headers.location, url);
      hasLeft ||= url.origin !== first.origin;
    }
    throw new Error(`more than ${MAX_REDIRECTS} redirects`);
  }

  #trust(caFile: string): Promise<SecureContext> {
    return this.#contexts.getOrInsertComputed(caFile, () =>
      readFile(caFile, 'utf8').then((ca) => createSecureContext({ ca })),
    );
  }

  async #send(
    url: URL,
    { caFile, isUnverified }: Registry,
    { method, headers, signal }: DownloadRequest,
    login: Login | undefined,
  ): Promise<IncomingMessage> {
    // An agent reuses connections without comparing their contexts.
    const key = `${url.origin} ${caFile}`;
    const connection = this.#connections.get(key) ?? createOriginConnection(new URL(url.origin));
    this.#connections.set(key, connection);
    const { agent, explain } = await connection;
    const isSecure = url.protocol === 'https:';
    const { request } = isSecure ? process.getBuiltinModule('node:https') : http;
    const trust = {
      ...(isSecure && caFile && { secureContext: await this.#trust(caFile) }),
      ...(isUnverified && { rejectUnauthorized: false }),
    };
    const options = {
      method,
      agent,
      signal,
      headers: login
        ? { ...pickHeaders(headers, LOGIN_REQUEST_HEADERS), authorization: login.authorization }
        : pickHeaders(headers, REQUEST_HEADERS),
      timeout: IDLE_TIMEOUT_MS,
      ...trust,
    };
    const sent = request(url, options).end();
    sent.on('timeout', () => sent.destroy(new Error(`no response within ${IDLE_TIMEOUT_MS / 1_000} s`)));
    // An error after the headers also ends the body, which reports it.
    sent.on('error', () => {});
    try {
      const [response] = await once(sent, 'response');
      return response;
    } catch (error) {
      explain(error);
      throw error;
    }
  }
}

function toDownload(response: IncomingMessage, { host }: URL, login: Login | undefined): Download {
  const { statusCode: status = 502 } = response;
  const headers = pickHeaders(response.headers, RESPONSE_HEADERS);
  const refusal = status === 401 || status === 403 ? { host, hadLogin: login !== undefined } : undefined;
  if (login === undefined) return { status, headers, body: response, refusal };
  if (status >= 400) {
    // An error page may quote the login.
    response.resume();
    return { ...createEmpty(status), refusal };
  }
  delete headers['accept-ranges'];
  return { status, headers, body: Readable.from(login.screen(response)) };
}

/** Serves a local directory as a registry. */
async function readLocal(url: URL): Promise<Download> {
  const stats = await stat(url).catch(() => undefined);
  if (stats?.isFile() === true)
    return { status: 200, headers: { 'content-length': String(stats.size) }, body: createReadStream(url) };
  if (stats?.isDirectory() !== true) return createEmpty(404);
  const links = (await readdir(url)).map(encodeURIComponent).map((name) => `<a href="${name}">${name}</a>\n`);
  return {
    status: 200,
    headers: { 'content-type': 'text/html' },
    body: Readable.from(['<!DOCTYPE html>\n', ...links]),
  };
}

function createEmpty(status: number): Download {
  return { status, headers: {}, body: Readable.from([]) };
}

function pickHeaders(headers: IncomingHttpHeaders, names: readonly string[]): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => names.includes(name)));
}
