import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';

/** Returns the address of a request's sender. */
export type SenderResolver = (request: Pick<IncomingMessage, 'socket' | 'headers'>) => string | undefined;

/**
 * Behind proxies, resolves the last address in X-Forwarded-For that is not a trusted proxy. All addresses before it can
 * be spoofed.
 * Not @fastify/proxy-addr: it returns a hop that is not an IP address as the sender, and rejects `/0` ranges.
 * @param proxies CIDR blocks; without any, the header is ignored
 */
export function createSenderResolver(proxies: readonly string[]): SenderResolver {
  if (proxies.length === 0) return ({ socket }) => socket.remoteAddress;
  const trusted = new BlockList();
  for (const block of proxies) {
    const [address = '', bits] = block.split('/');
    trusted.addSubnet(address, Number(bits), familyOf(address));
  }
  return ({ socket, headers }) => {
    const hops = `${headers['x-forwarded-for'] ?? ''}`.split(',').map((each) => each.trim());
    let sender = socket.remoteAddress;
    while (sender !== undefined && trusted.check(sender, familyOf(sender))) {
      const previous = hops.pop() ?? '';
      if (isIP(previous) === 0) break;
      sender = previous;
    }
    return sender;
  };
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 6 ? 'ipv6' : 'ipv4';
}
