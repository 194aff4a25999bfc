import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { asMeshError, errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { createNetworks } from './networks.ts';

const LOOPBACK = createNetworks(['127.0.0.0/8', '::1/128']);

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Expands `::` to every address of both families, as elsewhere in Node; libp2p takes it for IPv6 only. */
export function toListenMultiaddrs({ host, port }: HostPort): readonly string[] {
  if (host === '::') return [`/ip6/::/tcp/${port}`, `/ip4/0.0.0.0/tcp/${port}`];
  return [toMultiaddr({ host, port })];
}

/** Whether `host:port` refers to this node, which listens on `own`. */
export function isOwnAddress({ host, port }: HostPort, own: HostPort): boolean {
  if (port !== own.port) return false;
  // Debian maps a machine's own name to 127.0.1.1, which no interface lists.
  if (isWildcardHost(own.host) && isLoopback(host)) return true;
  return Object.values(networkInterfaces())
    .flat()
    .some((entry) => entry?.address === host);
}

export function isWildcardHost(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || LOOPBACK.contain(host);
}

/** Adds the peer id, so that the Noise handshake fails if another peer answers at the address. */
export function withPeer(address: string, peer: PeerId): string {
  return address.includes('/p2p/') ? address : `${address}/p2p/${peer}`;
}

export function withoutPeer(address: string): string {
  return address.replace(/\/p2p\/[^/]+$/, '');
}

export function toMultiaddr({ host, port }: HostPort): string {
  const family = isIP(host);
  return `/${family === 0 ? 'dns4' : `ip${family}`}/${host}/tcp/${port}`;
}

const MAX_MULTIADDR_LENGTH = 300;

/** Returns the host and port of a plain TCP multiaddr, or undefined for any other form. */
export function parseHostPort(address: string): HostPort | undefined {
  if (address.length > MAX_MULTIADDR_LENGTH) return undefined;
  const [, kind = '', host = '', digits] = /^\/(ip4|ip6|dns|dns4|dns6)\/([^/]+)\/tcp\/(\d{1,5})$/.exec(address) ?? [];
  const family = isIP(host);
  const port = Number(digits);
  const isValidHost = kind.startsWith('ip') ? kind === `ip${family}` : kind !== '' && family === 0;
  return isValidHost && port > 0 && port <= 65_535 ? { host, port } : undefined;
}

/** Extracts the system error from a libp2p listen error, which only has it inside a multi-line message. */
export function toListenError({ host, port }: HostPort, error: unknown, surface = 'peers'): MeshError {
  const [problem, code] = /\b(E[A-Z]{4,})\b[^\n]*/.exec(errorMessage(error)) ?? [];
  if (problem === undefined) return asMeshError(error);
  const facts = { host, port, surface };
  if (code === 'EADDRINUSE') return new MeshError('port-in-use', facts, { cause: error });
  return new MeshError('address-unusable', { ...facts, problem }, { cause: error });
}
