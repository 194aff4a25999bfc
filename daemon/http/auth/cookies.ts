import type { IncomingMessage } from 'node:http';

/**
 * Unique per node: cookies are not isolated by port, and one browser may be signed in to several nodes of one machine.
 */
export function cookieNameOf(peer: string): string {
  return `mindmesh-${peer.slice(-8)}`;
}

export function readCookie({ headers }: IncomingMessage, name: string): string | undefined {
  const pairs = (headers.cookie ?? '').split(';').map((pair) => pair.trim());
  return pairs.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1);
}

export interface CookieOptions {
  /** 0 removes it. */
  readonly seconds: number;
  /** For pages served over TLS. */
  readonly secure: boolean;
  /** Default: `/`. */
  readonly path?: string | undefined;
}

export function formatSetCookie(name: string, value: string, { seconds, secure, path = '/' }: CookieOptions): string {
  const flags = [`Path=${path}`, 'HttpOnly', 'SameSite=Strict', `Max-Age=${seconds}`, ...(secure ? ['Secure'] : [])];
  return [`${name}=${value}`, ...flags].join('; ');
}
