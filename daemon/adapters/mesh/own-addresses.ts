import { isIP, isIPv6 } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import type { IdentifyResult } from '@libp2p/interface';
import { type HostPort, isLoopback, isWildcardHost, parseHostPort, toMultiaddr, withoutPeer } from './addresses.ts';
import { LINK_LOCAL } from './networks.ts';

export interface AddressSources {
  /** Where this node listens, with its actual port. */
  readonly listen: HostPort;
  /** Multiaddrs from the configuration. If there are any, nothing else is announced. */
  readonly announce: readonly string[];
  /** Network interfaces by name, as `os.networkInterfaces()` returns them. */
  readonly interfaces: Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;
  /** This node's addresses as peers see them. Behind NAT and in containers, no interface has them. */
  readonly observed: readonly HostPort[];
}

/** Peers try the addresses in turn, so further ones would cost more time than they are worth. */
export const MAX_ADDRESSES = 8;
const MAX_OBSERVED = 3;

/** Bridges of containers and virtual machines: other machines use the same addresses for their own bridges. */
const BRIDGE_INTERFACE = /^(docker|br-|virbr|cni|podman|lxc|veth|flannel|cilium)/;

/** Returns the multiaddrs that a node announces to its peers, the most likely to work first. */
export function computeOwnAddresses({ listen, announce, interfaces, observed }: AddressSources): readonly string[] {
  if (announce.length > 0) return announce.map(withoutPeer).slice(0, MAX_ADDRESSES);
  const { host, port } = listen;
  if (!isWildcardHost(host)) return [toMultiaddr(listen)];
  if (hasOnlyLoopback(interfaces)) return [toMultiaddr({ host: '127.0.0.1', port })];
  const hosts = (areBridges: boolean) =>
    Object.entries(interfaces)
      .filter(([name]) => BRIDGE_INTERFACE.test(name) === areBridges)
      .flatMap(([, addresses = []]) => addresses)
      .filter(isRoutable)
      .map(({ address }) => ({ host: address, port }));
  const candidates = [...hosts(false), ...observed, ...hosts(true)]
    .filter((address) => !isLoopback(address.host))
    .filter((address) => host === '::' || !isIPv6(address.host));
  return [...new Set(candidates.map(toMultiaddr))].slice(0, MAX_ADDRESSES);
}

/** On a machine without a network, all peers are on the same machine. */
export function hasOnlyLoopback(interfaces: AddressSources['interfaces'] = networkInterfaces()): boolean {
  return !Object.values(interfaces).some((addresses = []) => addresses.some(isRoutable));
}

function isRoutable({ internal, address }: NetworkInterfaceInfo): boolean {
  return !internal && !LINK_LOCAL.contain(address);
}

interface OwnAddressesOptions extends Pick<AddressSources, 'announce'> {
  readonly listen: () => HostPort;
  /** For peers that reach none of the other addresses. */
  readonly expose?: HostPort;
}

/** Collects this node's addresses as peers see them. */
export class OwnAddresses {
  readonly #options: OwnAddressesOptions;
  #observed: readonly HostPort[] = [];

  constructor(options: OwnAddressesOptions) {
    this.#options = options;
  }

  list(): readonly string[] {
    const { announce, expose, listen } = this.#options;
    const interfaces = announce.length === 0 && isWildcardHost(listen().host) ? networkInterfaces() : {};
    const own = computeOwnAddresses({ announce, listen: listen(), interfaces, observed: this.#observed });
    return expose === undefined ? own : [...new Set([...own.slice(0, MAX_ADDRESSES - 1), toMultiaddr(expose)])];
  }

  /**
   * Records the address that a peer observed. For inbound connections this is the address that the peer dialled. For
   * outbound ones its port is useless, because it belongs to the outgoing connection, so the listening port replaces
   * it.
   */
  identified({ observedAddr, connection }: Pick<IdentifyResult, 'observedAddr' | 'connection'>): void {
    const seen = observedAddr && parseHostPort(withoutPeer(observedAddr.toString()));
    if (seen === undefined || isIP(seen.host) === 0) return;
    const address = connection.direction === 'inbound' ? seen : { ...seen, port: this.#options.listen().port };
    const others = this.#observed.filter(({ host, port }) => host !== address.host || port !== address.port);
    this.#observed = [address, ...others].slice(0, MAX_OBSERVED);
  }
}
