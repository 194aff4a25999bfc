import { once } from 'node:events';
import http from 'node:http';
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { trustCaCertificates } from './authorities.ts';
import { decodeCredentials } from './settings.ts';

/** How long a proxy may take to open a tunnel. */
const CONNECT_TIMEOUT_MS = 30_000;

/**
 * Opens a tunnel through an HTTP proxy (RFC 9110, 9.3.6).
 * @param trust how to check the certificate of an `https:` proxy
 */
export async function openTunnel(
  { hostname, port, protocol }: URL,
  proxy: URL,
  signal: AbortSignal,
  trust: Pick<ConnectionOptions, 'ca' | 'rejectUnauthorized'> = {},
): Promise<Socket> {
  const isSecure = proxy.protocol === 'https:';
  if (isSecure) trustCaCertificates();
  const { request } = isSecure ? process.getBuiltinModule('node:https') : http;
  const path = `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
  const headers = { host: path, ...buildProxyHeaders(proxy) };
  // Node would take the TLS server name from the `host` header, which names the destination.
  const servername = /^[\d.]+$|:/.test(proxy.hostname) ? '' : proxy.hostname;
  const options = { ...trust, method: 'CONNECT', path, headers, agent: false, servername, signal };
  const connectRequest = request(proxy.origin, options).end();
  const deadline = setTimeout(
    () => connectRequest.destroy(new Error(`no response within ${CONNECT_TIMEOUT_MS / 1_000} s`)),
    CONNECT_TIMEOUT_MS,
  );
  const [response, socket, head] = await once(connectRequest, 'connect').finally(() => clearTimeout(deadline));
  if (response.statusCode !== 200) {
    socket.destroy();
    throw new Error(`the proxy responded with ${response.statusCode} for ${hostname}`);
  }
  if (head.length > 0) socket.unshift(head);
  return socket;
}

export function buildProxyHeaders(proxy: URL): Record<string, string> {
  const credentials = decodeCredentials(proxy);
  return credentials ? { 'proxy-authorization': `Basic ${Buffer.from(credentials).toString('base64')}` } : {};
}
