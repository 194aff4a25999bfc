# Generated from scripts/generate/grafana/alerts.ts by scripts/generate/grafana.ts.
groups:
  - name: mindmesh
    rules:
      - alert: MindmeshNodeDown
        expr: up{job=~"mindmesh.*"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped by Prometheus"
          description: "Run `mindmesh status` on the node. If it is stopped, check its log. If it is running, create a new token for Prometheus: `mindmesh token create prometheus --role viewer`."
      - alert: MindmeshWebhooksRefused
        expr: sum by (status) (rate(http_requests_total{method="POST", endpoint=~".*webhook.*", status=~"5.."}[10m])) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: webhooks are failing with status {{ $labels.status }}
          description: Run `mindmesh status` for the cause and the fix. Then redeliver the failed webhooks on GitHub, unless ingest.github.sweep is configured.
      - alert: MindmeshWebhookSecretWrong
        expr: sum(increase(mindmesh_ingest_refused_total{code="signature-wrong"}[1h])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: webhooks are rejected because of an invalid signature
          description: Check that the webhook and the aggregators (`ingest.github.secrets`) use the same secret.
      - alert: MindmeshEventsMissing
        expr: max(mindmesh_sweep_missing_events) > 0
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: events that GitHub sent are missing, even after a redelivery was requested
          description: Check Recent Deliveries in the webhook’s settings on GitHub. `mindmesh status` lists webhooks that cannot be checked.
      - alert: MindmeshDiskFull
        expr: mindmesh_overload_stages{stage="closed"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the disk of {{ $labels.instance }} is full: the node rejects webhooks and tasks"
          description: Free up disk space or enlarge the volume. The node then resumes automatically. `mindmesh status` shows how much space is needed.
      - alert: MindmeshDiskNearlyFull
        expr: mindmesh_overload_stages{stage=~"hold|busy"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} is nearly full: the node accepts less work"
          description: Free up disk space or enlarge the volume. The node then resumes automatically. `mindmesh status` shows how much is free.
      - alert: MindmeshNodeAlone
        expr: mindmesh_mesh_peers{state="live"} == 0 and ignoring (state) mindmesh_mesh_peers{state="known"} > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has lost contact with all other nodes"
          description: Run `mindmesh peers -o wide` on the node to see why each peer is offline.
      - alert: MindmeshLogQuarantined
        expr: sum(increase(mindmesh_log_forks_total[1h])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: two nodes use the same key, so their log is quarantined
          description: Run `mindmesh status` to identify the log. Stop one of the two nodes and give it its own key.
      - alert: MindmeshKeyExpires
        expr: mindmesh_key_expiry_timestamp_seconds{kind=~"issuer|github|token"} - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.key }} of {{ $labels.instance }} expires within 14 days"
          description: Run `mindmesh status` to see how to replace the key.
      - alert: MindmeshCredentialNotRenewed
        expr: mindmesh_key_expiry_timestamp_seconds{kind="credential"} - time() < 11 * 3600
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: the credential of {{ $labels.instance }} has not been renewed, and expires within 11 hours
          description: Start an issuer of the organisation. `mindmesh status` shows why the renewal fails.
      - alert: MindmeshNodeUnhealthy
        expr: mindmesh_concerns{level="error"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports an error, such as a rejected key or a damaged store"
          description: Run `mindmesh status` on any node to see the error and its fix.
      - alert: MindmeshTasksGivenUp
        expr: max(mindmesh_dead_tasks) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: tasks have failed permanently and are in the dead-letter queue
          description: Run `mindmesh dlq ls` to see the reasons. Then run `mindmesh dlq retry EVENT`, or `mindmesh dlq drop EVENT`.
      - alert: MindmeshTasksWaiting
        expr: sum(mindmesh_tasks{state="waiting"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: tasks have been waiting for a node for 30 minutes
          description: Run `mindmesh tasks` to see what each task is waiting for. If all nodes are busy, add nodes or raise `generals[].concurrency`.
      - alert: MindmeshModelFails
        expr: sum by (provider) (rate(mindmesh_model_calls_total{outcome=~"refused|unavailable"}[10m])) / sum by (provider) (rate(mindmesh_model_calls_total[10m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: most calls to the model provider {{ $labels.provider }} fail
          description: Run `mindmesh status` to see the error. Check the URL, the API key and the provider’s status. Waiting tasks resume automatically.
