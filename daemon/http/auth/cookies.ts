import type { IncomingMessage } from 'node:http';

/** One browser may be signed in at several nodes of one machine: cookies do not tell ports apart. */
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
  /** For pages that came over TLS. */
  readonly secure: boolean;
  /** Default: `/`. */
  readonly path?: string | undefined;
}

export function cookieLine(name: string, value: string, { seconds, secure, path = '/' }: CookieOptions): string {
  const flags = [`Path=${path}`, 'HttpOnly', 'SameSite=Strict', `Max-Age=${seconds}`, ...(secure ? ['Secure'] : [])];
  return [`${name}=${value}`, ...flags].join('; ');
}
