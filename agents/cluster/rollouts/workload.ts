import { readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { hasCode } from '#protocols/errors.ts';
import { type ClusterKind, COMMON_KINDS } from '#roles/ports/node-tools.ts';
import { formatSelector } from '../selectors.ts';
import { type ClusterReadContext, explainFailure } from './gitops.ts';
import { getRevisionKind, type Revision, toRevisions, type WorkloadKind } from './revisions.ts';

export const ARGO_ROLLOUTS: ClusterKind = {
  group: 'argoproj.io',
  version: 'v1alpha1',
  plural: 'rollouts',
  aliases: ['rollout', 'ro'],
  isNamespaced: true,
};

interface NamespacedName {
  readonly namespace: string;
  readonly name: string;
}

export interface LoadedWorkload {
  readonly kind: ClusterKind;
  readonly workload: JsonObject;
  /** Newest first. */
  readonly history: readonly Revision[];
  readonly cut: boolean;
  /** Why `workload` is empty. */
  readonly unread?: readonly string[];
}

/** Without a kind, tries a Deployment and then an Argo Rollout: the names of their Pods look the same. */
export async function loadWorkload(
  given: WorkloadKind | undefined,
  place: NamespacedName,
  reading: ClusterReadContext,
): Promise<LoadedWorkload> {
  if (given === 'rollouts') return loadArgoRollout(place, reading);
  const { cluster, signal } = reading;
  const kind = given ?? 'deployments';
  let workload: JsonObject;
  try {
    workload = await cluster.get({ resource: kind, ...place }, signal);
  } catch (error) {
    if (given !== undefined || !hasCode(error, 'tool-failed')) throw error;
    const rollout = await loadArgoRollout(place, reading).catch(() => undefined);
    if (rollout === undefined) throw error;
    return rollout;
  }
  const labelSelector = formatSelector(readObject(workload, 'spec.selector'));
  const { items, cut } = await cluster.list(
    { resource: getRevisionKind(kind), namespace: place.namespace, labelSelector },
    signal,
  );
  const owned = selectOwned(items, ({ uid }) => uid === readText(workload, 'metadata.uid'));
  return { kind: COMMON_KINDS[kind], workload, history: toRevisions(kind, owned), cut };
}

/** The default role cannot read a Rollout, but its ReplicaSets are enough. */
async function loadArgoRollout(
  { namespace, name }: NamespacedName,
  { cluster, signal }: ClusterReadContext,
): Promise<LoadedWorkload> {
  const { items, cut } = await cluster.list({ resource: 'replicasets', namespace }, signal);
  const owned = selectOwned(items, (owner) => owner.kind === 'Rollout' && owner.name === name);
  const found = { kind: ARGO_ROLLOUTS, history: toRevisions('rollouts', owned), cut };
  try {
    return { ...found, workload: await cluster.get({ resource: ARGO_ROLLOUTS, namespace, name }, signal) };
  } catch (error) {
    if (owned.length === 0) throw error;
    return { ...found, workload: {}, unread: explainFailure(`Argo Rollout ${namespace}/${name}`)(error) };
  }
}

function selectOwned(items: readonly JsonObject[], isOwner: (owner: JsonObject) => boolean): JsonObject[] {
  return items.filter((item) => readObjects(item, 'metadata.ownerReferences').some(isOwner));
}
