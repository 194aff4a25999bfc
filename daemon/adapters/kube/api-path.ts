import type { ClusterKind } from '#roles/ports/node-tools.ts';

export function formatApiPath({ group, version }: Pick<ClusterKind, 'group' | 'version'>): `/api${string}` {
  return group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
}
