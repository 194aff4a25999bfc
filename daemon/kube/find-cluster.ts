import { errorMessage, MeshError } from '../../protocols/errors.ts';
import { KubeConfig } from './package.js';

/** Context that the library falls back to when it finds no configuration: an unencrypted server on this machine. */
const FALLBACK_CONTEXT = 'loaded-context';

/**
 * Finds the cluster as kubectl does: from KUBECONFIG, from ~/.kube/config, or from the service account of this Pod.
 * @throws MeshError `cluster-unknown`
 */
export function findCluster(): KubeConfig {
  const config = new KubeConfig();
  try {
    config.loadFromDefault();
  } catch (cause) {
    throw new MeshError('cluster-unknown', { problem: errorMessage(cause) }, { cause });
  }
  if (config.getCurrentContext() === FALLBACK_CONTEXT || config.getCurrentCluster() === null) {
    throw new MeshError('cluster-unknown', {
      problem:
        'neither KUBECONFIG nor ~/.kube/config defines a cluster, and this process is not in a Pod with a service account',
    });
  }
  return config;
}
