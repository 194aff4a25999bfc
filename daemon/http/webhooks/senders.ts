import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';

/** Returns the address of a request's sender. */
export type SenderOf = (request: Pick<IncomingMessage, 'socket' | 'headers'>) => string | undefined;

/**
 * Behind proxies, returns the last address in X-Forwarded-For that belongs to no proxy. The sender may have made up all
 * addresses before it.
 * @param proxies CIDR blocks; without any, the header is ignored
 */
export function sendersBehind(proxies: readonly string[]): SenderOf {
  if (proxies.length === 0) return ({ socket }) => socket.remoteAddress;
  const own = new BlockList();
  for (const block of proxies) {
    const [address = '', bits] = block.split('/');
    own.addSubnet(address, Number(bits), familyOf(address));
  }
  return ({ socket, headers }) => {
    const way = `${headers['x-forwarded-for'] ?? ''}`.split(',').map((each) => each.trim());
    let sender = socket.remoteAddress;
    while (sender !== undefined && own.check(sender, familyOf(sender))) {
      const before = way.pop() ?? '';
      if (isIP(before) === 0) break;
      sender = before;
    }
    return sender;
  };
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 6 ? 'ipv6' : 'ipv4';
}
