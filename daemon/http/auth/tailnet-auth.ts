import type { IncomingMessage } from 'node:http';
import type { AccessRole } from '../../../protocols/api/access.ts';
import type { Authenticate } from './auth.ts';
import { isFromOwnPage } from './own-page.ts';
import { isProxied } from './proxied.ts';

/** Somebody who uses a machine of the tailnet. */
interface Person {
  readonly login: string;
  /** Full name by which that machine calls this one. */
  readonly calls: string;
}

export interface TailnetAuthParts {
  /** Asked first, so that a token gives its own rights. */
  readonly byToken: Authenticate;
  readonly isOnTailnet: (address: string) => boolean;
  /** Returns who uses the machine with this address; undefined for machines that belong to no person. */
  readonly whoIs: (address: string) => Promise<Person | undefined>;
}

/**
 * Lets people of the tailnet in without a token. The tailnet proves who they are, and this node's own table says what
 * they may do.
 */
export function tailnetAuth(people: Readonly<Record<string, AccessRole>>, parts: TailnetAuthParts): Authenticate {
  const { byToken, isOnTailnet, whoIs } = parts;
  return async (request) => {
    const known = await byToken(request);
    const address = (request.socket.remoteAddress ?? '').replace(/^::ffff:/i, '');
    if (known !== undefined || isProxied(request) || !isOnTailnet(address)) return known;
    const person = await whoIs(address);
    if (person === undefined || !isFromOwnPage(request)) return undefined;
    const { login, calls } = person;
    // A web page can give the address of this node a name of its own (DNS rebinding).
    const host = hostOf(request);
    if (!isOnTailnet(host) && ![calls, calls.split('.')[0]].includes(host)) return undefined;
    const role = Object.hasOwn(people, login) ? people[login] : undefined;
    return role && { role, name: login, proof: `the tailnet login ${login}` };
  };
}

function hostOf({ headers }: IncomingMessage): string {
  const name = (headers.host ?? '').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return name.toLowerCase();
}
