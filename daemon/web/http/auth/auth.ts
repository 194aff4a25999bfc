import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import type { Secret } from '../../../node/config/secret.ts';
import type { AcceptedTokens } from './accepted-tokens.ts';
import { parseBrowserUser } from './browser-tokens.ts';
import type { Caller } from './caller.ts';
import { readCookie } from './cookies.ts';
import { isProxied } from './proxied.ts';
import { isSameOrigin } from './same-origin.ts';
import { hashToken } from './token-store.ts';

/** Returns the caller of a request; undefined if it is unauthenticated. */
export type Authenticate = (request: IncomingMessage) => Caller | undefined | Promise<Caller | undefined>;

/**
 * For the operator's socket. Its mode is 0600, so only the user of the daemon and root can open it. Node.js cannot ask
 * the kernel which of them did (SO_PEERCRED).
 */
export function createSocketAuth(): Authenticate {
  const name = getProcessUserName();
  const caller: Caller = { role: 'admin', name, proof: `the socket of ${name}` };
  return () => caller;
}

/** Containers may run as a user without a name. */
function getProcessUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return `user ${process.getuid?.() ?? 'unknown'}`;
  }
}

export interface TokenOptions {
  /** The token of `http.auth.tokenFile`, which has the admin role. */
  readonly token: Secret;
  /** Tokens with names and roles. */
  readonly tokens?: Pick<AcceptedTokens, 'find'>;
}

export interface BearerOptions extends TokenOptions {
  /** Name of the cookie in which browsers send a token. Default: none. */
  readonly cookie?: string;
  /** Allows GET and HEAD from this machine without a token. `mindmesh dev` sets it. */
  readonly openLoopbackReads: boolean;
}

export const FIRST_TOKEN_CALLER: Caller = { role: 'admin', name: 'operator', proof: 'the first token' };
const LOOPBACK_CALLER: Caller = {
  role: 'viewer',
  name: 'somebody on this machine',
  proof: 'an address of this machine',
  isByAddress: true,
};

/** Returns a function that resolves a token to its caller. */
export function createTokenResolver({ token: first, tokens }: TokenOptions): (token: string) => Caller | undefined {
  return (token) => {
    if (timingSafeEqual(digest(token), digest(first.reveal()))) return FIRST_TOKEN_CALLER;
    const known = tokens?.find(token);
    if (known === undefined) return undefined;
    const { name, role, user } = known;
    const proof = `token ${name}`;
    if (user !== undefined) return { name: user, role, proof, isBrowser: true };
    // compat: 0.1.0 stored browser tokens in the file of the named ones.
    return { name: parseBrowserUser(name) ?? name, role, proof, tokenHash: hashToken(token) };
  };
}

export function createBearerAuth({ cookie, openLoopbackReads, ...options }: BearerOptions): Authenticate {
  const resolveToken = createTokenResolver(options);
  const resolveOptionalToken = (token: string | undefined) => (token === undefined ? undefined : resolveToken(token));
  const readTokenCookie = (request: IncomingMessage) =>
    cookie !== undefined && isSameOrigin(request) ? readCookie(request, cookie) : undefined;
  return (request) => {
    // A sign-in proxy adds a bearer token of its own to what the browser sends.
    const caller =
      resolveOptionalToken(parseBearer(request.headers.authorization)) ??
      resolveOptionalToken(readTokenCookie(request));
    return caller ?? (openLoopbackReads && isLoopbackRead(request) ? LOOPBACK_CALLER : undefined);
  };
}

export function parseBearer(header: string | undefined): string | undefined {
  return /^bearer +(\S+) *$/i.exec(header ?? '')?.[1];
}

/** Digests have the same length, so comparing them reveals nothing about the token, not even its length. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

/**
 * Checks the Host header too, against DNS rebinding. A forwarded request comes from a proxy on this machine, so its
 * sender may be anywhere.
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
