import { existsSync, readFileSync } from 'node:fs';

const SERVICE_ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount';

/**
 * Whether this process runs in a Pod with access to its cluster's API. Decided without loading the Kubernetes client.
 */
export function isPod(): boolean {
  return process.env.KUBERNETES_SERVICE_HOST !== undefined && existsSync(`${SERVICE_ACCOUNT_DIR}/token`);
}

export function readPodNamespace(): string {
  return readFileSync(`${SERVICE_ACCOUNT_DIR}/namespace`, 'utf8').trim();
}
