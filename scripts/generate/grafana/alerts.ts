import { queries } from './query.ts';

export interface Alert {
  /** PromQL: fires for each series that it returns. */
  readonly when: string;
  readonly for: `${number}m`;
  /** critical: events are being lost, or a node is down. warning: work is delayed. */
  readonly severity: 'critical' | 'warning';
  readonly summary: string;
  /** What to do, with the command. */
  readonly fix: string;
}

const { gauge, sum, max, rate, increase } = queries({ over: '10m' });
const webhooks = { method: 'POST', endpoint: /.*webhook.*/ };

/** Problems that need action. `mindmesh status` finds the same problems and more, with a fix for each. */
export const ALERTS = {
  MindmeshNodeDown: {
    when: `${gauge('up', { where: { job: /mindmesh.*/ } })} == 0`,
    for: '5m',
    severity: 'critical',
    summary: '{{ $labels.instance }} cannot be scraped by Prometheus',
    fix: 'Run `mindmesh status` on the node. If it is stopped, check its log. If it is running, create a new token for Prometheus: `mindmesh token create prometheus --role viewer`.',
  },
  MindmeshWebhooksRefused: {
    when: `${rate('http_requests_total', { where: { ...webhooks, status: /5../ }, by: 'status' })} > 0`,
    for: '10m',
    severity: 'critical',
    summary: 'webhooks are failing with status {{ $labels.status }}',
    fix: 'Run `mindmesh status` for the cause and the fix. Then redeliver the failed webhooks on GitHub, unless ingest.github.sweep is configured.',
  },
  MindmeshWebhookSecretWrong: {
    when: `${increase('mindmesh_ingest_refused_total', { where: { code: 'signature-wrong' }, over: '1h' })} > 0`,
    for: '10m',
    severity: 'warning',
    summary: 'webhooks are rejected because of an invalid signature',
    fix: 'Check that the webhook and the aggregators (`ingest.github.secrets`) use the same secret.',
  },
  MindmeshEventsMissing: {
    when: `${max('mindmesh_sweep_missing_events')} > 0`,
    for: '60m',
    severity: 'warning',
    summary: 'events that GitHub sent are missing, even after a redelivery was requested',
    fix: 'Check Recent Deliveries in the webhook’s settings on GitHub. `mindmesh status` lists webhooks that cannot be checked.',
  },
  MindmeshDiskFull: {
    when: `${gauge('mindmesh_overload_stages', { where: { stage: 'closed' } })} > 0`,
    for: '1m',
    severity: 'critical',
    summary: 'the disk of {{ $labels.instance }} is full: the node rejects webhooks and tasks',
    fix: 'Free up disk space or enlarge the volume. The node then resumes automatically. `mindmesh status` shows how much space is needed.',
  },
  MindmeshDiskNearlyFull: {
    when: `${gauge('mindmesh_overload_stages', { where: { stage: /hold|busy/ } })} > 0`,
    for: '5m',
    severity: 'warning',
    summary: 'the disk of {{ $labels.instance }} is nearly full: the node accepts less work',
    fix: 'Free up disk space or enlarge the volume. The node then resumes automatically. `mindmesh status` shows how much is free.',
  },
  MindmeshNodeAlone: {
    when: `${gauge('mindmesh_mesh_peers', { where: { state: 'live' } })} == 0 and ignoring (state) ${gauge('mindmesh_mesh_peers', { where: { state: 'known' } })} > 0`,
    for: '10m',
    severity: 'critical',
    summary: '{{ $labels.instance }} has lost contact with all other nodes',
    fix: 'Run `mindmesh peers -o wide` on the node to see why each peer is offline.',
  },
  MindmeshLogQuarantined: {
    when: `${increase('mindmesh_log_forks_total', { over: '1h' })} > 0`,
    for: '1m',
    severity: 'critical',
    summary: 'two nodes use the same key, so their log is quarantined',
    fix: 'Run `mindmesh status` to identify the log. Stop one of the two nodes and give it its own key.',
  },
  MindmeshKeyExpires: {
    when: `${gauge('mindmesh_key_expiry_timestamp_seconds', { where: { kind: /issuer|github|token/ } })} - time() < 14 * 86400`,
    for: '10m',
    severity: 'warning',
    summary: '{{ $labels.key }} of {{ $labels.instance }} expires within 14 days',
    fix: 'Run `mindmesh status` to see how to replace the key.',
  },
  MindmeshCredentialNotRenewed: {
    when: `${gauge('mindmesh_key_expiry_timestamp_seconds', { where: { kind: 'credential' } })} - time() < 11 * 3600`,
    for: '10m',
    severity: 'warning',
    summary: 'the credential of {{ $labels.instance }} has not been renewed, and expires within 11 hours',
    fix: 'Start an issuer of the organisation. `mindmesh status` shows why the renewal fails.',
  },
  MindmeshNodeUnhealthy: {
    when: `${gauge('mindmesh_concerns', { where: { level: 'error' } })} > 0`,
    for: '10m',
    severity: 'warning',
    summary: '{{ $labels.instance }} reports an error, such as a rejected key or a damaged store',
    fix: 'Run `mindmesh status` on any node to see the error and its fix.',
  },
  MindmeshTasksGivenUp: {
    when: `${max('mindmesh_dead_tasks')} > 0`,
    for: '5m',
    severity: 'warning',
    summary: 'tasks have failed permanently and are in the dead-letter queue',
    fix: 'Run `mindmesh dlq ls` to see the reasons. Then run `mindmesh dlq retry EVENT`, or `mindmesh dlq drop EVENT`.',
  },
  MindmeshTasksWaiting: {
    when: `${sum('mindmesh_tasks', { where: { state: 'waiting' } })} > 0`,
    for: '30m',
    severity: 'warning',
    summary: 'tasks have been waiting for a node for 30 minutes',
    fix: 'Run `mindmesh tasks` to see what each task is waiting for. If all nodes are busy, add nodes or raise `generals[].concurrency`.',
  },
  MindmeshModelFails: {
    when: `${rate('mindmesh_model_calls_total', { where: { outcome: /refused|unavailable/ }, by: 'provider' })} / ${rate('mindmesh_model_calls_total', { by: 'provider' })} > 0.5`,
    for: '10m',
    severity: 'warning',
    summary: 'most calls to the model provider {{ $labels.provider }} fail',
    fix: 'Run `mindmesh status` to see the error. Check the URL, the API key and the provider’s status. Waiting tasks resume automatically.',
  },
} as const satisfies Readonly<Record<string, Alert>>;
