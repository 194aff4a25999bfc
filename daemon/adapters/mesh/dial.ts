import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { parseHostPort, toMultiaddr, withoutPeer } from './addresses.ts';
import type { Contact } from './discovery/contacts.ts';

/** Dial timeout per address. A handshake takes four round trips, which adds up on a slow link. */
export const ADDRESS_DEADLINE_MS = 2_500;

/** Attempts at an address where other nodes respond: a load balancer picks one of several for each connection. */
const MAX_SHARED_ATTEMPTS = 6;
const OTHER_PEER = /UnexpectedPeer|does not match/;

export interface DialParts {
  /** Resolves when connected to exactly that peer. */
  readonly dial: (address: string, signal: AbortSignal) => Promise<unknown>;
  /** Whether this node may dial an IP address that another node announced. */
  readonly mayDial: (address: string) => boolean;
}

/**
 * Dials the addresses of a peer in turn until one connects.
 * @throws MeshError `peer-unreachable` with the reason for each address.
 */
export async function dialPeer({ peer, listed, learnt }: Contact, signal: AbortSignal, parts: DialParts) {
  const addresses = new Set([...listed, ...(await resolveNames(learnt, parts.mayDial))]);
  const problems: string[] = [];
  for (const address of addresses) {
    try {
      return await dialShared(address, signal, parts);
    } catch (error) {
      problems.push(`${withoutPeer(address)}: ${explainDialError(error)}`);
      if (signal.aborted) break;
    }
  }
  const problem = problems.length > 0 ? problems.join('; ') : 'none of its addresses is reachable from this node';
  throw new MeshError('peer-unreachable', { peer, problem });
}

async function dialShared(address: string, signal: AbortSignal, { dial }: DialParts): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await dial(address, signal);
    } catch (error) {
      if (attempt === MAX_SHARED_ATTEMPTS || !OTHER_PEER.test(describeError(error))) throw error;
    }
  }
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

const HANDSHAKE_FAILED = 'the handshake failed: set the same mesh.secret and mesh.network on both nodes';
export const NOT_ADMITTED =
  'the peer disconnected after the handshake: check that its mesh.peers lists the peer id of this node';

/** Returns how a running node has rejected this one, if that is why a dial failed. */
export function findRejection(problem: string | undefined): 'handshake' | 'admission' | undefined {
  if (problem?.includes(HANDSHAKE_FAILED)) return 'handshake';
  return problem === NOT_ADMITTED ? 'admission' : undefined;
}

/** Human-readable dial errors. The first pattern that matches the name, code or message wins. */
const DIAL_PROBLEMS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'connection refused, nothing is listening on the port'],
  [/EHOSTUNREACH|ENETUNREACH/, 'no route to the host'],
  [/ENOTFOUND|EAI_AGAIN/, 'the name does not resolve'],
  [/DialDenied/, 'not dialled: the address is outside mesh.networks'],
  [OTHER_PEER, 'a different node is listening on this address'],
  [/ETIMEDOUT|TimeoutError|AbortError|aborted/, 'connection timed out: check that no firewall blocks the port'],
  [
    /ECONNRESET|EPIPE|Unexpected EOF.* 0\//,
    'the peer closed the connection: unless it was shutting down, add the address of this node to its mesh.networks',
  ],
  [
    /Unexpected EOF/,
    'the response is truncated or not from a mindmesh node: check that the port is the mesh.port of the peer',
  ],
  [/EncryptionFailed/, HANDSHAKE_FAILED],
];

export function explainDialError(error: unknown): string {
  return DIAL_PROBLEMS.find(([pattern]) => pattern.test(describeError(error)))?.[1] ?? errorMessage(error);
}

function describeError(error: unknown): string {
  return `${error instanceof Error ? error.name : ''}: ${errorMessage(error)}`;
}
