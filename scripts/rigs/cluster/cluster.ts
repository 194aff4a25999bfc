import { createHash } from 'node:crypto';
import { join, resolve } from 'node:path';
import { CACHE } from '../../shared/cached.ts';

/** A cluster on this machine. Its name is also that of its network namespace and its control group. */
export interface Cluster {
  readonly name: string;
  /** Directory with everything that the cluster writes. */
  readonly dir: string;
  /** File in /run/netns of the network namespace. */
  readonly network: string;
  /** Credentials of an administrator. */
  readonly kubeconfig: string;
  /** Socket of containerd. */
  readonly runtime: string;
  readonly nodeAddress: string;
  readonly podNetwork: string;
}

/** Address of the node in the cluster's network, where pods reach servers that tests start. */
export const NODE_ADDRESS = '10.99.0.1';
export const NODE = 'node-1';
export const POD_NETWORK = '10.244.0.0/16';
export const SERVICE_NETWORK = '10.96.0.0/16';
/** The API server's Service has the first address of that network; system.yaml gives this one to the DNS. */
export const DNS_ADDRESS = '10.96.0.10';
export const API_PORT = 6443;

/**
 * Returns the cluster of this checkout. Each checkout has its own, so that branches do not interfere with one another.
 * @param purpose name of an additional cluster, for a test that breaks it
 */
export function ownCluster(purpose = ''): Cluster {
  const checkout = resolve(import.meta.dirname, '../../..');
  const name = `mindmesh-${createHash('sha256').update(checkout).digest('hex').slice(0, 6)}${purpose}`;
  return describeCluster(name, NODE_ADDRESS, POD_NETWORK);
}

/** Returns the cluster that a test of two clusters gets beside the first. */
export function secondOf({ name }: Cluster): Cluster {
  return describeCluster(`${name}-2`, '10.99.1.1', '10.245.0.0/16');
}

function describeCluster(name: string, nodeAddress: string, podNetwork: string): Cluster {
  const dir = join(CACHE, name);
  return {
    name,
    dir,
    network: `/run/netns/${name}`,
    kubeconfig: join(dir, 'pki/admin.kubeconfig'),
    runtime: join(dir, 'containerd.sock'),
    nodeAddress,
    podNetwork,
  };
}
