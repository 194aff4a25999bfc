# Made by scripts/generate-grafana.ts from scripts/grafana/alerts.ts.
groups:
  - name: mindmesh
    rules:
      - alert: MindmeshNodeDown
        expr: up{job=~"mindmesh.*"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          description: "Run `mindmesh status` on the node. If it is stopped, its log says why. If it is running, create a new token for Prometheus: `mindmesh token create prometheus --role viewer`."
      - alert: MindmeshWebhooksRefused
        expr: sum by (status) (rate(http_requests_total{method="POST", endpoint=~".*webhook.*", status=~"5.."}[10m])) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: webhooks are answered with {{ $labels.status }}
          description: "Run `mindmesh status`: it names the cause and the fix. Then have GitHub redeliver what failed, unless ingest.github.sweep does."
      - alert: MindmeshWebhookSecretWrong
        expr: sum(increase(mindmesh_ingest_refused_total{code="signature-wrong"}[1h])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: webhooks with a wrong signature are refused
          description: Compare the secret of the webhook with the one of the aggregators (`ingest.github.secrets`).
      - alert: MindmeshEventsMissing
        expr: max(mindmesh_sweep_missing_events) > 0
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: events that GitHub sent are missing, although they were requested again
          description: The page of the webhook at GitHub shows why its deliveries fail. `mindmesh status` names webhooks that cannot be checked.
      - alert: MindmeshDiskFull
        expr: mindmesh_overload_stages{stage="closed"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the disk of {{ $labels.instance }} is full: it refuses webhooks and work"
          description: Free space or enlarge the volume; the node then resumes automatically. `mindmesh status` shows how much is missing.
      - alert: MindmeshDiskNearlyFull
        expr: mindmesh_overload_stages{stage=~"hold|busy"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} is nearly full: it takes on less work"
          description: Free space or enlarge the volume; the node then resumes automatically. `mindmesh status` shows how much is free.
      - alert: MindmeshNodeAlone
        expr: mindmesh_mesh_peers{state="live"} == 0 and ignoring (state) mindmesh_mesh_peers{state="known"} > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} hears from no other node"
          description: "Run `mindmesh peers -o wide` on the node: it shows the reason for each peer."
      - alert: MindmeshLogQuarantined
        expr: sum(increase(mindmesh_log_forks_total[1h])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: two nodes run with one key, so their log is quarantined
          description: "Run `mindmesh status`: it names the log. Stop one of the two nodes and give it its own key."
      - alert: MindmeshKeyExpires
        expr: mindmesh_key_expiry_timestamp_seconds{kind=~"issuer|github|token"} - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.key }} of {{ $labels.instance }} expires within 14 days"
          description: "Run `mindmesh status`: it says how to replace the key."
      - alert: MindmeshCredentialNotRenewed
        expr: mindmesh_key_expiry_timestamp_seconds{kind="credential"} - time() < 11 * 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: the credential of {{ $labels.instance }} is not renewed, and expires within 11 hours
          description: Start an issuer of the organisation. `mindmesh status` says why the renewal fails.
      - alert: MindmeshNodeUnhealthy
        expr: mindmesh_concerns{level="error"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports an error, such as a refused key or a damaged store"
          description: "Run `mindmesh status` on any node: it names the error and its fix."
      - alert: MindmeshTasksGivenUp
        expr: max(mindmesh_dead_tasks) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: tasks were given up
          description: "List them with their reasons: `mindmesh dlq ls`. Then `mindmesh dlq retry EVENT`, or `mindmesh dlq drop EVENT`."
      - alert: MindmeshTasksWaiting
        expr: sum(mindmesh_tasks{state="waiting"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: for half an hour, there have been tasks that no node takes
          description: "Run `mindmesh tasks`: it shows what each waits for. If all nodes are busy, add some, or raise `generals[].concurrency`."
      - alert: MindmeshModelFails
        expr: sum by (provider) (rate(mindmesh_model_calls_total{outcome=~"refused|unavailable"}[10m])) / sum by (provider) (rate(mindmesh_model_calls_total[10m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: most calls of {{ $labels.provider }} fail
          description: "Run `mindmesh status`: it shows the error. Check the address, the key and the provider. Work that waits for a model resumes automatically."
