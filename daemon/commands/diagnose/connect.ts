import { KubeClient } from '../../adapters/kube/client.ts';
import { findCluster } from '../../adapters/kube/find-cluster.ts';

/** The options of kubectl that choose the cluster and the user. */
export interface ConnectRequest {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly as?: string;
  readonly asGroups?: readonly string[];
}

interface Connection {
  readonly client: KubeClient;
  readonly context: string;
  /** That of the context. */
  readonly namespace: string;
}

/** @throws MeshError `cluster-unknown` */
export function connect(request: ConnectRequest, signal: AbortSignal): Connection {
  const config = findCluster({ ...request, proxyRules: 'kubectl' });
  const { context, namespace } = config;
  return { client: new KubeClient({ namespace: '' }, { config, signal }), context, namespace };
}
