import type { IncomingMessage } from 'node:http';
import { computeDigest } from '#protocols/ids.ts';

/**
 * Unique per org and mesh: cookies are not isolated by port, and one browser may be signed in to several meshes of one
 * machine.
 */
export function deriveCookieName(org: string, network: string): string {
  return `mindmesh-${computeDigest([org, network], 12)}`;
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
  readonly path?: string;
}

export function formatSetCookie(name: string, value: string, { seconds, secure, path = '/' }: CookieOptions): string {
  const flags = [`Path=${path}`, 'HttpOnly', 'SameSite=Strict', `Max-Age=${seconds}`, ...(secure ? ['Secure'] : [])];
  return [`${name}=${value}`, ...flags].join('; ');
}
