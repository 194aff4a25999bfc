# Who may connect to whom. Your network plugin must enforce NetworkPolicies (Cilium, Calico, kube-network-policies).
# Namespaces are selected by name too, because a pre-existing one does not have our label.
#
# Webhooks may come from anywhere. The Ingress and ingest.rate limit their number.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: gitlens-aggregator, namespace: ops }
spec:
  podSelector: { matchLabels: { app: gitlens-aggregator } }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: http }]
    - from:
        - namespaceSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
          podSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
        - namespaceSelector:
            matchExpressions: [{ key: kubernetes.io/metadata.name, operator: In, values: [ops, agents, border] }]
          podSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
      ports: [{ port: peers }]
---
# Only your own clusters and offices, which have addresses in these networks, may use the orchestrator.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: mindos-orchestrator, namespace: ops }
spec:
  podSelector: { matchLabels: { app: mindos-orchestrator } }
  policyTypes: [Ingress]
  ingress:
    - from:
        - ipBlock: { cidr: 10.0.0.0/8 }
        - ipBlock: { cidr: 172.16.0.0/12 }
        - ipBlock: { cidr: 192.168.0.0/16 }
        # Pods of this cluster: Cilium does not find them by address.
        - namespaceSelector: {}
---
# Only nodes may connect to generals.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: llm-generals, namespace: agents }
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
---
# A coding agent does what a model says, so it reaches only DNS, git, package registries and the model gateway of the
# orchestrators. Only orchestrators reach the agent's Pod, for the editor beside it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: runs, namespace: claude-jobs }
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
          podSelector: { matchLabels: { app: mindos-orchestrator } }
      ports: [{ port: 8443 }]
  egress:
    - to: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } }]
      ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
    - to:
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
          podSelector: { matchLabels: { app: mindos-orchestrator } }
      # The model gateway (JOB_GATEWAY_PORT), but neither the API nor the mesh.
      ports: [{ port: 8091 }]
    # Git and package registries, over SSH and HTTPS. Their addresses change, so every public address is allowed, and an
    # agent can send what it reads anywhere. With a plugin that knows host names (Cilium's toFQDNs) you can allow less.
    # A git server inside the cluster needs its own rule.
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 169.254.0.0/16, 100.64.0.0/10]
      ports: [{ port: 22 }, { port: 443 }]
