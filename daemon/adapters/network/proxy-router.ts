import { lookup } from 'node:dns/promises';
import { BlockList, isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { BoundedMap } from '#lib/bounded-map.ts';
import type { NetworkSettings } from './settings.ts';

/** Loopback, private networks, tailnets (RFC 6598) and link-local addresses. */
const LOCAL_BLOCKS = [
  '127.0.0.0/8',
  '0.0.0.0/32',
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '169.254.0.0/16',
];
/** Never passed to other programs: Python's httpx fails on them. */
const LOCAL_IPV6_BLOCKS = ['fc00::/7', 'fe80::/10'];
/** For `NO_PROXY` of other programs. Many of them do not know address blocks. */
export const LOOPBACK = ['localhost', '127.0.0.1', '::1'];
export const LOCAL_NETWORK = [...LOOPBACK, '.svc', '.cluster.local', ...LOCAL_BLOCKS];

/** Behind a proxy, DNS often does not respond for external names. A server that knows a name responds at once. */
const LOOKUP_TIMEOUT_MS = 2_000;
const CACHE_TTL_MS = 60_000;
const MAX_CACHED_HOSTS = 1_000;

type ProxySettings = Pick<NetworkSettings, 'proxies' | 'noProxy' | 'isLocalDirect'>;

export interface ProxyRouterParts {
  /** Returns the addresses of a name; none if that is unknown. */
  readonly resolve: (host: string) => Promise<readonly string[]>;
  readonly monotonic: () => number;
}

/** Decides which destinations are reached through a proxy. */
export class ProxyRouter {
  readonly #settings: ProxySettings;
  readonly #parts: ProxyRouterParts;
  readonly #isExcluded: HostMatcher;
  readonly #isLocal = createHostMatcher([...LOCAL_NETWORK, ...LOCAL_IPV6_BLOCKS]);
  readonly #resolved = new BoundedMap<string, { readonly until: number; readonly isLocal: Promise<boolean> }>(
    MAX_CACHED_HOSTS,
  );

  constructor(settings: ProxySettings, parts: ProxyRouterParts = { resolve, monotonic: () => performance.now() }) {
    this.#settings = settings;
    this.#parts = parts;
    this.#isExcluded = createHostMatcher(settings.noProxy);
  }

  /** Returns undefined for a direct connection. */
  async resolveProxy({ protocol, hostname, port }: URL): Promise<URL | undefined> {
    const { proxies, isLocalDirect } = this.#settings;
    const proxy = proxies[protocol === 'https:' ? 'https:' : 'http:'];
    const host = hostname.replace(/^\[|\]$|\.$/g, '');
    if (proxy === undefined || this.#isExcluded(host, port || (protocol === 'https:' ? '443' : '80'))) return undefined;
    if (!isLocalDirect) return proxy;
    if (this.#isLocal(host)) return undefined;
    if (isIP(host) !== 0) return proxy;
    // A name without a dot is a container, a Service or a host on the LAN.
    return !host.includes('.') || (await this.#resolvesLocally(host)) ? undefined : proxy;
  }

  #resolvesLocally(host: string): Promise<boolean> {
    const now = this.#parts.monotonic();
    const last = this.#resolved.get(host);
    if (last !== undefined && now < last.until) return last.isLocal;
    // While the name server is down, a local server stays local.
    const isLocal = this.#parts
      .resolve(host)
      .then((addresses) =>
        addresses.length === 0 ? (last?.isLocal ?? false) : addresses.every((each) => this.#isLocal(each)),
      );
    this.#resolved.set(host, { until: now + CACHE_TTL_MS, isLocal });
    return isLocal;
  }
}

export function isLoopback({ hostname }: URL): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}

async function resolve(host: string): Promise<readonly string[]> {
  const addresses = lookup(host, { all: true }).catch(() => []);
  return (await Promise.race([addresses, delay(LOOKUP_TIMEOUT_MS, [], { ref: false })])).map(({ address }) => address);
}

type HostMatcher = (host: string, port?: string) => boolean;

/** Reads entries of `NO_PROXY`: `*`, a domain with its subdomains, an address or a block, each with an optional port. */
function createHostMatcher(entries: readonly string[]): HostMatcher {
  const matchers = entries.map((entry): HostMatcher => {
    const [, name = entry, onlyPort] = /^\[(.+)\](?::(\d+))?$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
    const isHost = createAddressMatcher(name) ?? createDomainMatcher(name);
    return (host, port) => (onlyPort === undefined || onlyPort === port) && isHost(host);
  });
  return (host, port) => matchers.some((matches) => matches(host, port));
}

function createAddressMatcher(entry: string): HostMatcher | undefined {
  const [, address = '', prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(entry) ?? [];
  const bits = isIP(address) === 4 ? 32 : 128;
  if (isIP(address) === 0 || Number(prefix) > bits) return undefined;
  const block = new BlockList();
  block.addSubnet(address, Number(prefix ?? bits), ipFamily(address));
  return (host) => isIP(host) !== 0 && block.check(host, ipFamily(host));
}

function createDomainMatcher(entry: string): HostMatcher {
  const domain = entry.replace(/^\*?\.|\.$/g, '');
  return (host) => entry === '*' || host === domain || host.endsWith(`.${domain}`);
}

function ipFamily(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 4 ? 'ipv4' : 'ipv6';
}
