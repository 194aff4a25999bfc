apiVersion: v1
kind: ServiceAccount
metadata: { name: mindmesh, namespace: ops }
automountServiceAccountToken: false
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: mindmesh, namespace: agents }
automountServiceAccountToken: false
---
# Only for orchestrators.
apiVersion: v1
kind: ServiceAccount
metadata: { name: mindos-orchestrator, namespace: ops }
---
# Read-only.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: mindmesh-discovery }
rules:
  - apiGroups: ['']
    resources: [services, endpoints, pods]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [deployments, replicasets]
    verbs: [get, list, watch]
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get, list]
  # For `mindmesh doctor`: whether code runs get volumes, and whether an autoscaler needs metrics.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: mindmesh-discovery }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mindmesh-discovery }
subjects: [{ kind: ServiceAccount, name: mindos-orchestrator, namespace: ops }]
---
# Runs coding agents, in the namespaces where it is bound.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: mindmesh-launcher }
rules:
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch]
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  # Creates the files of a Job, and reads passwords of editors by name. Listing Secrets is not allowed. Anyone who may
  # create Jobs here can read them anyway.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [create]
  # Removes abandoned workspaces.
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [list, create, patch, delete]
  - apiGroups: ['']
    resources: [secrets, services]
    verbs: [get, create]
  - apiGroups: ['']
    resources: [events]
    verbs: [list, watch, create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
  - apiGroups: [mindmesh.dev]
    resources: [docsruns, coderuns]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [mindmesh.dev]
    resources: [docsruns/status, coderuns/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: mindmesh-launcher, namespace: claude-jobs }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mindmesh-launcher }
subjects: [{ kind: ServiceAccount, name: mindos-orchestrator, namespace: ops }]
