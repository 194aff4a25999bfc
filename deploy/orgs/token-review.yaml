# Lets orchestrators verify a Pod's token with a TokenReview, and nothing else.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: mindmesh-token-review }
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: mindmesh-token-review }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mindmesh-token-review }
subjects: [{ kind: ServiceAccount, name: mindos-orchestrator, namespace: ops }]
