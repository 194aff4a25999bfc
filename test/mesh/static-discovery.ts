import type { Discovery, KnownPeer } from '../../daemon/adapters/mesh/discovery/discovery.ts';

/** A list of peers that a test can replace, for example once their ports are known. */
export interface StaticDiscovery extends Discovery {
  replace(peers: readonly KnownPeer[]): void;
}

export function createStaticDiscovery(peers: readonly KnownPeer[]): StaticDiscovery {
  const listeners: (() => void)[] = [];
  let current = peers;
  return {
    peers: () => current,
    onChange: (listener) => {
      listeners.push(listener);
    },
    replace: (next) => {
      current = next;
      for (const listener of listeners) listener();
    },
  };
}
