import { errorMessage, hasCode, MeshError } from '../../protocols/errors.ts';
import { CERTIFICATE_FIX } from '../network/connection-fix.ts';

/**
 * Maps Kubernetes messages to a fix. The same messages come in responses of the API server and in events of a Job whose
 * Pod was rejected. The first match applies.
 */
const REMEDIES: readonly (readonly [message: RegExp, fix: string])[] = [
  [/exceeded quota/, 'Wait until other runs have ended, or raise the ResourceQuota of the namespace.'],
  [
    /(maximum|minimum) (cpu|memory) usage per/,
    'Set jobs.cpuLimit, jobs.memoryLimit and their requests to what the LimitRange of the namespace allows.',
  ],
  [
    /Insufficient |Too many pods/,
    'Add machines, wait until others have ended, or ask for less in jobs.memoryRequest and jobs.cpuRequest.',
  ],
  [
    /volume node affinity|PersistentVolume's node affinity/,
    'Bring back the machine that has its workspace, or cancel the run and delete its PersistentVolumeClaim.',
  ],
  [
    /persistentvolumeclaim\b|unbound .*PersistentVolumeClaims|persistent volumes to bind|enough free storage/i,
    'Its workspace gets no volume: the cluster needs a StorageClass, the default or jobs.storageClass, that can serve jobs.workspaceSize.',
  ],
  [/nodes (are )?available/, 'Give it a machine that takes Pods: add one, uncordon one, or remove a taint.'],
  [/secret "[^"]*" not found|couldn't find key/, 'Create that Secret in the namespace of the runs, or name another.'],
  [/violates PodSecurity/, 'Report it: jobs of mindmesh conform to the profile “restricted”.'],
  [/namespaces "[^"]*" not found/, 'Create the namespace, or name another in jobs.namespace (KUBERNETES_NAMESPACE).'],
  [/is being terminated/, 'The namespace is being deleted: wait, and create it again.'],
  [/no PriorityClass with name/, 'Apply deploy/talos/priorities.yaml, or change jobs.priorityClass.'],
  [
    /cannot (list resource "(storageclasses|horizontalpodautoscalers)"|get resource "pods")/,
    'Give this account the role `mindmesh-discovery` of this version: deploy/talos/rbac.yaml has it.',
  ],
  [/User "[^"]*" cannot/, 'Give this account the role `mindmesh-launcher` there: deploy/talos/ has it.'],
  [/could not find the requested resource/, 'Apply deploy/talos/crds/ first.'],
  [/^Unauthorized/, 'Renew the credentials: this token or certificate is not valid any more.'],
];

export function findRemedy(message: string, fallback: string): string {
  return REMEDIES.find(([pattern]) => pattern.test(message))?.[1] ?? fallback;
}

/**
 * Turns an error response of the API server into a MeshError.
 * @param body a Status object: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/status/
 */
export function toClusterError(request: string, status: number, body: string): MeshError {
  const problem = parseStatusMessage(body) || `it gives no reason`;
  if (status === 429 || status >= 500) return new MeshError('cluster-unavailable', { request, problem });
  const fix = findRemedy(problem, 'Try the same request with kubectl; if that works, please report it.');
  return new MeshError('cluster-refused', { request, status, problem, fix });
}

export function clusterUnavailableError(request: string, cause: unknown): MeshError {
  // The error of fetch only says that it failed; its cause has the reason.
  const reason = cause instanceof Error && cause.cause !== undefined ? cause.cause : cause;
  // Only the cluster's own CA is trusted for the API server.
  const problem = errorMessage(reason).replace(CERTIFICATE_FIX, 'check certificate-authority in the kubeconfig');
  return new MeshError('cluster-unavailable', { request, problem }, { cause });
}

/**
 * 404: no such object · 409: the object exists already, or it has changed · 410: the version is too old to continue
 * from
 */
export function hasKubeStatus(error: unknown, status: 404 | 409 | 410): boolean {
  return hasCode(error, 'cluster-refused') && error.facts.status === status;
}

function parseStatusMessage(body: string): string {
  try {
    const { message } = JSON.parse(body) as { readonly message?: unknown };
    return typeof message === 'string' ? message : '';
  } catch {
    return body.trim();
  }
}
