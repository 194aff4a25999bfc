import { after, before } from 'node:test';
import { KubeClient } from '../../../daemon/adapters/kube/client.ts';
import { findCluster } from '../../../daemon/adapters/kube/find-cluster.ts';
import { KubeSandboxPods } from '../../../daemon/adapters/kube/sandbox/sandbox-pods.ts';
import {
  JobSandboxes,
  type JobSandboxesOptions,
} from '../../../daemon/adapters/sandbox/workspace/jobs/job-sandboxes.ts';
import { DAEMON_IMAGE } from '../../../scripts/build/images/daemon-image.ts';
import { buildSandboxObjects } from '../../../scripts/generate/deploy/sandboxes.ts';
import { waitFor } from '../../support/wait-for.ts';
import { configOf } from '../../unit/daemon/node/config/loading.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { openNamespace } from '../namespace.ts';

/** Opens a namespace with the shipped objects, for sandboxes that have only the shipped Role. */
export async function openSandboxNamespace() {
  await giveDaemonImage();
  const namespace = await openNamespace();
  await namespace.kubectl('create', 'serviceaccount', 'general');
  const account = { name: 'general', namespace: namespace.name };
  for (const object of buildSandboxObjects({ namespace: namespace.name, account })) await namespace.apply(object);
  const who = `--as=system:serviceaccount:${namespace.name}:general`;
  await waitFor('the role to count', () => namespace.kubectl('auth', 'can-i', 'create', 'jobs', who), 60_000);
  const authorization = `Bearer ${(await namespace.kubectl('create', 'token', 'general')).trim()}`;
  const config = { ...findCluster(), credentials: { get: async () => ({ authorization }) } };
  const client = new KubeClient({ namespace: namespace.name }, { config });
  const jobs = { ...(await configOf({ yaml: '' })).config.sandbox.jobs, helperImage: DAEMON_IMAGE };
  return {
    namespace,
    client,
    create(options: Partial<JobSandboxesOptions> = {}, settings: object = {}): JobSandboxes {
      const pods = new KubeSandboxPods({ ...jobs, ...settings }, { client });
      return new JobSandboxes({ ...jobs, cores: 2, checksIsolation: true, ...options }, { pods });
    },
  };
}

/** Keeps such a namespace for the tests of a file. */
export function useSandboxNamespace() {
  const state = {} as Awaited<ReturnType<typeof openSandboxNamespace>>;
  before(async () => void Object.assign(state, await openSandboxNamespace()));
  after(() => state.namespace.close());
  const create: typeof state.create = (...args) => state.create(...args);
  return { state, create };
}
