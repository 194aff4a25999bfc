# The only port that is open to other organisations. border.networks in mindmesh.yaml restricts their source addresses.
apiVersion: v1
kind: Service
metadata: { name: mindmesh-border, namespace: ops }
spec:
  type: LoadBalancer
  # The node must see the caller's own address.
  externalTrafficPolicy: Local
  selector: { app: mindos-orchestrator }
  ports: [{ name: border, port: 7947, targetPort: border }]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: mindmesh-border, namespace: ops }
spec:
  podSelector: { matchLabels: { app: mindos-orchestrator } }
  policyTypes: [Ingress]
  ingress: [{ ports: [{ port: 7947 }] }]
