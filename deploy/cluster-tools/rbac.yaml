# Read-only access for the generals' tools: no Secrets, no exec, no proxy.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: mindmesh-cluster-reader }
rules:
  - apiGroups: ['']
    resources: [pods, services, persistentvolumeclaims, events, nodes, namespaces]
    verbs: [get, list]
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  # Generals see only the keys, not the values.
  - apiGroups: ['']
    resources: [configmaps]
    verbs: [get, list]
  - apiGroups: [apps]
    resources: [deployments, statefulsets, daemonsets, replicasets, controllerrevisions]
    verbs: [get, list]
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [get, list]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, list]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get, list]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: mindmesh-cluster-reader }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mindmesh-cluster-reader }
subjects: [{ kind: ServiceAccount, name: mindmesh, namespace: agents }]
