import { KubeClient } from '../../daemon/adapters/kube/client.ts';
import { findCluster } from '../../daemon/adapters/kube/find-cluster.ts';
import type { JobSettings } from '../../daemon/adapters/kube/job-manifest.ts';
import { KubeJobs } from '../../daemon/adapters/kube/jobs.ts';
import { createLog } from '../../daemon/adapters/runtime/log.ts';
import { createRuntime } from '../../daemon/adapters/runtime/runtime.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { kubectl } from './kubectl.ts';
import { BASH_IMAGE } from './own-images.ts';

export const runtime = createRuntime(createLog({ level: 'warn' }, { redact: maskSecrets }));

export const SETTINGS: JobSettings = {
  image: BASH_IMAGE,
  ttl: 600_000,
  memoryRequest: '16Mi',
  memoryLimit: '64Mi',
  cpuRequest: '10m',
  cpuLimit: '1',
  workspaceSize: '10Mi',
};

export function clientOf(namespace: string): KubeClient {
  return new KubeClient({ namespace }, { config: findCluster() });
}

/** Returns the jobs of one namespace, until the test stops them. */
export function kubeJobs(namespace: string, settings: Partial<JobSettings> = {}): KubeJobs {
  const jobs = new KubeJobs({ ...SETTINGS, ...settings }, { client: clientOf(namespace), runtime });
  jobs.start();
  return jobs;
}

/** Returns a client that has only this token. */
export async function clientWith(namespace: string, token: string): Promise<KubeClient> {
  const config = { ...findCluster(), credentials: { get: async () => ({ authorization: `Bearer ${token}` }) } };
  return new KubeClient({ namespace }, { config });
}

export async function kubeconfigWith(token: string): Promise<string> {
  const kubeconfig = JSON.parse(await kubectl(['config', 'view', '--raw', '--minify', '--output=json']));
  for (const each of kubeconfig.users) each.user = { token };
  return JSON.stringify(kubeconfig);
}
