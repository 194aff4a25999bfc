import { COMMON_KINDS, type ListQuery } from '#roles/ports/node-tools.ts';
import { loadUsage } from '../../usage.ts';
import type { Resource } from '../inventory.ts';
import { reduceConfigMap, reduceKnown } from './reduce.ts';
import type { Survey } from './survey.ts';

/** Without one of these, a namespace cannot be called healthy. */
const REQUIRED: readonly Resource[] = [
  'pods',
  'events',
  'deployments',
  'statefulsets',
  'daemonsets',
  'jobs',
  'cronjobs',
  'services',
  'ingresses',
  'networkpolicies',
  'horizontalpodautoscalers',
  'persistentvolumeclaims',
  'resourcequotas',
];
const CLUSTER_WIDE: readonly Resource[] = [
  'nodes',
  'persistentvolumes',
  'storageclasses',
  'ingressclasses',
  'validatingwebhookconfigurations',
  'mutatingwebhookconfigurations',
];

interface KindRead extends Pick<ListQuery, 'namespace' | 'labelSelector'> {
  /** Default: the resource. */
  readonly subject?: string;
  readonly isOptional?: boolean;
}

/** Reads these namespaces, or else all, and what they stand on. */
export async function readKnownKinds(namespaces: readonly string[], survey: Survey): Promise<void> {
  const scopes = namespaces.length > 0 ? namespaces : [undefined];
  const readScope = (namespace?: string) => {
    const name = (resource: Resource) => (scopes.length > 1 ? `${resource} of ${namespace}` : resource);
    // The ConfigMaps of a whole cluster are too large, so those are read only where something fails.
    const optional: Resource[] = ['poddisruptionbudgets', namespace ? 'configmaps' : 'namespaces'];
    return [...REQUIRED, ...optional].map((resource) =>
      readKind(resource, { namespace, subject: name(resource), isOptional: optional.includes(resource) }, survey),
    );
  };
  await Promise.all([
    ...scopes.flatMap(readScope),
    ...CLUSTER_WIDE.map((resource) => readKind(resource, { isOptional: true }, survey)),
    ...namespaces.map((name) => readNamespaceObject(name, survey)),
    readUsage(scopes, survey),
  ]);
}

/** Reads a namespace that a failing call leads to, unless it has no Service or the role may not read it. */
export async function readCalledNamespace(namespace: string, survey: Survey): Promise<void> {
  const read = (resource: Resource) =>
    readKind(resource, { namespace, subject: `${resource} of ${namespace}`, isOptional: true }, survey);
  await Promise.all([read('services'), read('configmaps')]);
  if (survey.inventory.list('services', namespace).length === 0) return;
  const rest = ['pods', 'events', 'deployments', 'statefulsets', 'daemonsets', 'networkpolicies'] as const;
  await Promise.all([...rest.map(read), readNamespaceObject(namespace, survey)]);
}

export async function readKind(resource: Resource, read: KindRead, survey: Survey): Promise<void> {
  const { cluster, inventory, gaps, signal } = survey;
  const { subject = resource, isOptional, labelSelector } = read;
  const namespace = COMMON_KINDS[resource].isNamespaced ? read.namespace : undefined;
  const fieldSelector = resource === 'events' ? 'type=Warning' : undefined;
  const keep =
    resource === 'configmaps' ? reduceConfigMap : ['pods', 'events'].includes(resource) ? undefined : reduceKnown;
  const query = { resource, namespace, labelSelector, fieldSelector, keep };
  const list = await gaps.read({ subject, deadline: signal, isOptional }, cluster.list(query, signal));
  if (list?.cut) gaps.add(subject, `only some were read: ${list.problem}`);
  if (list) inventory.add(resource, list.items, list.cut || labelSelector ? undefined : (namespace ?? ''));
}

/** A role for one namespace may get it, but not list it. */
async function readNamespaceObject(name: string, { cluster, inventory, gaps, signal }: Survey): Promise<void> {
  const attempt = { subject: `the namespace ${name}`, deadline: signal, isOptional: true };
  const found = await gaps.read(attempt, cluster.get({ resource: 'namespaces', name }, signal));
  if (found) inventory.add('namespaces', [reduceKnown(found)]);
}

/** Many clusters have no metrics API, so its absence is only named. */
async function readUsage(scopes: readonly (string | undefined)[], survey: Survey): Promise<void> {
  const { cluster, inventory, gaps, signal } = survey;
  const [nodes, ...pods] = await Promise.all([
    loadUsage(undefined, cluster, signal, 'nodemetrics'),
    ...scopes.map((namespace) => loadUsage(namespace, cluster, signal)),
  ]);
  [inventory.nodeUsage, inventory.podUsage] = [nodes, { items: pods.flatMap(({ items }) => items) }];
  if (pods.some(({ unread }) => unread)) gaps.add('the use of CPU and memory', 'no metrics', false);
}
