# The policy `runs` blocks private addresses for coding agents. This one allows two: replace the examples with a patch.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: runs-company, namespace: claude-jobs }
spec:
  podSelector: {}
  policyTypes: [Egress]
  egress:
    # The proxy. Not needed if it has a password: agents then go through the model gateway.
    - to: [{ ipBlock: { cidr: 192.0.2.1/32 } }]
      ports: [{ port: 3128 }]
    # GitHub Enterprise Server, or a package mirror.
    - to: [{ ipBlock: { cidr: 192.0.2.2/32 } }]
      ports: [{ port: 22 }, { port: 443 }]
