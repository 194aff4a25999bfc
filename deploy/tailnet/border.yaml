# What the node on the tailnet needs besides its Deployment.
apiVersion: v1
kind: ServiceAccount
metadata: { name: mindmesh, namespace: border }
---
# tailscaled keeps the key of its machine in a Secret.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: tailnet-state, namespace: border }
rules:
  - { apiGroups: [''], resources: [secrets], verbs: [create] }
  - { apiGroups: [''], resources: [secrets], resourceNames: [tailnet-state], verbs: [get, update, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: tailnet-state, namespace: border }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: tailnet-state }
subjects: [{ kind: ServiceAccount, name: mindmesh, namespace: border }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: mindmesh, namespace: border }
data:
  mindmesh.yaml: the same as in the namespace ops
---
# From the cluster, only nodes may connect. The tailnet's ACLs control connections over the tailnet (deploy/headscale).
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: mindmesh-border, namespace: border }
spec:
  podSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
          podSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
        - namespaceSelector:
            matchExpressions: [{ key: kubernetes.io/metadata.name, operator: In, values: [ops, agents, border] }]
          podSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
      ports: [{ port: peers }]
