# Image of the nodes. Coding agents use NAME-agent:TAG, unless settings.ops.jobs.image is set.
image: mindmesh:0.2.0

# An upgrade keeps the following values, down to `tailnet`, unless it sets new ones. To remove a key, set it to ''.
# `helm template`, and therefore Argo CD, cannot see what is installed, so set all of them there. Its defaults are the
# profile full, no volumes, and the namespaces ops, agents, claude-jobs and border.

# small (default): two Pods. full: Pods for each role and general, with autoscalers.
profile:

# {ops, agents, jobs, border}. Default: NAME, NAME-agents, NAME-jobs and NAME-border, where NAME is the namespace of the
# release, or mindmesh instead of `default`. An existing namespace is neither labelled nor deleted.
namespaces: {}

# {enabled, size, storageClass} of each node's store. Default: true, 10Gi, and the default class of the cluster.
volumes: {}

# Shared secret by which nodes authenticate each other. Default: the existing Secret `mindmesh`, or a random value.
secret: ''

# Secrets by name, as in keys/ of an organisation's directory (docs/kubernetes.md): --set-file keys.github-token=FILE
keys: {}

# {issuer, partners}: the contents of issuer.json (mindmesh org init NAME) and of orgs.yaml. Without a tailnet, partners
# connect to a Service of type LoadBalancer, which your cluster must support.
# {invite} installs only generals, which join the organisation of another cluster (docs/clusters.md).
org: {}

# {address, type} lets other clusters join. address: HOST, HOST:PORT or off (default port: 30946; the next one serves /enrol).
# type: LoadBalancer (default), NodePort or Tailnet. Requires org.issuer and settings.ops.org.requireCredentials.
expose: {}

# {authKey, loginServer} adds a Pod on a Tailscale or Headscale network. Requires org.issuer. With org.invite, it connects
# the Pod of the generals instead.
tailnet: {}

# Replicas by workload name, like `generals: 2`. With an autoscaler, this is its minimum.
replicas: {}

# Resource requests and limits by workload name.
resources: {}

# Files of your generals, by general and file name: { code-review-general: { context.hbs: TEXT } }
generals: {}

ingress:
  enabled: true
  className: ''
  annotations: {}
  # A host that is off gets no Ingress.
  hosts: { webhooks: webhooks.mindmesh.example, orchestrator: orchestrator.mindmesh.example }
  # A Secret with the certificate of both hosts. Default: keys.tls-cert and keys.tls-key, if they are set.
  tlsSecret: ''

# Additional egress rules for coding agents, e.g. for a proxy or GitHub Enterprise Server. Private addresses are blocked.
agentEgress: []

# mindmesh.yaml of the orchestrators and aggregators (ops) and of the generals (agents); docs/configuration.md lists
# every key. `{ file: keys/NAME }` refers to an entry of `keys`. Default of mesh.join: the nodes of this release.
# `definitions: { from: [orchestrators] }` in both lets the Pods run what `mindmesh apply` writes. Requires `org`.
# settings.agents.tools.kubernetes.enabled also installs a role that lets generals read the cluster, except Secrets.
settings:
  ops:
    node: { org: local, cluster: local }
    ingest: { ack: peer, proxies: [10.244.0.0/16] }
    jobs: { priorityClass: mindmesh-run-* }
  agents:
    node: { org: local, cluster: local }
