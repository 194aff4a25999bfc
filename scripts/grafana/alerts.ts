import { queries } from './query.ts';

export interface Alert {
  /** PromQL: fires for each series that it returns. */
  readonly when: string;
  readonly for: `${number}m`;
  /** critical: events are being lost, or a node is. warning: work waits. */
  readonly severity: 'critical' | 'warning';
  readonly summary: string;
  /** What to do, with the command. */
  readonly fix: string;
}

const { gauge, sum, max, rate, increase } = queries({ over: '10m' });
const webhooks = { method: 'POST', endpoint: /.*webhook.*/ };

/** What somebody has to act on. `mindmesh status` finds the same problems and more, and names the fix for each. */
export const ALERTS = {
  MindmeshNodeDown: {
    when: `${gauge('up', { where: { job: /mindmesh.*/ } })} == 0`,
    for: '5m',
    severity: 'critical',
    summary: '{{ $labels.instance }} does not answer Prometheus',
    fix: 'Run `mindmesh status` on the node. If it is stopped, its log says why. If it is running, create a new token for Prometheus: `mindmesh token create prometheus --role viewer`.',
  },
  MindmeshWebhooksRefused: {
    when: `${rate('http_requests_total', { where: { ...webhooks, status: /5../ }, by: 'status' })} > 0`,
    for: '10m',
    severity: 'critical',
    summary: 'webhooks are answered with {{ $labels.status }}',
    fix: 'Run `mindmesh status`: it names the cause and the fix. Then have GitHub redeliver what failed, unless ingest.github.sweep does.',
  },
  MindmeshWebhookSecretWrong: {
    when: `${increase('mindmesh_ingest_refused_total', { where: { code: 'signature-wrong' }, over: '1h' })} > 0`,
    for: '10m',
    severity: 'warning',
    summary: 'webhooks with a wrong signature are refused',
    fix: 'Compare the secret of the webhook with the one of the aggregators (`ingest.github.secrets`).',
  },
  MindmeshEventsMissing: {
    when: `${max('mindmesh_sweep_missing_events')} > 0`,
    for: '60m',
    severity: 'warning',
    summary: 'events that GitHub sent are missing, although they were requested again',
    fix: 'The page of the webhook at GitHub shows why its deliveries fail. `mindmesh status` names webhooks that cannot be checked.',
  },
  MindmeshDiskFull: {
    when: `${gauge('mindmesh_overload_stages', { where: { stage: 'closed' } })} > 0`,
    for: '1m',
    severity: 'critical',
    summary: 'the disk of {{ $labels.instance }} is full: it refuses webhooks and work',
    fix: 'Free space or enlarge the volume; the node then resumes automatically. `mindmesh status` shows how much is missing.',
  },
  MindmeshDiskNearlyFull: {
    when: `${gauge('mindmesh_overload_stages', { where: { stage: /hold|busy/ } })} > 0`,
    for: '5m',
    severity: 'warning',
    summary: 'the disk of {{ $labels.instance }} is nearly full: it takes on less work',
    fix: 'Free space or enlarge the volume; the node then resumes automatically. `mindmesh status` shows how much is free.',
  },
  MindmeshNodeAlone: {
    when: `${gauge('mindmesh_mesh_peers', { where: { state: 'live' } })} == 0 and ignoring (state) ${gauge('mindmesh_mesh_peers', { where: { state: 'known' } })} > 0`,
    for: '10m',
    severity: 'critical',
    summary: '{{ $labels.instance }} hears from no other node',
    fix: 'Run `mindmesh peers -o wide` on the node: it shows the reason for each peer.',
  },
  MindmeshLogQuarantined: {
    when: `${increase('mindmesh_log_forks_total', { over: '1h' })} > 0`,
    for: '1m',
    severity: 'critical',
    summary: 'two nodes run with one key, so their log is quarantined',
    fix: 'Run `mindmesh status`: it names the log. Stop one of the two nodes and give it its own key.',
  },
  MindmeshKeyExpires: {
    when: `${gauge('mindmesh_key_expiry_timestamp_seconds', { where: { kind: /issuer|github|token/ } })} - time() < 14 * 86400`,
    for: '10m',
    severity: 'warning',
    summary: '{{ $labels.key }} of {{ $labels.instance }} expires within 14 days',
    fix: 'Run `mindmesh status`: it says how to replace the key.',
  },
  MindmeshCredentialNotRenewed: {
    when: `${gauge('mindmesh_key_expiry_timestamp_seconds', { where: { kind: 'credential' } })} - time() < 11 * 3600`,
    for: '10m',
    severity: 'warning',
    summary: 'the credential of {{ $labels.instance }} is not renewed, and expires within 11 hours',
    fix: 'Start an issuer of the organisation. `mindmesh status` says why the renewal fails.',
  },
  MindmeshNodeUnhealthy: {
    when: `${gauge('mindmesh_concerns', { where: { level: 'error' } })} > 0`,
    for: '10m',
    severity: 'warning',
    summary: '{{ $labels.instance }} reports an error, such as a refused key or a damaged store',
    fix: 'Run `mindmesh status` on any node: it names the error and its fix.',
  },
  MindmeshTasksGivenUp: {
    when: `${max('mindmesh_dead_tasks')} > 0`,
    for: '5m',
    severity: 'warning',
    summary: 'tasks were given up',
    fix: 'List them with their reasons: `mindmesh dlq ls`. Then `mindmesh dlq retry EVENT`, or `mindmesh dlq drop EVENT`.',
  },
  MindmeshTasksWaiting: {
    when: `${sum('mindmesh_tasks', { where: { state: 'waiting' } })} > 0`,
    for: '30m',
    severity: 'warning',
    summary: 'for half an hour, there have been tasks that no node takes',
    fix: 'Run `mindmesh tasks`: it shows what each waits for. If all nodes are busy, add some, or raise `generals[].concurrency`.',
  },
  MindmeshModelFails: {
    when: `${rate('mindmesh_model_calls_total', { where: { outcome: /refused|unavailable/ }, by: 'provider' })} / ${rate('mindmesh_model_calls_total', { by: 'provider' })} > 0.5`,
    for: '10m',
    severity: 'warning',
    summary: 'most calls of {{ $labels.provider }} fail',
    fix: 'Run `mindmesh status`: it shows the error. Check the address, the key and the provider. Work that waits for a model resumes automatically.',
  },
} as const satisfies Readonly<Record<string, Alert>>;
