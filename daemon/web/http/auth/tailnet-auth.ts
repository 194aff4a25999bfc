import type { IncomingMessage } from 'node:http';
import type { TokenRole } from '#protocols/api/access.ts';
import type { Authenticate } from './auth.ts';
import { isProxied } from './proxied.ts';
import { isSameOrigin } from './same-origin.ts';

/** The user of a tailnet machine. */
interface TailnetUser {
  readonly login: string;
  /** Fully qualified name under which that machine reaches this one. */
  readonly calls: string;
}

export interface TailnetAuthParts {
  /** Tried first, so that a token grants its own rights. */
  readonly byToken: Authenticate;
  readonly isOnTailnet: (address: string) => boolean;
  /** Returns who uses the machine with this address; undefined for machines that belong to no person. */
  readonly whoIs: (address: string) => Promise<TailnetUser | undefined>;
}

/**
 * Authenticates tailnet users without a token. The tailnet proves their identity, and this node's own table gives their
 * role.
 */
export function createTailnetAuth(people: Readonly<Record<string, TokenRole>>, parts: TailnetAuthParts): Authenticate {
  const { byToken, isOnTailnet, whoIs } = parts;
  return async (request) => {
    const tokenCaller = await byToken(request);
    const address = (request.socket.remoteAddress ?? '').replace(/^::ffff:/i, '');
    if (tokenCaller !== undefined || isProxied(request) || !isOnTailnet(address)) return tokenCaller;
    const person = await whoIs(address);
    if (person === undefined || !isSameOrigin(request)) return undefined;
    const { login, calls } = person;
    // Guards against DNS rebinding: a web page can point its own name at this node's address.
    const host = getHostName(request);
    if (!isOnTailnet(host) && ![calls, calls.split('.')[0]].includes(host)) return undefined;
    const role = Object.hasOwn(people, login) ? people[login] : undefined;
    return role && { role, name: login, proof: `the tailnet login ${login}`, isByAddress: true };
  };
}

function getHostName({ headers }: IncomingMessage): string {
  const name = (headers.host ?? '').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return name.toLowerCase();
}
