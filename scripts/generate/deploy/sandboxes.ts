// The objects with which generals run tests in Jobs. The chart and the bootstrap script add them for `sandbox.jobs.enabled`.

/** The account of the developer's Pods, where other generals have Pods of their own. */
export const DEVELOPER_ACCOUNT = 'mindmesh-developer';
export const SANDBOX_ROLE = 'mindmesh-sandboxes';

export interface SandboxAccess {
  readonly namespace: string;
  /** The service account that starts the Jobs. */
  readonly account: { readonly name: string; readonly namespace: string };
}

/** Returns the objects in the namespace of the sandboxes, which must enforce the Pod Security level `restricted`. */
export function buildSandboxObjects({ namespace, account }: SandboxAccess) {
  const metadata = { name: SANDBOX_ROLE, namespace };
  const rbac = 'rbac.authorization.k8s.io';
  return [
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata,
      spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'] },
    },
    {
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata,
      spec: { hard: { pods: '20', 'requests.cpu': '20', 'requests.memory': '40Gi', 'limits.memory': '120Gi' } },
    },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'Role',
      metadata,
      rules: [
        { apiGroups: ['batch'], resources: ['jobs'], verbs: ['create', 'delete'] },
        // A Pod is created only as a dry run, which names the reason of a rejection.
        { apiGroups: [''], resources: ['pods'], verbs: ['list', 'create'] },
        // A WebSocket starts with GET, and since Kubernetes 1.35 also needs `create`.
        { apiGroups: [''], resources: ['pods/exec'], verbs: ['get', 'create'] },
      ],
    },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup: rbac, kind: 'Role', name: SANDBOX_ROLE },
      subjects: [{ kind: 'ServiceAccount', ...account }],
    },
  ];
}

/** `mindmesh-agents` gives `mindmesh-sandboxes`. */
export function deriveSandboxNamespace(agents: string): string {
  return `${agents.replace(/-agents$/, '').slice(0, 53)}-sandboxes`;
}
