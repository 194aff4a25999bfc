import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { errorMessage, MeshError } from '../../protocols/errors.ts';
import { parseHostPort, toMultiaddr, withoutPeer } from './addresses.ts';
import type { Contact } from './discovery/contacts.ts';

/** Dial timeout per address: over a slow link a handshake takes four round trips. */
export const ADDRESS_DEADLINE_MS = 2_500;

export interface DialParts {
  /** Resolves once connected with exactly that peer. */
  readonly dial: (address: string, signal: AbortSignal) => Promise<unknown>;
  /** Whether this node may dial an IP address that another node announced. */
  readonly mayDial: (address: string) => boolean;
}

/**
 * Dials the addresses of a peer in turn until it answers.
 * @throws MeshError `peer-unreachable` with the reason for each address.
 */
export async function dialPeer({ peer, listed, learnt }: Contact, signal: AbortSignal, parts: DialParts) {
  const addresses = new Set([...listed, ...(await resolveNames(learnt, parts.mayDial))]);
  const problems: string[] = [];
  for (const address of addresses) {
    try {
      return await parts.dial(address, signal);
    } catch (error) {
      problems.push(`${withoutPeer(address)}: ${explainDialError(error)}`);
      if (signal.aborted) break;
    }
  }
  const problem = problems.length > 0 ? problems.join('; ') : 'none of its addresses can be reached from here';
  throw new MeshError('peer-unreachable', { peer, problem });
}

/**
 * Resolves names that peers announced and keeps the allowed addresses, so that the dialled address is the checked one.
 * The connection gater cannot do this: it lets names through, because operators write names too.
 */
async function resolveNames(addresses: readonly string[], mayDial: (address: string) => boolean): Promise<string[]> {
  const lookups = addresses.map(async (address) => {
    const target = parseHostPort(address);
    if (target === undefined || isIP(target.host) !== 0) return [address];
    const records = await lookup(target.host, { all: true }).catch(() => []);
    return records
      .filter((record) => mayDial(record.address))
      .map((record) => toMultiaddr({ host: record.address, port: target.port }));
  });
  return (await Promise.all(lookups)).flat();
}

/** Explains dial errors to people. The first pattern that matches the name, code or message wins. */
const DIAL_PROBLEMS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'connection refused, nothing listens there'],
  [/EHOSTUNREACH|ENETUNREACH/, 'no route to the host'],
  [/ENOTFOUND|EAI_AGAIN/, 'the name does not resolve'],
  [/DialDenied/, 'not dialled: the address is outside mesh.networks'],
  [/UnexpectedPeer|does not match/, 'another node answers at this address'],
  [/ETIMEDOUT|TimeoutError|AbortError|aborted/, 'no answer: a firewall may block the port'],
  [
    /ECONNRESET|EPIPE|Unexpected EOF.* 0\//,
    'the peer closed the connection: unless it was stopping, its mesh.networks must include the address of this node',
  ],
  [/Unexpected EOF/, 'the answer is not that of a node, or was cut off: the port must be the mesh.port of the peer'],
  [/EncryptionFailed/, 'the handshake failed: mesh.secret and mesh.network must be the same on both sides'],
];

export function explainDialError(error: unknown): string {
  const text = `${error instanceof Error ? error.name : ''}: ${errorMessage(error)}`;
  return DIAL_PROBLEMS.find(([pattern]) => pattern.test(text))?.[1] ?? errorMessage(error);
}
