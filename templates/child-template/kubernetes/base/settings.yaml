# Nodes get the files of keys/ that their configuration names. For a GitHub App and Anthropic, add to both:
#
#     github: { app: { id: 123456, privateKey: { file: keys/github-app } } }
#     model: { provider: anthropic, apiKey: { file: keys/anthropic } }

# Configuration of the aggregators and orchestrators.
apiVersion: v1
kind: ConfigMap
metadata: { name: mindmesh, namespace: ops }
data:
  mindmesh.yaml: |
    node: { cluster: {{org}} }
    mesh: { join: [mindmesh-peers.ops, mindmesh-peers.agents] }
    ingest: { ack: peer, proxies: [10.244.0.0/16] }
    jobs: { priorityClass: mindmesh-run-* }
---
# Configuration of the generals.
apiVersion: v1
kind: ConfigMap
metadata: { name: mindmesh, namespace: agents }
data:
  mindmesh.yaml: |
    node: { cluster: {{org}} }
    mesh: { join: [mindmesh-peers.ops, mindmesh-peers.agents] }
    # effects: { comments: on, reviews: on }
