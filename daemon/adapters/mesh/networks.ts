import { BlockList, isIP } from 'node:net';
import { MeshError } from '#protocols/errors.ts';

/**
 * Loopback, private networks (RFC 1918, RFC 4193) and the block that Tailscale and Headscale overlays use (RFC 6598).
 */
export const DEFAULT_NETWORKS: readonly string[] = [
  '127.0.0.0/8',
  '::1/128',
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  'fc00::/7',
  '100.64.0.0/10',
];

export interface Networks {
  /** Accepts IPv4 and IPv6 addresses in text form. An IPv4 address mapped into IPv6 counts as IPv4. */
  contain(address: string): boolean;
}

/** @throws MeshError `usage` if a block is not in CIDR notation. */
export function createNetworks(blocks: readonly string[]): Networks {
  const list = new BlockList();
  for (const block of blocks) addBlock(list, block);
  return {
    contain: (address) => {
      const family = isIP(address);
      return family !== 0 && list.check(address, family === 4 ? 'ipv4' : 'ipv6');
    },
  };
}

/** Valid on a single link only. */
export const LINK_LOCAL = createNetworks(['169.254.0.0/16', 'fe80::/10']);

/** Every address but the link-local ones, at which clouds serve credentials. */
export const ROUTABLE: Networks = { contain: (address) => isIP(address) !== 0 && !LINK_LOCAL.contain(address) };

function addBlock(list: BlockList, block: string): void {
  const [address = '', prefix = '', ...rest] = block.split('/');
  const family = isIP(address);
  const bits = Number(prefix);
  const isBlock = family !== 0 && /^\d{1,3}$/.test(prefix) && bits <= (family === 4 ? 32 : 128) && rest.length === 0;
  if (!isBlock)
    throw new MeshError(
      'usage',
      { problem: `mesh.networks: ${block} is not a CIDR block like 10.0.0.0/8` },
      { fix: 'Correct mesh.networks in the configuration.' },
    );
  list.addSubnet(address, bits, family === 4 ? 'ipv4' : 'ipv6');
}
