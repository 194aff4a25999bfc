# Image of the nodes. Coding agents get NAME-agent:TAG, unless settings.ops.jobs.image names another.
image: mindmesh:0.2.0

# An upgrade keeps the following values, down to `tailnet`, unless it gives new ones. To remove a key, set it to ''.
# `helm template`, and so Argo CD, cannot see what is installed: there give them all. Its defaults are the profile full,
# no volumes, and the namespaces ops, agents, claude-jobs and border.

# small (default): two Pods. full: Pods for each role and general, with autoscalers.
profile:

# {ops, agents, jobs, border}. Default: NAME, NAME-agents, NAME-jobs and NAME-border, where NAME is the namespace of the
# release, or mindmesh instead of `default`. One that exists is neither labelled nor deleted.
namespaces: {}

# {enabled, size, storageClass} of each node's store. Default: true, 10Gi, and the default class of the cluster.
volumes: {}

# Nodes recognise each other by it. Default: the Secrets `mindmesh` if they exist, else a random one.
secret: ''

# Secrets by name, as in keys/ of an organisation's folder (docs/kubernetes.md): --set-file keys.github-token=FILE
keys: {}

# {issuer, partners}: the texts of issuer.json (mindmesh org init NAME) and of orgs.yaml. Without a tailnet, partners
# call a Service of the type LoadBalancer, which your cluster must provide.
org: {}

# {authKey, loginServer} adds a Pod on a Tailscale or Headscale network. Requires org.issuer.
tailnet: {}

# Pods by name of their workload, like `generals: 2`. With an autoscaler, its minimum.
replicas: {}

# Requests and limits by name of their workload.
resources: {}

# Files of your generals, by general and name: { code-review-general: { context.hbs: TEXT } }
generals: {}

ingress:
  enabled: true
  className: ''
  annotations: {}
  hosts: { webhooks: webhooks.mindmesh.example, orchestrator: orchestrator.mindmesh.example }
  # A Secret with the certificate of both hosts. Default: keys.tls-cert and keys.tls-key, if they are given.
  tlsSecret: ''

# Further egress rules for coding agents, who reach no private address: for a proxy or an Enterprise Server.
agentEgress: []

# mindmesh.yaml of the orchestrators and aggregators (ops) and of the generals (agents); docs/configuration.md lists
# every key. `{ file: keys/NAME }` refers to an entry of `keys`. Default of mesh.join: the nodes of this release.
# settings.agents.tools.kubernetes.enabled also installs a role with which generals read the cluster, but no Secrets.
settings:
  ops:
    node: { org: local, cluster: local }
    ingest: { ack: peer, proxies: [10.244.0.0/16] }
    jobs: { priorityClass: mindmesh-run-* }
  agents:
    node: { org: local, cluster: local }
