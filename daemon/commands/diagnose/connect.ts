import { KubeClient } from '../../adapters/kube/client.ts';
import { stopPluginsOn } from '../../adapters/kube/credential-plugins.ts';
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
  const config = findCluster(request.kubeconfig, request.context);
  stopPluginsOn(signal, config);
  const context = config.getCurrentContext();
  const namespace = config.getContextObject(context)?.namespace || 'default';
  return { client: new KubeClient({ namespace: '' }, { config }), context, namespace };
}
