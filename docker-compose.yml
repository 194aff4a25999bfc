# A mesh on one machine, one container for each node:
#
#   printf 'MINDMESH_SECRET=%s\nGITHUB_WEBHOOK_SECRET=%s\n' $(openssl rand -hex 32) $(openssl rand -hex 32) > .env
#   docker compose up --build -d
#   docker compose exec mindos-orchestrator mindmesh status
#
# Add OPENAI_API_KEY and GITHUB_TOKEN to .env when you have them. For a published image, set MINDMESH_IMAGE and omit --build.
x-node: &node
  image: ${MINDMESH_IMAGE:-mindmesh:0.7.0}
  command: [run]
  restart: unless-stopped
  # A stopping node finishes its tasks or hands them over, within 25 s.
  stop_grace_period: 30s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

x-environment: &environment
  MINDMESH_SECRET: ${MINDMESH_SECRET:?write it to .env, as docker-compose.yml says}
  MINDMESH_JOIN: gitlens-aggregator,mindos-orchestrator
  OPENAI_API_KEY: ${OPENAI_API_KEY:-}
  GITHUB_TOKEN: ${GITHUB_TOKEN:-}

services:
  gitlens-aggregator:
    <<: *node
    # Builds the image of all nodes once. Compose ignores that the others cannot pull it before.
    build: .
    environment:
      <<: *environment
      MINDMESH_NAME: gitlens-aggregator
      MINDMESH_ROLES: aggregator
      GITHUB_WEBHOOK_SECRET: ${GITHUB_WEBHOOK_SECRET:-}
    ports: ['8086:8086']
    volumes: ['aggregator:/var/lib/mindmesh']

  mindos-orchestrator:
    <<: *node
    environment:
      <<: *environment
      MINDMESH_NAME: mindos-orchestrator
      MINDMESH_ROLES: orchestrator
    # Only for this machine: the API and the dashboard (docker compose exec mindos-orchestrator mindmesh ui).
    ports: ['127.0.0.1:8090:8090', '127.0.0.1:3000:3000']
    volumes: ['orchestrator:/var/lib/mindmesh']

  llm-general-code-review:
    <<: *node
    environment: { <<: *environment, MINDMESH_NAME: llm-general-code-review, MINDMESH_ROLES: general, GENERAL_TYPE: code-review }
    volumes: ['code-review:/var/lib/mindmesh']

  llm-general-architecture:
    <<: *node
    environment: { <<: *environment, MINDMESH_NAME: llm-general-architecture, MINDMESH_ROLES: general, GENERAL_TYPE: architecture }
    volumes: ['architecture:/var/lib/mindmesh']

  llm-general-security:
    <<: *node
    environment: { <<: *environment, MINDMESH_NAME: llm-general-security, MINDMESH_ROLES: general, GENERAL_TYPE: security }
    volumes: ['security:/var/lib/mindmesh']

  # For a network of your machines, with `docker compose --profile headscale up -d`: deploy/headscale/README.md
  headscale:
    extends: { file: deploy/headscale/compose.yaml, service: headscale }
    profiles: [headscale]

volumes:
  aggregator: {}
  orchestrator: {}
  code-review: {}
  architecture: {}
  security: {}
  data: {}
