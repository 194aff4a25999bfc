import { ignoreError } from '#lib/ignore-error.ts';
import { asObject, parseJson } from '#lib/json.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';

/**
 * Maps Kubernetes messages to a fix. The same messages come in responses of the API server and in events of a Job whose
 * Pod was rejected. The first match applies.
 */
const REMEDIES: readonly (readonly [message: RegExp, fix: string])[] = [
  [/exceeded quota/, 'Wait for other runs to finish, or raise the ResourceQuota of the namespace.'],
  [
    /(maximum|minimum) (cpu|memory) usage per/,
    'Set jobs.cpuLimit, jobs.memoryLimit and their requests to values that the LimitRange of the namespace allows.',
  ],
  [
    /Insufficient |Too many pods/,
    'Add Kubernetes nodes, wait for other Pods to finish, or lower jobs.memoryRequest and jobs.cpuRequest.',
  ],
  [
    /volume node affinity|PersistentVolume's node affinity/,
    "Restore the Kubernetes node that holds the run's workspace, or cancel the run and delete its PersistentVolumeClaim.",
  ],
  [
    /persistentvolumeclaim\b|unbound .*PersistentVolumeClaims|persistent volumes to bind|enough free storage/i,
    'The workspace volume cannot be provisioned. Provide a StorageClass (the default or jobs.storageClass) that supports jobs.workspaceSize.',
  ],
  [
    /nodes (are )?available/,
    'Add or uncordon a Kubernetes node, tolerate its taint in jobs.tolerations, or correct jobs.nodeSelector.',
  ],
  [
    /secret "[^"]*" not found|couldn't find key/,
    'Create that Secret in the namespace of the runs, or use another Secret.',
  ],
  [/violates PodSecurity/, 'Report this as a bug: mindmesh Jobs should meet the "restricted" Pod Security Standard.'],
  [/namespaces "[^"]*" not found/, 'Create the namespace, or change jobs.namespace (KUBERNETES_NAMESPACE).'],
  [/is being terminated/, 'The namespace is being deleted. Wait, then create it again.'],
  [/no PriorityClass with name/, 'Apply deploy/talos/priorities.yaml, or change jobs.priorityClass.'],
  [
    /cannot (list resource "(storageclasses|horizontalpodautoscalers)"|get resource "pods")/,
    'Bind the current version of the role `mindmesh-discovery` to this account (see deploy/talos/rbac.yaml).',
  ],
  [/User "[^"]*" cannot/, 'Bind the role `mindmesh-launcher` to this account in that namespace (see deploy/talos/).'],
  [/could not find the requested resource/, 'Apply deploy/talos/crds/ first.'],
  [/^Unauthorized/, 'Renew the credentials: the token or certificate is no longer valid.'],
];

export function findRemedy(message: string, fallback: string): string {
  return REMEDIES.find(([pattern]) => pattern.test(message))?.[1] ?? fallback;
}

/**
 * Turns an error response of the API server into a MeshError.
 * @param body a Status object: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/status/
 */
export function toClusterError(request: string, status: number, body: string, retryAfter = ''): MeshError {
  const problem = parseStatusMessage(body) || 'no reason given';
  if (status === 429) {
    const facts = { request, problem, status, ...(/^\d+$/.test(retryAfter) && { waitMs: Number(retryAfter) * 1_000 }) };
    return new MeshError('cluster-unavailable', facts);
  }
  if (status >= 500) return new MeshError('cluster-unavailable', { request, problem });
  const fix = findRemedy(problem, 'Try the same request with kubectl. If that works, report a bug.');
  return new MeshError('cluster-refused', { request, status, problem, fix });
}

export function clusterUnavailableError(request: string, cause: unknown): MeshError {
  // The error of an aborted request only says so; its cause has the reason.
  const problem = errorMessage(cause instanceof Error && cause.cause !== undefined ? cause.cause : cause);
  return new MeshError('cluster-unavailable', { request, problem }, { cause });
}

/** Returns undefined unless the error is a 429. `waitMs` is its Retry-After, if it has one. */
export function findThrottle(error: unknown): { readonly waitMs: number | undefined } | undefined {
  if (!hasCode(error, 'cluster-unavailable') || error.facts.status !== 429) return undefined;
  const { waitMs } = error.facts;
  return { waitMs: typeof waitMs === 'number' ? waitMs : undefined };
}

/** 404: not found. 409: the object already exists or has changed. 410: the resource version is too old. */
export function hasKubeStatus(error: unknown, status: 404 | 409 | 410): boolean {
  return hasCode(error, 'cluster-refused') && error.facts.status === status;
}

/** Returns undefined if the API server rejects the request with this status. */
export function ignoreKubeStatus<T>(status: 404 | 409, request: Promise<T>): Promise<T | undefined> {
  return ignoreError(request, (error) => hasKubeStatus(error, status));
}

function parseStatusMessage(body: string): string {
  const status = parseJson(body);
  if (status === undefined) return body.trim();
  const { message } = asObject(status);
  return typeof message === 'string' ? message : '';
}
