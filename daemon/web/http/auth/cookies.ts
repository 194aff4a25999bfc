import type { IncomingMessage } from 'node:http';
import { computeDigest } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';

/** The cookie that is set, and others that are still read. */
export type CookieNames = readonly [current: string, ...earlier: string[]];

/**
 * Unique per org and mesh: cookies are not isolated by port, and one browser may be signed in to several meshes of one
 * machine.
 */
export function listCookieNames({ org, peer }: Pick<NodeCard, 'org' | 'peer'>, network: string): CookieNames {
  return [
    `mindmesh-${computeDigest([org, network], 12)}`,
    // compat: 0.1.0 set one cookie per node.
    `mindmesh-${peer.slice(-8)}`,
  ];
}

/** Returns the named cookies that the request has, in the order of `names`. */
export function readCookies({ headers }: IncomingMessage, names: readonly string[]): { name: string; value: string }[] {
  const pairs = (headers.cookie ?? '').split(';').map((pair) => pair.trim());
  return names.flatMap((name) => {
    const value = pairs.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1);
    return value === undefined ? [] : [{ name, value }];
  });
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
