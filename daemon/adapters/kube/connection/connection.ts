import { pipeline } from 'node:stream';
import { createSecureContext } from 'node:tls';
import { createGunzip } from 'node:zlib';
import packageJson from '#package.json' with { type: 'json' };
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { trustCaCertificates } from '../../network/authorities.ts';
import { decodeCredentials } from '../../network/settings.ts';
import type { ClusterAccess, ClusterProxy, Credentials } from './access.ts';
import type { Incoming } from './exchange.ts';
import { Http1Pool } from './http1.ts';
import { Http2Pool } from './http2.ts';
import { isSocks, nameServer, type Route } from './sockets.ts';

export interface HttpRequest {
  readonly method: string;
  /** With its query, and without the server's prefix. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Buffer;
  readonly signal: AbortSignal;
}

export interface HttpResponse {
  readonly status: number;
  readonly retryAfter: string | undefined;
  /** Decompressed. A reader that stops early closes the response. */
  readonly body: AsyncIterable<Uint8Array>;
}

interface Pools {
  /** The certificates and the proxy with which their sockets are opened. */
  readonly key: string;
  readonly route: Route;
  readonly http1: Http1Pool;
  readonly http2: Http2Pool;
}

/** Sends requests to one API server over pooled connections. It follows no redirect, which could leak credentials. */
export class Connection {
  readonly #access: ClusterAccess;
  #pools: Pools | undefined;

  constructor(access: ClusterAccess) {
    this.#access = access;
  }

  async send({ path, ...request }: HttpRequest): Promise<HttpResponse> {
    const { pools, credentials, headers } = await this.#prepare(request.signal);
    const outgoing = { ...request, url: this.#buildUrl(path), headers: { ...headers, ...request.headers } };
    const incoming = (await pools.http2.send(outgoing)) ?? (await pools.http1.send(outgoing));
    if (incoming.status === 401) this.#access.credentials.forget?.(credentials);
    return { status: incoming.status, retryAfter: incoming.headers['retry-after'], body: readBody(incoming) };
  }

  /** Returns the URL and the options for a WebSocket, which gets a connection of its own. */
  async prepareUpgrade(path: string, signal: AbortSignal) {
    const { pools, headers } = await this.#prepare(signal);
    const options = { agent: new Http1Pool({ ...pools.route, isForwarded: false }), headers, cancel: signal };
    return { url: this.#buildUrl(path), options };
  }

  #buildUrl(path: string): URL {
    const { origin, pathname } = this.#access.server;
    return new URL(`${origin}${pathname.replace(/\/+$/, '')}${path}`);
  }

  async #prepare(signal: AbortSignal) {
    const access = this.#access;
    const [credentials, proxy] = await Promise.all([access.credentials.get(signal), access.findProxy?.()]);
    const { authorization = findUrlAuthorization(access.server) } = credentials;
    const headers = {
      ...access.headers,
      'user-agent': `mindmesh/${packageJson.version}`,
      ...(authorization && { authorization }),
    };
    return { pools: this.#selectPools(credentials, proxy), credentials, headers };
  }

  /** A renewed certificate gets new pools. The requests of the old ones continue, and their idle sockets time out. */
  #selectPools({ certificate }: Credentials, proxy: ClusterProxy | undefined): Pools {
    const { server, readAuthority } = this.#access;
    const authority = readAuthority?.();
    const key = [authority, certificate?.cert, certificate?.key, proxy?.url.href].join('\0');
    if (this.#pools?.key === key) return this.#pools;
    const isSecure = server.protocol === 'https:';
    try {
      const tls = isSecure ? buildTlsOptions(this.#access, authority, certificate) : undefined;
      const isForwarded = !isSecure && proxy !== undefined && !isSocks(proxy);
      const route = { server, tls, proxy, authority, isForwarded };
      this.#pools = { key, route, http1: new Http1Pool(route), http2: new Http2Pool(route) };
    } catch (error) {
      // A certificate and its key are renewed one after the other, and do not match in between.
      if (this.#pools === undefined) throw error;
    }
    return this.#pools;
  }
}

async function* readBody({ stream, headers, isComplete }: Incoming): AsyncGenerator<Uint8Array> {
  // An error of the source also destroys the last stream, so the loop gets it.
  yield* headers['content-encoding'] === 'gzip' ? pipeline(stream, createGunzip(), () => undefined) : stream;
  if (!isComplete()) throw new Error('the connection was closed during the response');
}

/** Go sends the user and password of a URL if there are no other credentials. */
function findUrlAuthorization(server: URL): string | undefined {
  const credentials = decodeCredentials(server);
  return credentials && `Basic ${Buffer.from(credentials).toString('base64')}`;
}

function buildTlsOptions(access: ClusterAccess, ca: string | undefined, certificate: Credentials['certificate']) {
  const { server, serverName = server.hostname, isVerified, context } = access;
  if (ca === undefined && isVerified) trustCaCertificates();
  try {
    // Go trusts the given authority even if it is an intermediate one.
    const secureContext = createSecureContext({ ca, ...certificate, allowPartialTrustChain: ca !== undefined });
    return { ...nameServer(serverName), secureContext, rejectUnauthorized: isVerified };
  } catch (error) {
    const problem = `the client certificate of the context ${context} cannot be used (${errorMessage(error)})`;
    const fix = 'Check that client-certificate and client-key belong together, and that the key has no passphrase.';
    throw new MeshError('cluster-unknown', { problem }, { fix });
  }
}
