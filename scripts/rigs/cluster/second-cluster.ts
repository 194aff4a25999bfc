import { existsSync } from 'node:fs';
import { runProgram } from '../../shared/run-program.ts';
import { type Cluster, secondOf } from './cluster.ts';
import { takeDown } from './down.ts';
import { commandInside } from './inside.ts';
import { nftablesOf } from './start-component.ts';
import type { Toolbox } from './toolbox.ts';
import { bringUp } from './up.ts';

/** The address that the first cluster sees of the second. It is not private, as after a NAT gateway. */
const GATEWAY_ADDRESS = '198.51.100.1';

/** Returns the network namespace between a cluster and its second one. */
export function routerOf(first: Cluster): Pick<Cluster, 'name' | 'network'> {
  return { name: `${first.name}-router`, network: `${first.network}-router` };
}

/**
 * Runs `body` while a second cluster is up. That one reaches the node address of the first, and nothing reaches it.
 * Both reach a tailnet that is attached to the router.
 */
export async function withSecondCluster<T>(
  first: Cluster,
  toolbox: Toolbox,
  signal: AbortSignal,
  body: () => Promise<T>,
): Promise<T> {
  const second = secondOf(first);
  // A killed run may have left them.
  const remove = async () => {
    const router = routerOf(first);
    if (existsSync(router.network)) runProgram('ip', ['netns', 'delete', router.name]);
    await takeDown(second);
  };
  await remove();
  try {
    await bringUp(second, toolbox, signal);
    addRouter(first, second, toolbox);
    return await body();
  } finally {
    await remove();
  }
}

function addRouter(first: Cluster, second: Cluster, { packages }: Toolbox): void {
  const router = routerOf(first);
  const ip = (namespace: string, ...args: string[]) => runProgram('ip', ['-netns', namespace, ...args]);
  runProgram('ip', ['netns', 'add', router.name]);
  for (const [link, { name, nodeAddress, podNetwork }] of Object.entries({ first, second })) {
    const address = nodeAddress.replace(/\d+$/, '254');
    ip(router.name, 'link', 'add', link, 'type', 'veth', 'peer', 'name', 'router', 'netns', name);
    ip(router.name, 'address', 'add', `${address}/24`, 'dev', link);
    ip(router.name, 'link', 'set', link, 'up');
    // For responses: nodes do not translate the addresses of their Pods.
    ip(router.name, 'route', 'add', podNetwork, 'via', nodeAddress);
    ip(name, 'link', 'set', 'router', 'master', 'node', 'up');
    ip(name, 'route', 'replace', 'default', 'via', address);
  }
  const input = `table ip router {
    chain forward {
      type filter hook forward priority filter; policy drop;
      ct state established,related accept
      iifname "second" ip daddr ${first.nodeAddress} accept
      oifname "tailnet" accept
    }
    chain translate {
      type nat hook postrouting priority srcnat;
      oifname "first" snat to ${GATEWAY_ADDRESS}
      oifname "tailnet" masquerade
    }
  }`;
  const start = 'nft --file - && echo 1 > /proc/sys/net/ipv4/ip_forward';
  const [nsenter = '', ...args] = commandInside(router, ['sh', '-c', start]);
  runProgram(nsenter, args, { input, env: { ...process.env, ...nftablesOf(packages) } });
}
