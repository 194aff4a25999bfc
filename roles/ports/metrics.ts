/**
 * Every metric of the product. Names end in their unit (`_total` counts things), times are seconds, labels are few and
 * their values come from closed sets: event ids, repositories and peers belong in the log. `docs/metrics.md` is
 * generated from this table.
 */
export interface MetricEntry {
  readonly kind: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  readonly labels: readonly string[];
  /** Upper bounds of a histogram; the default covers durations from 1 ms to 1 min. */
  readonly buckets?: readonly number[];
}

const BYTE_BUCKETS = [256, 1_024, 4_096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 26_214_400];
const RECORD_BUCKETS = [1, 2, 4, 8, 16, 32, 64, 128, 256];

export const METRICS = {
  // HTTP, recorded by one hook for every route
  http_requests_total: counter('HTTP requests served.', 'method', 'endpoint', 'status'),
  http_request_duration_seconds: histogram(
    'Time from the first byte of a request to the last byte of its response.',
    undefined,
    'method',
    'endpoint',
  ),
  http_request_size_bytes: histogram('Size of request bodies.', BYTE_BUCKETS, 'method', 'endpoint'),
  http_response_size_bytes: histogram('Size of response bodies.', BYTE_BUCKETS, 'method', 'endpoint'),
  // generals and distributions
  mindos_llm_generals_total: gauge('Known generals, counted once per cluster that runs them.'),
  mindos_llm_generals_active: gauge('Generals that accept work.'),
  mindos_llm_generals_busy: gauge('Generals whose live nodes are all at capacity.'),
  mindos_distributions_total: counter('Events routed to generals by this node, by routing strategy.', 'strategy'),
  // ingest
  mindmesh_ingest_deliveries_total: counter(
    'Webhooks and questions from Slack received, by outcome.',
    'source',
    'outcome',
  ),
  mindmesh_ingest_refused_total: counter('Webhooks rejected, by error code.', 'code'),
  mindmesh_ingest_buffered_bytes: gauge('Bytes of request bodies currently being received.'),
  mindmesh_ingest_waiting_events: gauge('Events not acknowledged yet, by the step they are waiting for.', 'for'),
  mindmesh_ingest_copy_seconds: histogram('Time that a response waited for another node to have a copy.'),
  mindmesh_ingest_late_copies_total: counter(
    'Requests acknowledged from one disk, because no peer had a copy in time.',
  ),
  mindmesh_polls_total: counter('Polls of a repository, by outcome.', 'outcome'),
  mindmesh_sweeps_total: counter('Checks of GitHub’s recent deliveries for missed webhooks, by outcome.', 'outcome'),
  mindmesh_sweep_redeliveries_total: counter('Redeliveries requested from GitHub, by outcome.', 'outcome'),
  mindmesh_sweep_missing_events: gauge(
    'Events that GitHub sent but that are missing from the log, as of the last check for missed webhooks.',
  ),
  // disk space and overload (I4, L8)
  mindmesh_disk_free_bytes: gauge('Free space on the disk of the data directory.'),
  mindmesh_store_bytes: gauge('Disk space used by the database in the data directory.'),
  mindmesh_open_events: gauge('Events whose processing has not finished.'),
  mindmesh_overload_stages: gauge(
    'Overload stage of this node (calm; hold: dispatches no tasks; busy: also accepts none; closed: also rejects webhooks): 1 for the current stage, otherwise 0.',
    'stage',
  ),
  mindmesh_ballast_bytes: gauge('Disk space reserved for emergencies (`node.ballast`); 0 after it was released.'),
  // the log
  mindmesh_log_commits_total: counter('Batches of records written and synced to disk.'),
  mindmesh_log_commit_records: histogram('Records in one batch written to disk.', RECORD_BUCKETS),
  mindmesh_log_commit_seconds: histogram('Time to write and sync one batch of records.'),
  mindmesh_log_records_total: counter('Records stored, by origin: this node or a peer.', 'from'),
  mindmesh_log_unreadable_total: counter('Records that this version cannot read.'),
  mindmesh_log_refused_total: counter('Records ignored because no credential authorises them.'),
  mindmesh_log_cut_records_total: counter(
    'Records deleted because their event has finished and is older than `node.retention`.',
  ),
  mindmesh_log_forks_total: counter('Logs quarantined because their node signed two conflicting versions.'),
  mindmesh_projection_faults_total: counter(
    'Records that could not be applied to a table of the store, because of a bug.',
    'projection',
  ),
  // health
  mindmesh_concerns: gauge(
    'Problems that `mindmesh status` lists for this node, and absent nodes and clusters, by level.',
    'level',
  ),
  mindmesh_key_expiry_timestamp_seconds: gauge(
    'When a key of this node expires, by kind: credential, issuer, github or token.',
    'kind',
    'key',
  ),
  // the mesh
  mindmesh_mesh_peers: gauge('Nodes of the mesh, by state as seen from this node.', 'state'),
  mindmesh_mesh_refused_total: counter('Connections and dials refused by admission control.', 'reason'),
  mindmesh_mesh_dial_failures_total: counter('Failed dials of known peers.'),
  mindmesh_gossip_repairs_total: counter('Dead gossip streams found on live connections, by repair.', 'action'),
  mindmesh_gossip_messages_total: counter('Gossip messages received, by verdict.', 'topic', 'verdict'),
  mindmesh_replication_batches_total: counter('Batches of records replicated, by direction.', 'direction'),
  mindmesh_replication_refused_total: counter('Batches of records rejected, by error code.', 'code'),
  // other orgs
  mindmesh_border_connections: gauge('Open connections with nodes of other orgs.', 'org'),
  mindmesh_border_refused_total: counter(
    'Connections with nodes of other orgs that were rejected or closed.',
    'reason',
  ),
  mindmesh_border_requests_total: counter(
    'Requests between orgs, by direction (in, out) and outcome.',
    'org',
    'direction',
    'outcome',
  ),
  // work
  mindmesh_dispatch_answers_total: counter('Responses of the nodes to which this node dispatched a task.', 'answer'),
  mindmesh_tasks: gauge('Unfinished tasks owned by this node, by state.', 'state'),
  mindmesh_tasks_ended_total: counter('Finished tasks owned by this node, by outcome.', 'outcome'),
  mindmesh_dead_tasks: gauge('Dead-lettered tasks of the org that have not been retried or dropped.'),
  mindmesh_task_transitions_total: counter('Tasks that entered a state, as recorded by this node.', 'state'),
  mindmesh_session_transitions_total: counter('Sessions that entered a state, as recorded by this node.', 'state'),
  mindmesh_run_transitions_total: counter('Runs that entered a phase, as recorded by this node.', 'phase'),
  mindmesh_executions_total: counter('Executions of generals on this node, by outcome.', 'general', 'outcome'),
  mindmesh_incomplete_results_total: counter('Results on this node that are partial or not done.', 'general', 'state'),
  mindmesh_execution_duration_seconds: histogram(
    'Duration of one execution of a general on this node.',
    undefined,
    'general',
  ),
  mindmesh_effects_total: counter(
    'External writes, such as comments and branches, attempted by this node, by outcome.',
    'kind',
    'outcome',
  ),
  mindmesh_effects_surplus_total: counter('Duplicate external writes, such as comments, that were removed.', 'kind'),
  // services
  mindmesh_endpoint_outage_seconds: gauge('Duration of a service’s current outage, or 0.', 'endpoint'),
  mindmesh_endpoint_calls_total: counter(
    'Tasks sent to a service: answered, unavailable or failed.',
    'endpoint',
    'outcome',
  ),
  mindmesh_endpoint_call_duration_seconds: histogram('Time until a service answered or failed.', undefined, 'endpoint'),
  // the model
  mindmesh_model_calls_total: counter(
    'Model turns, including retries of invalid output, by outcome.',
    'provider',
    'outcome',
  ),
  mindmesh_model_call_duration_seconds: histogram('Duration of one model turn.', undefined, 'provider'),
  mindmesh_model_tokens_total: counter('Tokens used, as reported by the provider.', 'provider', 'kind'),
  mindmesh_model_cost_usd_total: counter('US dollars spent, at the configured prices.', 'provider'),
  mindmesh_model_cache_total: counter('Lookups of model turns in the response cache, by outcome.', 'outcome'),
  mindmesh_model_escalations_total: counter(
    'Turns escalated from the small model class to the large one, by reason.',
    'why',
  ),
  mindmesh_model_refused_total: counter('Model calls rejected by a budget.', 'scope'),
  mindmesh_model_wait_seconds: histogram(
    'Time that model calls waited for the rate limit or a budget.',
    undefined,
    'for',
  ),
  // the process
  process_resident_memory_bytes: gauge('Resident memory.'),
  process_cpu_seconds_total: counter('CPU time used, user and system.'),
  process_start_time_seconds: gauge('Start time of the process, in seconds since 1970.'),
  nodejs_eventloop_lag_seconds: gauge(
    'Event loop lag since the last scrape, by quantile. Sampled for 1 minute after startup, 10 after a scrape.',
    'quantile',
  ),
} as const satisfies Readonly<Record<string, MetricEntry>>;

type MetricName = keyof typeof METRICS;

/** The names of one kind. */
type MetricNames<K extends MetricEntry['kind']> = {
  [N in MetricName]: (typeof METRICS)[N]['kind'] extends K ? N : never;
}[MetricName];

export type CounterName = MetricNames<'counter'>;
export type GaugeName = MetricNames<'gauge'>;
export type HistogramName = MetricNames<'histogram'>;

/** The labels of a metric. */
export type MetricLabels<N extends MetricName> = Readonly<Record<(typeof METRICS)[N]['labels'][number], string>>;

function counter<const L extends readonly string[]>(help: string, ...labels: L) {
  return { kind: 'counter', help, labels } as const;
}

function gauge<const L extends readonly string[]>(help: string, ...labels: L) {
  return { kind: 'gauge', help, labels } as const;
}

function histogram<const L extends readonly string[]>(help: string, buckets?: readonly number[], ...labels: L) {
  return { kind: 'histogram', help, labels, buckets } as const;
}
