import { NamespaceSchema } from '#agents/cluster/arguments.ts';
import { resolveKind } from '#agents/cluster/kinds.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import { asList, asObject } from '#lib/json.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import {
  type ClusterKind,
  type ClusterReader,
  COMMON_KINDS,
  formatKind,
  isForbidden,
  namesSecrets,
} from '#roles/ports/node-tools.ts';
import type { KubeClient } from '../../adapters/kube/client.ts';
import { findClusterError } from './fixes.ts';
import { type Operands, refuseSecrets } from './operands.ts';
import { selectNames } from './select.ts';
import type { Terms } from './terms.ts';

/** What a name without a kind may stand for. The first kind that has it counts. */
const DEFAULT_KINDS = (
  [
    'deployments',
    'statefulsets',
    'daemonsets',
    'cronjobs',
    'jobs',
    'pods',
    'services',
    'persistentvolumeclaims',
    'nodes',
  ] as const
).map((resource) => COMMON_KINDS[resource]);

/** A group of the API that hangs must not delay the error for a misspelt name. */
const KIND_HINT_MS = 2_000;

export interface TargetRequest extends Operands {
  /** Absent: all namespaces. */
  readonly namespace?: string;
  /** `tools.kubernetes.namespaces` */
  readonly allowed: readonly string[];
}

export interface TargetParts {
  readonly client: KubeClient;
  readonly cluster: ClusterReader;
  readonly signal: AbortSignal;
  readonly terms: Terms;
  readonly onNote: (line: string) => void;
}

export interface Target {
  /** Absent: all namespaces. */
  readonly namespace?: string;
  /** Set if the person gave it. */
  readonly kind?: ClusterKind;
  readonly names: readonly string[];
  /** What could not be confirmed. */
  readonly unread: readonly string[];
}

/**
 * Confirms that the objects exist, because a misspelt name would look healthy. An object proves its namespace, so that
 * is checked only if there is none.
 * @throws MeshError `usage`, `not-found`, `not-allowed`, or the error of a request
 */
export async function findTarget(request: TargetRequest, parts: TargetParts): Promise<Target> {
  const { names, selector, allowed } = request;
  if (request.namespace === undefined && names.length > 0) {
    await checkNoKind(request, parts);
    const { allNamespaces, namespace } = parts.terms;
    const fix = `Pass ${namespace} instead of ${allNamespaces}.`;
    throw new MeshError('usage', { problem: `${allNamespaces} cannot be combined with a name` }, { fix });
  }
  const kind = request.kind === undefined ? undefined : await findKind(request.kind, parts);
  const scoped = { ...request, namespace: chooseNamespace(request, kind) };
  const { namespace } = scoped;
  if (namespace !== undefined) checkName(namespace, allowed, parts.terms);
  if (selector !== undefined) return await findSelected(scoped, selector, kind, parts);
  if (names.length === 0) return { namespace, names, unread: await checkNamespace(scoped, parts) };
  const [found] = await Promise.all(names.map((name) => findObject(scoped, name, kind, parts)));
  // The Pods of a node are in every namespace.
  return { namespace: kind === undefined && !found?.isNamespaced ? undefined : namespace, kind, names, unread: [] };
}

/** Kubernetes lists nothing in a namespace that does not exist. Returns what could not be confirmed. */
export async function checkNamespace(
  { namespace, allowed }: Pick<TargetRequest, 'namespace' | 'allowed'>,
  parts: TargetParts,
): Promise<string[]> {
  const { client, signal } = parts;
  const query = { limit: '1' };
  const pods = await client.read({ resource: COMMON_KINDS.pods, namespace: namespace ?? allowed[0], query, signal });
  if (namespace === undefined || asList(asObject(pods).items).length > 0) return [];
  const state = await lookUp(COMMON_KINDS.namespaces, undefined, namespace, parts);
  if (state === 'forbidden') return [`the namespace ${namespace}, which has no Pods and may not exist`];
  if (state === 'found') return [];
  const fix = `List the namespaces with \`kubectl get namespaces\`, and pass one with ${parts.terms.namespace}.`;
  throw new MeshError('not-found', { what: 'namespace', id: namespace }, { fix });
}

async function findKind(given: string, { cluster, signal, onNote }: TargetParts): Promise<ClusterKind> {
  const resolved = await resolveKind(given, cluster, signal);
  if ('refusal' in resolved) {
    const fix = `${resolved.refusal} List the kinds with \`kubectl api-resources\`.`;
    throw new MeshError('usage', { problem: `cannot use the kind ${given}` }, { fix });
  }
  if (resolved.note !== undefined) onNote(resolved.note);
  return resolved.kind;
}

/** `kubectl get pods` takes a kind alone, but here a single word is a name. Call this if no object has that name. */
async function checkNoKind({ kind, names: [word], namespace }: TargetRequest, parts: TargetParts): Promise<void> {
  if (kind !== undefined || word === undefined) return;
  if (namesSecrets(word)) throw refuseSecrets();
  const { cluster, signal, terms } = parts;
  const resolving = resolveKind(word, cluster, cluster.withDeadline(signal, KIND_HINT_MS));
  const resolved = await ignoreError(resolving, () => !signal.aborted);
  if (resolved === undefined || 'refusal' in resolved) return;
  const absence = namespace === undefined ? '' : `, and no workload in the namespace ${namespace} has that name`;
  const fix = `Omit "${word}" to examine everything. To rank some objects first, pass ${word}/NAME, or add ${terms.selector}.`;
  throw new MeshError('usage', { problem: `"${word}" is a kind without a name${absence}` }, { fix });
}

/** The role `view` includes few custom kinds, so the fix for a forbidden namespace does not apply. */
function refuseKind(kind: ClusterKind, namespace: string | undefined): MeshError {
  const scope = namespace === undefined ? '' : ` in the namespace ${namespace}`;
  const action = `read ${formatKind(kind)}${scope} (forbidden)`;
  const fix = `Ask an administrator to let you get and list ${formatKind(kind)}, or omit the object to examine what you may read.`;
  return new MeshError('not-allowed', { who: 'your Kubernetes user', action }, { fix });
}

/** As in kubectl, the namespace does not apply to a kind that has none. */
function chooseNamespace({ namespace, names }: TargetRequest, kind: ClusterKind | undefined): string | undefined {
  if (kind === COMMON_KINDS.namespaces && names.length === 1) return names[0];
  return kind?.isNamespaced === false ? undefined : namespace;
}

function checkName(namespace: string, allowed: readonly string[], terms: Terms): void {
  if (!NamespaceSchema.safeParse(namespace).success) {
    const fix = `Set ${terms.namespace} to a name that \`kubectl get namespaces\` lists.`;
    throw new MeshError('usage', { problem: `"${namespace}" is not a valid name of a namespace` }, { fix });
  }
  if (allowed.length === 0 || allowed.includes(namespace)) return;
  const problem = `tools.kubernetes.namespaces does not list the namespace ${namespace}`;
  throw new MeshError(
    'usage',
    { problem },
    { fix: `Add it there, or set ${terms.namespace} to one of: ${allowed.join(', ')}.` },
  );
}

async function findSelected(
  request: TargetRequest,
  selector: string,
  kind: ClusterKind | undefined,
  parts: TargetParts,
): Promise<Target> {
  const { namespace } = request;
  const { names, unread } = await selectNames({ selector, kind, namespace }, parts.cluster, parts.signal).catch(
    async (error: unknown) => {
      if (kind !== undefined && isForbidden(error)) {
        if (kind.isNamespaced) await checkNamespace(request, parts);
        throw refuseKind(kind, namespace);
      }
      const { status, problem } = findClusterError(error)?.facts ?? {};
      if (status !== 400) throw error;
      const fix = 'Write it as for kubectl, such as app=web or "tier in (web,api)".';
      throw new MeshError('usage', { problem: `the selector is invalid: ${problem}` }, { cause: error, fix });
    },
  );
  // A list that ended early does not prove that nothing matches.
  if (names.length > 0 || unread.length > 0) return { namespace, kind, names, unread };
  await checkNamespace(request, parts);
  const list = `kubectl get ${kind ? formatKind(kind) : 'pods'}${formatScope(kind, namespace)} --show-labels`;
  const id = `that matches ${selector}${namespace === undefined ? '' : ` in the namespace ${namespace}`}`;
  const what = kind?.aliases[0] ?? 'Pod or workload';
  throw new MeshError('not-found', { what, id }, { fix: `Check the labels with \`${list}\`.` });
}

/** Returns the kind of the object. */
async function findObject(
  request: TargetRequest,
  name: string,
  given: ClusterKind | undefined,
  parts: TargetParts,
): Promise<ClusterKind> {
  const { namespace } = request;
  const look = async (kind: ClusterKind) => ({ kind, state: await lookUp(kind, namespace, name, parts) });
  const results = await Promise.all((given ? [given] : DEFAULT_KINDS).map(look));
  const found = results.find(({ state }) => state === 'found');
  if (found !== undefined) return found.kind;
  await checkNoKind(request, parts);
  const isNamespaced = given?.isNamespaced ?? true;
  if (isNamespaced) await checkNamespace(request, parts);
  const forbidden = results.flatMap(({ kind, state }) => (state === 'forbidden' ? formatKind(kind) : []));
  if (given !== undefined && forbidden.length > 0) throw refuseKind(given, namespace);
  const what = `${forbidden.length > 0 ? 'readable ' : ''}${given?.aliases[0] ?? 'workload'}`;
  const fix = [
    `Check the name with \`kubectl get ${given ? formatKind(given) : 'all'}${formatScope(given, namespace)}\``,
    isNamespaced ? `, or pass another namespace with ${parts.terms.namespace}.` : '.',
    given ? '' : ' For another kind, pass KIND/NAME.',
    forbidden.length > 0 ? ` You may not read ${forbidden.join(', ')}.` : '',
  ].join('');
  const id = isNamespaced ? `${name} in the namespace ${namespace}` : name;
  throw new MeshError('not-found', { what, id }, { fix });
}

async function lookUp(
  resource: ClusterKind,
  namespace: string | undefined,
  name: string,
  { cluster, signal }: TargetParts,
): Promise<'found' | 'missing' | 'forbidden'> {
  try {
    await cluster.get({ resource, namespace, name }, signal);
    return 'found';
  } catch (error) {
    if (isForbidden(error)) return 'forbidden';
    const cause = findClusterError(error);
    if (hasCode(cause, 'cluster-refused') && cause.facts.status === 404) return 'missing';
    throw error;
  }
}

function formatScope(kind: ClusterKind | undefined, namespace: string | undefined): string {
  if (kind?.isNamespaced === false) return '';
  return namespace === undefined ? ' -A' : ` -n ${namespace}`;
}
