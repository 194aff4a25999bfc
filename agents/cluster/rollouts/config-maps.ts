import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { COMMON_KINDS } from '#roles/ports/node-tools.ts';
import { NameSchema } from '../arguments.ts';
import { formatManagers } from '../managers.ts';
import { createValuePolicy } from '../withhold.ts';
import { compareObjects } from './changes.ts';
import { type ClusterReadContext, explainFailure } from './gitops.ts';

const MAX_CONFIG_MAPS = 6;
const MAX_CHANGED_KEYS = 10;
/** kustomize ends a name with the hash of the content, and people with a version. */
const SUFFIX = /-(?:[a-z0-9]{10}|v?\d+)$/;

/**
 * Says when each ConfigMap of a Pod template was written, which changes a workload without a rollout. If it replaces
 * one of the template before, lists the keys that differ.
 */
export async function describeConfigMaps(
  namespace: string,
  [template, before]: readonly (JsonObject | undefined)[],
  { cluster, signal }: ClusterReadContext,
): Promise<string[]> {
  const names = listConfigMaps(template);
  const replaced = listConfigMaps(before).filter((name) => !names.includes(name));
  const policy = createValuePolicy(cluster.showValues, COMMON_KINDS.configmaps, namespace);
  const get = (name: string) => cluster.get({ resource: 'configmaps', namespace, name }, signal);
  const compare = async (oldName: string, map: JsonObject) => {
    const pickData = ({ data = {}, binaryData = {} }: JsonObject) => ({ data, binaryData });
    const changes = compareObjects(pickData(await get(oldName)), pickData(map), policy);
    const more = changes.length - MAX_CHANGED_KEYS;
    return [
      ` it replaces ${oldName}`,
      ...changes.slice(0, MAX_CHANGED_KEYS),
      ...(more > 0 ? [` and ${more} more keys`] : []),
    ];
  };
  const describe = async (name: string) => {
    const map = await get(name);
    const oldName = replaced.find((each) => each.replace(SUFFIX, '') === name.replace(SUFFIX, ''));
    return [
      `ConfigMap ${name} (created ${readText(map, 'metadata.creationTimestamp')}) ${formatManagers(map)}`.trimEnd(),
      ...(oldName ? await compare(oldName, map).catch(explainFailure(` it replaces ${oldName}, which`)) : []),
    ];
  };
  const described = await Promise.all(
    names.slice(0, MAX_CONFIG_MAPS).map((name) => describe(name).catch(explainFailure(`ConfigMap ${name}`))),
  );
  const unread = names.slice(MAX_CONFIG_MAPS);
  return [...described.flat(), ...(unread.length > 0 ? [`ConfigMaps that were not read: ${unread.join(', ')}`] : [])];
}

export function listConfigMaps(template: JsonObject | undefined): string[] {
  const containers = ['containers', 'initContainers'].flatMap((field) => readObjects(template, `spec.${field}`));
  const volumes = readObjects(template, 'spec.volumes');
  const readNames = (owners: readonly JsonObject[], list: string, path: string) =>
    owners.flatMap((owner) => readObjects(owner, list)).map((each) => readText(each, path));
  const names = [
    ...readNames(containers, 'envFrom', 'configMapRef.name'),
    ...readNames(containers, 'env', 'valueFrom.configMapKeyRef.name'),
    ...volumes.map((volume) => readText(volume, 'configMap.name')),
    ...readNames(volumes, 'projected.sources', 'configMap.name'),
  ];
  return [...new Set(names)].filter((name) => NameSchema.safeParse(name).success);
}
