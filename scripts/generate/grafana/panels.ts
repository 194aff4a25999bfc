import { queries } from './query.ts';

// The dashboard's panels, in the order in which someone on call needs them.

/** Units of Grafana. */
type Unit = 'short' | 's' | 'bytes' | 'percentunit' | 'currencyUSD' | 'cpm';

export interface Panel {
  readonly title: string;
  /** Tooltip of the title: what the numbers mean, or what to do. */
  readonly help: string;
  readonly unit: Unit;
  /** Query → legend, in which `{{label}}` stands for the value of a label. */
  readonly series: readonly (readonly [query: string, legend: string])[];
  /** In a row of numbers: red from this value on. Absent: never. */
  readonly redFrom?: number;
}

export interface PanelRow {
  readonly title: string;
  /** One number in each panel instead of a graph. */
  readonly isNumbers?: boolean;
  readonly panels: readonly Panel[];
}

const { gauge, sum, max, rate, increase, quantile } = queries({ nodes: /$instance/, over: '$__rate_interval' });
const selected = { over: '$__range' };
const webhooks = { method: 'POST', endpoint: /.*webhook.*/ };

export const ROWS: readonly PanelRow[] = [
  {
    title: 'Needs attention',
    isNumbers: true,
    panels: [
      {
        title: 'Webhooks rejected',
        help: '403: invalid signature. 429: rate limit exceeded. 503: run `mindmesh status` for the cause.',
        unit: 'short',
        series: [[increase('http_requests_total', { ...selected, where: { ...webhooks, status: /403|429|503/ } }), '']],
        redFrom: 1,
      },
      {
        title: 'Events missing',
        help: 'Events that GitHub sent, but that no node has stored. Their redelivery is requested automatically.',
        unit: 'short',
        series: [[max('mindmesh_sweep_missing_events'), '']],
        redFrom: 1,
      },
      {
        title: 'Dead letters',
        help: 'Tasks that failed permanently. List them with `mindmesh dlq ls`, and retry one with `mindmesh dlq retry EVENT`.',
        unit: 'short',
        series: [[max('mindmesh_dead_tasks'), '']],
        redFrom: 1,
      },
      {
        title: 'Tasks waiting',
        help: 'Tasks that no node has accepted yet. `mindmesh tasks` shows why.',
        unit: 'short',
        series: [[sum('mindmesh_tasks', { where: { state: 'waiting' } }), '']],
      },
      {
        title: 'Nodes low on disk space',
        help: 'Nodes that have stopped dispatching tasks, accepting tasks or accepting webhooks.',
        unit: 'short',
        series: [[sum('mindmesh_overload_stages', { where: { stage: /hold|busy|closed/ } }), '']],
        redFrom: 1,
      },
    ],
  },
  {
    title: 'Webhooks',
    panels: [
      {
        title: 'Webhooks by status',
        help: '202: stored. 200: duplicate.',
        unit: 'cpm',
        series: [[perMinute(rate('http_requests_total', { where: webhooks, by: 'status' })), '{{status}}']],
      },
      {
        title: 'Webhook latency',
        help: 'An event is on disk before its webhook is acknowledged.',
        unit: 's',
        series: [
          [quantile(0.5, 'http_request_duration_seconds', { where: webhooks }), 'p50'],
          [quantile(0.99, 'http_request_duration_seconds', { where: webhooks }), 'p99'],
        ],
      },
    ],
  },
  {
    title: 'Work',
    panels: [
      {
        title: 'Open work',
        help: 'Events that are still being processed, and their tasks by state.',
        unit: 'short',
        series: [
          [max('mindmesh_open_events'), 'events'],
          [sum('mindmesh_tasks', { by: 'state' }), 'tasks: {{state}}'],
        ],
      },
      {
        title: 'Tasks ended',
        help: 'Dead: failed permanently, or cancelled by a person.',
        unit: 'cpm',
        series: [
          [
            perMinute(
              rate('mindmesh_task_transitions_total', { where: { state: /done|failed|superseded|dead/ }, by: 'state' }),
            ),
            '{{state}}',
          ],
        ],
      },
      {
        title: 'Runs of coding agents',
        help: 'Phases that runs entered.',
        unit: 'cpm',
        series: [[perMinute(rate('mindmesh_run_transitions_total', { by: 'phase' })), '{{phase}}']],
      },
      {
        title: 'Task duration, p95',
        help: 'Time that a general works on one event, excluding waits.',
        unit: 's',
        series: [[quantile(0.95, 'mindmesh_execution_duration_seconds', { by: 'general' }), '{{general}}']],
      },
    ],
  },
  {
    title: 'Models',
    panels: [
      {
        title: 'Calls by outcome',
        help: 'Calls that would exceed a budget are not sent, and their tasks wait.',
        unit: 'cpm',
        series: [
          [perMinute(rate('mindmesh_model_calls_total', { by: ['provider', 'outcome'] })), '{{provider}}: {{outcome}}'],
          [perMinute(rate('mindmesh_model_refused_total', { by: 'scope' })), 'over budget: {{scope}}'],
        ],
      },
      {
        title: 'Cost per hour',
        help: 'At the configured prices.',
        unit: 'currencyUSD',
        series: [[`3600 * ${rate('mindmesh_model_cost_usd_total', { by: 'provider' })}`, '{{provider}}']],
      },
      {
        title: 'Call duration, p95',
        help: 'Durations above a minute are shown as one minute.',
        unit: 's',
        series: [[quantile(0.95, 'mindmesh_model_call_duration_seconds', { by: 'provider' }), '{{provider}}']],
      },
    ],
  },
  {
    title: 'Nodes',
    panels: [
      {
        title: 'Peers by state',
        help: 'As seen by the node with the most peers. Nodes that left remain known for a day.',
        unit: 'short',
        series: [[max('mindmesh_mesh_peers', { by: 'state' }), '{{state}}']],
      },
      {
        title: 'Free disk space',
        help: 'On the disk of the data directory.',
        unit: 'bytes',
        series: [[gauge('mindmesh_disk_free_bytes'), '{{instance}}']],
      },
      {
        title: 'Memory',
        help: 'Resident memory of the process.',
        unit: 'bytes',
        series: [[gauge('process_resident_memory_bytes'), '{{instance}}']],
      },
      {
        title: 'CPU usage',
        help: '100 % is one core.',
        unit: 'percentunit',
        series: [[rate('process_cpu_seconds_total', { by: 'instance' }), '{{instance}}']],
      },
    ],
  },
];

function perMinute(perSecond: string): string {
  return `60 * ${perSecond}`;
}
