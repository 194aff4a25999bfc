import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import http, { type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { createOriginConnection, type OriginConnection } from '../../network/process-wide.ts';
import type { Registry } from './registries.ts';

export interface Download {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Readable;
}

export interface DownloadRequest {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  readonly signal: AbortSignal;
}

/** The only request headers that are forwarded. The repository's credentials and cookies are not among them. */
const REQUEST_HEADERS = ['accept', 'accept-encoding', 'range', 'user-agent'];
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
const IDLE_TIMEOUT_MS = 60_000;

/** Downloads files from registries, using this process's proxy and CAs. */
export class Downloader {
  readonly #connections = new Map<string, Promise<OriginConnection>>();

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
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
      const response = await this.#send(url, registry, request);
      const { statusCode: status = 502, headers } = response;
      if (status < 300 || status >= 400 || headers.location === undefined)
        return { status, headers: pickHeaders(headers, RESPONSE_HEADERS), body: response };
      response.resume();
      url = new URL(headers.location, url);
      if (url.origin === first.origin) Object.assign(url, { username: first.username, password: first.password });
    }
    throw new Error(`more than ${MAX_REDIRECTS} redirects`);
  }

  async #send(
    url: URL,
    { caFile, isUnverified }: Registry,
    { method, headers, signal }: DownloadRequest,
  ): Promise<IncomingMessage> {
    const connection = this.#connections.get(url.origin) ?? createOriginConnection(new URL(url.origin));
    this.#connections.set(url.origin, connection);
    const { agent, explain } = await connection;
    const isSecure = url.protocol === 'https:';
    const { request } = isSecure ? process.getBuiltinModule('node:https') : http;
    const trust = {
      ...(isSecure && caFile && { ca: await readFile(caFile, 'utf8') }),
      ...(isUnverified && { rejectUnauthorized: false }),
    };
    const options = {
      method,
      agent,
      signal,
      headers: pickHeaders(headers, REQUEST_HEADERS),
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
