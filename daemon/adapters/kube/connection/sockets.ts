import { once } from 'node:events';
import net, { type Socket } from 'node:net';
import { unescape as decodePercent } from 'node:querystring';
import tls, { type ConnectionOptions } from 'node:tls';
import { asObject } from '#lib/json.ts';
import { abortable } from '#lib/timeout.ts';
import { errorMessage } from '#protocols/errors.ts';
import { trustCaCertificates } from '../../network/authorities.ts';
import { isUnknownAuthority } from '../../network/connection-fix.ts';
import { openTunnel } from '../../network/tunnel.ts';
import type { ClusterProxy } from './access.ts';

/** How the connections to an API server are opened. */
export interface Route {
  readonly server: URL;
  /** Absent for an `http:` server. */
  readonly tls?: ConnectionOptions;
  readonly proxy?: ClusterProxy;
  /** The certificate authority of the cluster, which kubectl also expects of an `https:` proxy. */
  readonly authority?: string;
  /** Whether the socket ends at the proxy, which gets whole URLs. Proxies often allow tunnels only for HTTPS. */
  readonly isForwarded?: boolean;
}

/** Covers the proxy and the TLS handshake. */
const CONNECT_TIMEOUT_MS = 10_000;
/** TCP probes detect a watch whose server has vanished, and keep a NAT from forgetting the connection. */
const PROBE_AFTER_MS = 30_000;
const DEFAULT_PORTS: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443 };
const SOCKS_PORT = 1080;

/** @param cancel applies only until the socket is open, because later requests use the socket too */
export async function openSocket(route: Route, cancel: AbortSignal): Promise<Socket> {
  cancel.throwIfAborted();
  const opening = new AbortController();
  const abort = () => opening.abort(cancel.reason);
  cancel.addEventListener('abort', abort);
  const late = () => opening.abort(new Error(`no connection within ${CONNECT_TIMEOUT_MS / 1_000} s`));
  const deadline = setTimeout(late, CONNECT_TIMEOUT_MS);
  const { signal } = opening;
  try {
    const socket = await openPlain(route, signal).catch((error: unknown) => {
      throw explainUnreachable(signal.aborted ? signal.reason : error, route);
    });
    socket.setNoDelay().setKeepAlive(true, PROBE_AFTER_MS);
    if (route.tls === undefined) return socket;
    const secure = tls.connect({ ...route.tls, socket });
    return await waitUntil(secure, 'secureConnect', signal).catch((error) => Promise.reject(explainHandshake(error)));
  } finally {
    clearTimeout(deadline);
    cancel.removeEventListener('abort', abort);
  }
}

export function isSocks({ url }: ClusterProxy): boolean {
  return url.protocol.startsWith('socks');
}

/** Returns the options that check a certificate against a name or an address. An address is never sent as SNI. */
export function nameServer(name: string): ConnectionOptions {
  const host = stripBrackets(name);
  return { host, servername: net.isIP(host) === 0 ? host : undefined };
}

async function openPlain({ server, proxy, authority, tls: own, isForwarded }: Route, signal: AbortSignal) {
  if (proxy === undefined) return await connect(server, signal);
  if (isSocks(proxy)) return await openSocks(server, proxy.url, signal);
  if (proxy.url.protocol === 'http:')
    return await (isForwarded ? connect(proxy.url, signal) : openTunnel(server, proxy.url, signal));
  trustCaCertificates();
  const ca = [...tls.getCACertificates(), ...(authority === undefined ? [] : [authority])];
  const trust = { ca, rejectUnauthorized: own?.rejectUnauthorized ?? true };
  if (!isForwarded) return await openTunnel(server, proxy.url, signal, trust);
  const socket = tls.connect({ ...trust, ...toAddress(proxy.url), ...nameServer(proxy.url.hostname) });
  return await waitUntil(socket, 'secureConnect', signal);
}

function connect(url: URL, signal: AbortSignal): Promise<Socket> {
  return waitUntil(net.connect(toAddress(url)), 'connect', signal);
}

/** The proxy resolves the server's name, which is often known only behind it. */
async function openSocks(server: URL, proxy: URL, signal: AbortSignal): Promise<Socket> {
  const { SocksClient } = await import('socks');
  const socket = await connect(proxy, signal);
  const [userId, password] = [proxy.username, proxy.password].map((part) => decodePercent(part));
  const opened = SocksClient.createConnection({
    command: 'connect',
    proxy: { ...toAddress(proxy), type: 5, userId, password },
    destination: toAddress(server),
    existing_socket: socket,
  });
  try {
    return (await abortable(opened, signal)).socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

async function waitUntil(socket: Socket, event: string, signal: AbortSignal): Promise<Socket> {
  try {
    await abortable(once(socket, event), signal);
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function toAddress({ hostname, port, protocol }: URL): { readonly host: string; readonly port: number } {
  return { host: stripBrackets(hostname), port: Number(port) || (DEFAULT_PORTS[protocol] ?? SOCKS_PORT) };
}

function stripBrackets(hostname: string): string {
  return hostname.replace(/^\[|\]$/g, '');
}

/** The cause is dropped, because an error of SOCKS holds the proxy's password. */
function explainUnreachable(error: unknown, { server, proxy }: Route): Error {
  // If all addresses of a name fail, the error has a code but no message.
  const problem = errorMessage(error) || String(asObject(error).code);
  return new Error(
    proxy === undefined
      ? `cannot reach ${server.host}: ${problem}`
      : `cannot reach ${server.host} through the proxy ${proxy.url.host} of ${proxy.setting}: ${problem}`,
  );
}

function explainHandshake(error: unknown): unknown {
  const code = String(asObject(error).code);
  // Node's own advice, a flag for the system's store, changes nothing here.
  const problem = errorMessage(error).replace(/; if the root CA .*/, '');
  if (isUnknownAuthority(code) || code === 'CERT_SIGNATURE_FAILURE')
    return new Error(`${problem}; check certificate-authority in the kubeconfig`);
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER')
    return new Error('the server does not use TLS; check the scheme and port of server in the kubeconfig');
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return new Error(`${problem}; check server and tls-server-name in the kubeconfig`);
  return error;
}
