import { NameSchema, NamespaceSchema } from '#agents/cluster/arguments.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import { asList, asObject } from '#lib/json.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { type ClusterResource, COMMON_KINDS } from '#roles/ports/node-tools.ts';
import type { KubeClient } from '../../adapters/kube/client.ts';
import { ignoreKubeStatus } from '../../adapters/kube/cluster-errors.ts';

/** The kinds that an operand can name, with their short name in kubectl and their label in an alert. */
const KINDS = [
  { resource: 'deployments', short: 'deploy', label: 'deployment' },
  { resource: 'statefulsets', short: 'sts', label: 'statefulset' },
  { resource: 'daemonsets', short: 'ds', label: 'daemonset' },
  { resource: 'cronjobs', short: 'cj', label: 'cronjob' },
  { resource: 'jobs', short: 'job', label: 'job_name' },
  { resource: 'pods', short: 'po', label: 'pod' },
  { resource: 'services', short: 'svc', label: 'service' },
  { resource: 'persistentvolumeclaims', short: 'pvc', label: 'persistentvolumeclaim' },
  { resource: 'nodes', short: 'no', label: 'node' },
] as const satisfies readonly { resource: ClusterResource; short: string; label: string }[];

export interface TargetRequest {
  /** `web` or `deployment/web` */
  readonly workload?: string;
  /** Absent: all namespaces. */
  readonly namespace?: string;
  /** `tools.kubernetes.namespaces` */
  readonly allowed: readonly string[];
}

export interface Target {
  readonly namespace?: string;
  readonly workload?: { readonly label: string; readonly name: string };
  /** What could not be confirmed. */
  readonly unread: readonly string[];
}

/** Kubernetes lists nothing in a namespace that does not exist, so a misspelt name would look healthy. */
export async function findTarget(request: TargetRequest, client: KubeClient, signal: AbortSignal): Promise<Target> {
  const { workload, namespace, allowed } = request;
  if (namespace !== undefined) checkNamespace(namespace, allowed);
  const operand = workload === undefined ? undefined : parseWorkload(workload);
  const read = (resource: ClusterResource, name?: string) => {
    const query = name === undefined ? { limit: '1' } : undefined;
    return client.read({ resource: COMMON_KINDS[resource], namespace: namespace ?? allowed[0], name, query, signal });
  };
  const exists = (resource: ClusterResource, name: string) =>
    ignoreError(ignoreKubeStatus(404, read(resource, name)).then(Boolean), isForbidden);
  // The first request is sent alone, so that a credential plugin runs once.
  const hasPods = asList(asObject(await read('pods')).items).length > 0;
  if (namespace === undefined) return { unread: [] };
  const isKnown = hasPods || (await exists('namespaces', namespace));
  if (isKnown === false) {
    const fix = 'List the namespaces with `kubectl get namespaces`, and pass one with -n.';
    throw new MeshError('not-found', { what: 'namespace', id: namespace }, { fix });
  }
  if (operand === undefined)
    return { namespace, unread: isKnown ? [] : [`the namespace ${namespace}, which has no Pods and may not exist`] };
  const { kinds, name } = operand;
  const found = await Promise.all(kinds.map(({ resource }) => exists(resource, name)));
  const label = kinds[found.indexOf(true)]?.label;
  // The Pods of a node are in every namespace.
  if (label !== undefined)
    return { namespace: label === 'node' ? undefined : namespace, workload: { label, name }, unread: [] };
  if (kinds.every(({ resource }) => resource === 'nodes') && found[0] === false)
    throw new MeshError('not-found', { what: 'node', id: name }, { fix: 'List the nodes with `kubectl get nodes`.' });
  const forbidden = kinds.filter((_, at) => found[at] === undefined).map(({ resource }) => resource);
  const hint = forbidden.length > 0 ? ` You may not read ${forbidden.join(', ')}.` : '';
  const fix = `Check the name with \`kubectl get all -n ${namespace}\`, or pass another namespace with -n.${hint}`;
  const what = forbidden.length > 0 ? 'readable workload' : 'workload';
  throw new MeshError('not-found', { what, id: `${workload} in the namespace ${namespace}` }, { fix });
}

function isForbidden(error: unknown): boolean {
  return hasCode(error, 'cluster-refused') && error.facts.status === 403;
}

function checkNamespace(namespace: string, allowed: readonly string[]): void {
  if (!NamespaceSchema.safeParse(namespace).success)
    throw new MeshError('usage', { problem: `"${namespace}" is not a valid name of a namespace` });
  if (allowed.length === 0 || allowed.includes(namespace)) return;
  const problem = `tools.kubernetes.namespaces does not list the namespace ${namespace}`;
  throw new MeshError('usage', { problem }, { fix: `Add it there, or set -n to one of: ${allowed.join(', ')}.` });
}

function parseWorkload(text: string): { readonly kinds: readonly (typeof KINDS)[number][]; readonly name: string } {
  const [, kind, name = ''] = /^(?:(\w+)[\w.]*\/)?(.*)$/.exec(text) ?? [];
  const kinds = KINDS.filter(
    ({ resource, short }) =>
      kind === undefined || [resource, short, ...COMMON_KINDS[resource].aliases].includes(kind.toLowerCase()),
  );
  if (kinds.length > 0 && NameSchema.safeParse(name).success) return { kinds, name };
  const fix = `Pass NAME or KIND/NAME, where KIND is one of: ${KINDS.map(({ resource }) => resource).join(', ')}.`;
  throw new MeshError('usage', { problem: `"${text}" does not name a workload` }, { fix });
}
