import type { V1ClusterRole } from '@kubernetes/client-node';
import { ApiGroupsSchema } from '../../daemon/node/config/sections/tools.ts';
import type { Manifest } from './manifest.ts';
import type { NodeSettings } from './settings.ts';

/** Adds the groups of `tools.kubernetes.apiGroups` to the role of the generals' tools, if that is installed. */
export function extendReaderRole(objects: readonly Manifest[], settings: NodeSettings): void {
  const role: V1ClusterRole | undefined = objects.find(
    ({ kind, metadata }) => kind === 'ClusterRole' && metadata.name === 'mindmesh-cluster-reader',
  );
  // Validating the node's settings reports an invalid group, such as the core group, which has Secrets.
  const apiGroups = ApiGroupsSchema.safeParse(settings.get('tools.kubernetes.apiGroups')).data ?? [];
  if (apiGroups.length > 0) role?.rules?.push({ apiGroups, resources: ['*'], verbs: ['get', 'list'] });
}
