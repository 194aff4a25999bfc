# Configuration of all nodes; docs/configuration.md lists every key. Keep both ConfigMaps the same, for example with
# kustomize: patches: [{ target: { kind: ConfigMap, name: mindmesh }, patch: … }]
apiVersion: v1
kind: ConfigMap
metadata: { name: mindmesh, namespace: ops }
data:
  mindmesh.yaml: |
    node: { org: local, cluster: local }
    mesh: { join: [mindmesh-peers.ops, mindmesh-peers.agents] }
    # A Pod loses its disk when it ends, so a webhook is acknowledged only once another node has the event.
    # Webhooks arrive through the Ingress controller, which is a Pod: this is the default Pod network of Talos.
    ingest: { ack: peer, proxies: [10.244.0.0/16] }
    jobs: { priorityClass: mindmesh-run-* }
---
# To open pull requests for branches that runs push, set effects: { pullRequests: on }.
apiVersion: v1
kind: ConfigMap
metadata: { name: mindmesh, namespace: agents }
data:
  mindmesh.yaml: |
    node: { org: local, cluster: local }
    mesh: { join: [mindmesh-peers.ops, mindmesh-peers.agents] }
    # Generals write nothing to GitHub until you enable it. The Secret `github` must have a token: docs/forges.md.
    # effects: { comments: on, reviews: on, labels: on, checks: on }
