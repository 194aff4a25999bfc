import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import type { Secret } from '../../config/secret.ts';
import type { Caller } from './caller.ts';
import { readCookie } from './cookies.ts';
import { isFromOwnPage } from './own-page.ts';
import { isProxied } from './proxied.ts';
import { browserOf } from './sign-ins.ts';
import type { TokenBook } from './token-store.ts';

/** Returns who sent the request; undefined for strangers. */
export type Authenticate = (request: IncomingMessage) => Caller | undefined | Promise<Caller | undefined>;

/**
 * For the operator's socket. Its mode is 0600, so only the user of the daemon and root can open it. Node.js cannot ask
 * the kernel which of them did (SO_PEERCRED).
 */
export function socketAuth(): Authenticate {
  const name = ownUser();
  const caller: Caller = { role: 'admin', name, proof: `the socket of ${name}` };
  return () => caller;
}

/** Containers may run as a user without a name. */
function ownUser(): string {
  try {
    return userInfo().username;
  } catch {
    return `user ${process.getuid?.() ?? 'unknown'}`;
  }
}

export interface TokenOptions {
  /** The token of `http.auth.tokenFile`, with all rights. */
  readonly token: Secret;
  /** Tokens with names and roles. */
  readonly tokens?: Pick<TokenBook, 'find'>;
}

export interface BearerOptions extends TokenOptions {
  /** Name of the cookie in which browsers send a token. Default: none do. */
  readonly cookie?: string;
  /** Answers GET and HEAD from this machine without a token. `mindmesh dev` sets it. */
  readonly openLoopbackReads: boolean;
}

const FIRST_TOKEN: Caller = { role: 'admin', name: 'operator', proof: 'the first token' };
const LOOPBACK: Caller = { role: 'viewer', name: 'somebody on this machine', proof: 'an address of this machine' };

/** Returns a function that says whose token a text is. */
export function tokenOwners({ token: first, tokens }: TokenOptions): (token: string) => Caller | undefined {
  return (token) => {
    if (timingSafeEqual(digest(token), digest(first.reveal()))) return FIRST_TOKEN;
    const known = tokens?.find(token);
    return known && { ...known, name: browserOf(known.name) ?? known.name, proof: `token ${known.name}` };
  };
}

export function bearerAuth({ cookie, openLoopbackReads, ...options }: BearerOptions): Authenticate {
  const ownerOf = tokenOwners(options);
  const ownerOfAny = (token: string | undefined) => (token === undefined ? undefined : ownerOf(token));
  const cookieOf = (request: IncomingMessage) =>
    cookie !== undefined && isFromOwnPage(request) ? readCookie(request, cookie) : undefined;
  return (request) => {
    // A sign-in proxy adds a bearer token of its own to what the browser sends.
    const caller = ownerOfAny(bearerOf(request.headers.authorization)) ?? ownerOfAny(cookieOf(request));
    return caller ?? (openLoopbackReads && isLoopbackRead(request) ? LOOPBACK : undefined);
  };
}

function bearerOf(header: string | undefined): string | undefined {
  return /^bearer +(\S+) *$/i.exec(header ?? '')?.[1];
}

/** Digests have the same length, so comparing them reveals nothing about the token, not even its length. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

/**
 * Checks the Host header too, because a web page can lead a browser here under its own name (DNS rebinding). A
 * forwarded request comes from a proxy on this machine, so its sender may be anywhere.
 */
function isLoopbackRead(request: IncomingMessage): boolean {
  const { method, headers } = request;
  if (method !== 'GET' && method !== 'HEAD') return false;
  if (isProxied(request)) return false;
  return isLoopback(request.socket.remoteAddress ?? '') && isLoopbackHost(headers.host ?? '');
}

function isLoopbackHost(host: string): boolean {
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return name === 'localhost' || isLoopback(name);
}

function isLoopback(address: string): boolean {
  const plain = address.replace(/^::ffff:/i, '');
  return isIP(plain) === 4 ? plain.startsWith('127.') : plain === '::1';
}
