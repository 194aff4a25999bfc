import type { V1ClusterRoleBinding } from '@kubernetes/client-node';
import type { Namespaces } from '../../daemon/commands/cli/commands/org/layout.ts';
import { DEVELOPER } from '../../protocols/generals.ts';
import { ON_WORDS } from '../../protocols/settings/off.ts';
import { buildSandboxObjects, DEVELOPER_ACCOUNT, deriveSandboxNamespace } from '../generate/deploy/sandboxes.ts';
import type { Keys } from './keys.ts';
import { containerOf, coreObject, isWorkload, type Manifest, PART_OF } from './manifest.ts';
import { renderSecrets } from './secrets.ts';
import type { NodeSettings } from './settings.ts';

export const ENFORCE_LABEL = 'pod-security.kubernetes.io/enforce';

/**
 * Lets the Pods of the developer start sandboxes, if the settings of the generals ask for that.
 * @returns the objects to add
 */
export function addSandboxes(
  objects: readonly Manifest[],
  settings: NodeSettings,
  namespaces: Namespaces,
  keys: Keys,
): Manifest[] {
  const enabled = String(settings.get('sandbox.jobs.enabled')).toLowerCase();
  const generals = objects.filter(isWorkload).filter(({ metadata }) => metadata.namespace === namespaces.agents);
  const developer = generals.find(({ metadata }) => [DEVELOPER, 'generals'].includes(metadata.name));
  if (developer === undefined || !['true', ...ON_WORDS].includes(enabled)) return [];
  settings.setDefault('sandbox.jobs.namespace', deriveSandboxNamespace(namespaces.agents));
  settings.setDefault('sandbox.jobs.helperImage', containerOf(developer).image);
  if (keys.has('registry-auth')) settings.setDefault('sandbox.jobs.imagePullSecrets', ['mindmesh-registry']);
  const namespace = String(settings.get('sandbox.jobs.namespace'));
  if (Object.values(namespaces).includes(namespace))
    throw new Error(`sandbox.jobs.namespace must not be ${namespace}, because generals can read the Secrets there`);

  const pod = developer.spec.template.spec;
  const accounts = generals.length > 1 ? [separateAccount(objects, namespaces.agents)] : [];
  if (accounts.length > 0) pod.serviceAccountName = DEVELOPER_ACCOUNT;
  pod.automountServiceAccountToken = true;
  const account = { name: pod.serviceAccountName ?? 'default', namespace: namespaces.agents };
  const labels = { [ENFORCE_LABEL]: 'restricted', [PART_OF]: 'mindmesh' };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } },
    ...accounts,
    ...buildSandboxObjects({ namespace, account }),
    ...renderSecrets('sandboxes', namespace, keys),
  ];
}

/** Returns an account with the rights of the other generals, so that they do not get those of the developer. */
function separateAccount(objects: readonly Manifest[], namespace: string): Manifest {
  const reader: V1ClusterRoleBinding | undefined = objects.find(
    (object): object is Manifest & V1ClusterRoleBinding =>
      object.kind === 'ClusterRoleBinding' && object.metadata.name === 'mindmesh-cluster-reader',
  );
  reader?.subjects?.push({ kind: 'ServiceAccount', name: DEVELOPER_ACCOUNT, namespace });
  for (const variable of objects.filter(isWorkload).flatMap((workload) => containerOf(workload).env ?? [])) {
    if (variable.name === 'MINDMESH_ORG_PODS')
      variable.value &&= `${variable.value},${namespace}/${DEVELOPER_ACCOUNT}=general`;
  }
  return coreObject('ServiceAccount', namespace, DEVELOPER_ACCOUNT);
}
