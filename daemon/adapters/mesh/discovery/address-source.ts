import { lookup } from 'node:dns/promises';
import type { HostPort } from '../addresses.ts';

/** Lists addresses at which peers may be. These are hints: a peer's identity is known only from the handshake. */
export interface AddressSource {
  /** Display name of the source. */
  readonly name: string;
  /** @throws if the lookup fails; the message is shown to users */
  addresses(): Promise<readonly HostPort[]>;
  stop?(): void;
}

/** The addresses of a DNS name, such as that of a headless Service. */
export function createDnsSource({ host, port }: HostPort): AddressSource {
  return {
    name: host,
    addresses: async () => (await lookup(host, { all: true })).map(({ address }) => ({ host: address, port })),
  };
}
