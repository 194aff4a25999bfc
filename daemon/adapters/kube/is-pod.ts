import { existsSync, readFileSync } from 'node:fs';
import type { Environment } from '../network/settings.ts';

export const SERVICE_ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount';

/**
 * Whether this process runs in a Pod with access to its cluster's API. Decided without loading the Kubernetes client.
 */
export function isPod(env: Environment = process.env, accountDir = SERVICE_ACCOUNT_DIR): boolean {
  return Boolean(env.KUBERNETES_SERVICE_HOST) && existsSync(`${accountDir}/token`);
}

export function readPodNamespace(accountDir = SERVICE_ACCOUNT_DIR): string {
  return readFileSync(`${accountDir}/namespace`, 'utf8').trim();
}
