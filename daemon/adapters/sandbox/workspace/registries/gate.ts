import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import { errorMessage } from '#protocols/errors.ts';
import { getProcessNetwork, hideProxySecrets } from '../../../network/settings.ts';
import { createServerIdentity, type ServerIdentity } from './certificate.ts';
import { type Download, Downloader } from './download.ts';
import { ExposedLoginError } from './login.ts';
import type { Registry, RegistryAccess } from './registry.ts';

const MAX_CONNECTIONS = 256;
const MAX_NOTES = 3;
const MAX_NOTE_CHARS = 250;
/** For `setup`, which may use any package manager. */
const GENERAL_HINT =
  'To allow it, add its URL to sandbox.registries of the node (docs/developer-tests.md#use-your-own-registry).';

/**
 * The HTTP proxy of an installation sandbox, and its only network access. It terminates TLS with a CA that only this
 * sandbox trusts, so that it can allow downloads and nothing else: a plain tunnel to a registry would let the
 * repository's code publish there, or reach any other site on the same CDN.
 */
export class RegistryGate {
  /** Certificate in PEM that the sandbox must trust. */
  readonly authority: string;
  /** Not listening yet. */
  readonly server: Server;
  readonly #registries: readonly Registry[];
  readonly #context: SecureContext;
  readonly #access: readonly RegistryAccess[];
  readonly #downloader: Downloader;
  readonly #origins = new WeakMap<Duplex, string>();
  readonly #sockets = new Set<Duplex>();
  readonly #notes = new Set<string>();
  #failedDownloads = 0;

  static async create(access: readonly RegistryAccess[]): Promise<RegistryGate> {
    const registries = access.flatMap((each) => each.registries);
    const hosts = new Set(['localhost', ...registries.map(({ prefix }) => new URL(prefix).hostname)]);
    return new RegistryGate(access, await createServerIdentity([...hosts]));
  }

  private constructor(access: readonly RegistryAccess[], { authority, ...identity }: ServerIdentity) {
    this.#access = access;
    this.#downloader = new Downloader(access.flatMap(({ logins }) => logins));
    this.#registries = access.flatMap(({ registries }) => registries).sort((a, b) => b.prefix.length - a.prefix.length);
    this.authority = authority;
    this.#context = createSecureContext(identity);
    this.server = createServer((request, response) => void this.#answer(request, response));
    this.server.maxConnections = MAX_CONNECTIONS;
    this.server.keepAliveTimeout = 0;
    this.server.on('connect', (request, socket) => this.#openTunnel(request, socket));
    this.server.on('connection', (socket) => {
      this.#sockets.add(socket);
      socket.on('error', () => {}).once('close', () => this.#sockets.delete(socket));
    });
  }

  /** Number of downloads that failed because the node could not read from a registry. */
  get failedDownloads(): number {
    return this.#failedDownloads;
  }

  /** Returns the requests that were denied or failed since the last call, which package managers rarely report. */
  takeNotes(): readonly string[] {
    const notes = [...this.#notes];
    this.#notes.clear();
    return notes;
  }

  close(): void {
    this.server.close();
    for (const socket of this.#sockets) socket.destroy();
    this.#downloader.close();
  }

  #openTunnel({ url = '' }: IncomingMessage, socket: Duplex): void {
    const origins = ['https', 'http'].map((scheme) => URL.parse(`${scheme}://${url}`)?.origin);
    const origin = origins.find((each) => this.#registries.some(({ prefix }) => prefix.startsWith(`${each}/`)));
    if (origin === undefined || this.#origins.has(socket)) {
      this.#noteDenial(`${url.replace(/:443$/, '')} is not an allowed registry on this node.`);
      socket.end('HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n');
      return;
    }
    socket.write('HTTP/1.1 200 Connection Established\r\n\r\n');
    // Some clients also tunnel plain HTTP.
    const inner = origin.startsWith('https:')
      ? new TLSSocket(socket, { isServer: true, secureContext: this.#context })
      : socket;
    this.#origins.set(inner, origin);
    this.server.emit('connection', inner);
  }

  async #answer(
    { url: target = '', method = '', headers, socket }: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const url = URL.parse(target, this.#origins.get(socket));
    const address = url === null ? '' : `${url.origin}${url.pathname}`;
    const registry = this.#registries.find(({ prefix }) => address.startsWith(prefix));
    if (url === null || registry === undefined || hasHiddenParent(url.pathname)) {
      this.#noteDenial(`${address} is not in an allowed registry on this node.`);
      return void response.writeHead(403).end();
    }
    if (method !== 'GET' && method !== 'HEAD') return void response.writeHead(405).end();
    const closed = new AbortController();
    response.once('close', () => response.writableFinished || closed.abort());
    try {
      const path = `${address.slice(registry.prefix.length)}${url.search}`;
      const found = await this.#downloader.download(registry, path, { method, headers, signal: closed.signal });
      this.#noteRefusal(found, registry);
      await pipeline(found.body, response.writeHead(found.status, found.headers));
    } catch (error) {
      if (!closed.signal.aborted || error instanceof ExposedLoginError) {
        this.#failedDownloads += 1;
        this.#note(`The node cannot read ${url.host}: ${hideProxySecrets(errorMessage(error), getProcessNetwork())}`);
        const [only, other] = this.#access;
        if (only && !other) this.#note(`To use another registry, set ${only.hints.allow}.`);
      }
      if (!response.headersSent) response.writeHead(502).end();
    }
  }

  /** The hint is a note of its own, so that it appears once and leaves room for the package manager's error. */
  #noteDenial(text: string): void {
    this.#note(text);
    const [only, other] = this.#access;
    this.#note(only && !other ? `To allow it, set ${only.hints.allow}.` : GENERAL_HINT);
  }

  #noteRefusal({ status, refusal }: Download, registry: Registry): void {
    // Without a login, 403 is also how some public registries report a missing file.
    if (refusal === undefined || (status === 403 && !refusal.hadLogin)) return;
    const setting = this.#access.find(({ registries }) => registries.includes(registry))?.hints.login;
    this.#note(
      refusal.hadLogin
        ? `${refusal.host} rejected the node's login (${status}). Update ${setting}.`
        : `${refusal.host} requires a login (${status}). Set ${setting}.`,
    );
  }

  #note(text: string): void {
    if (this.#notes.size < MAX_NOTES) this.#notes.add(text.slice(0, MAX_NOTE_CHARS));
  }
}

/** Finds a `..` that URL parsers leave alone and some servers follow. */
function hasHiddenParent(path: string): boolean {
  const decoded = path.replaceAll(/%(?:25)*2e/gi, '.').replaceAll(/%(?:25)*(?:2f|5c|3b)|;/gi, '/');
  return decoded.split('/').includes('..');
}
