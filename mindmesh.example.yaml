# A node of the org acme, in its cluster prod-us, with all three roles.
# Copy this file to mindmesh.yaml and adapt it. docs/configuration.md lists every key and its default.

node:
  name: acme-1
  org: acme
  cluster: prod-us
  region: us-east
  roles: [aggregator, orchestrator, general]
  dataDir: /var/lib/mindmesh

mesh:
  network: acme
  port: 7946
  # Peers that are not listed are rejected. `mindmesh keygen` and `mindmesh status` print the peer id of a node.
  peers:
    - name: acme-2
      peer: 12D3KooWEyoppNCUx8Yx66oV9fJnriXwCcXwDDUA2kj6vnc6iDEp
      addresses: [/dns4/acme-2.internal/tcp/7946]

http:
  aggregator: { port: 8086 }
  orchestrator: { port: 8090 }
  general: { port: 8080 }

ingest:
  github:
    # Any of these secrets is accepted. During a rotation, list the new and the old one.
    secrets:
      - file: /etc/mindmesh/github-webhook-secret
    # GitHub never retries a delivery automatically. The sweep recovers missed ones, and requires API access (`github`).
    sweep:
      hooks:
        - { repository: acme/payments, hook: 123456789 }
  rate: { perSource: 100, burst: 1000 }

routing:
  # The code reviewer reads each pull request, and specialists join when needed. `all`: five reviewers read it.
  reviewers: one

# Defaults for all repositories, with the keys of `reviews` in .mindmesh.yaml.
reviews:
  drafts: false

# In addition to the built-in routes. A route with the name of a built-in one replaces it.
routes:
  - name: payments-security
    match:
      kind: [pr_created, pr_updated]
      repository: acme/payments-*
    generals: [security, code-review]
    strategy: load_balanced
    priority: high

generals:
  - code-review
  - security
  - name: documentation
    capacity: 20
    concurrency: 4
  - general-purpose

definitions:
  # Run the generals and routes that `mindmesh apply` writes on these nodes: peer ids, or every node whose credential has
  # the role orchestrator. Without this key, the node runs none.
  from: [orchestrators]

model:
  # An OpenAI model. Without a key or a URL, generals fall back to offline-rules and say so.
  apiKey: { env: OPENAI_API_KEY }
  name: gpt-6-luna
  # Another server with the chat completions API:
  # baseUrl: http://llama.internal:8080/v1
  # More providers, and which model gets which task: docs/models.md. Known models have built-in prices.
  # providers:
  #   - name: claude
  #     provider: anthropic
  #     apiKey: { env: ANTHROPIC_API_KEY }
  #     models: [{ name: claude-opus-5-5 }]
  # classes: { small: openai/gpt-6-luna, large: claude/claude-opus-5-5 }
  # Limits per UTC day. A call that might exceed one is not made.
  budgets:
    day: { usd: 50 }
    perGeneral: { usd: 10 }
    perRepository: { usd: 20, tokens: 50000000 }

github:
  # For ingest.github.sweep and effects. Alternatively, `app: {id: NUMBER, privateKey: {file: PATH}}`.
  token: { env: GITHUB_TOKEN }

# What generals write to GitHub. By default nothing. docs/forges.md lists the permissions for each.
effects:
  comments: on
  reviews: on
  labels: on
  checks: on
  # Implements approved issues. Requires a model and a sandbox: docs/developer.md.
  # pullRequests: on

log:
  level: info
