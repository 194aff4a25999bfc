apiVersion: apps/v1
kind: Deployment
metadata: { name: mindos-orchestrator }
spec:
  replicas: 1
  template:
    spec:
      containers:
        - name: mindmesh
          ports: [{ name: webhooks, containerPort: 8086 }]
          env:
            - { name: MINDMESH_ROLES, value: 'aggregator,orchestrator' }
            - name: GITHUB_WEBHOOK_SECRET
              valueFrom: { secretKeyRef: { name: github, key: webhook-secret, optional: true } }
            - name: ALERTMANAGER_WEBHOOK_SECRET
              valueFrom: { secretKeyRef: { name: alertmanager, key: webhook-secret, optional: true } }
            - name: GRAFANA_WEBHOOK_SECRET
              valueFrom: { secretKeyRef: { name: grafana, key: webhook-secret, optional: true } }
            - name: DISCORD_TOKEN
              valueFrom: { secretKeyRef: { name: discord-ops-secrets, key: bot-token, optional: true } }
            - name: MINDMESH_SLACK_TOKEN
              valueFrom: { secretKeyRef: { name: slack, key: bot-token, optional: true } }
          resources: { limits: { cpu: '2', memory: 1Gi } }
