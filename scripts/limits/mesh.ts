import { REVIEW_TTL_MS } from '../../agents/review/tables/expire-reviews.ts';
import { FINAL_REPLICATION_TIMEOUT_MS } from '../../daemon/node/core.ts';
import { STOP_TIMEOUT_MS } from '../../daemon/node/lifecycle.ts';
import { LIMITS } from '../../protocols/names.ts';
import { SESSION_STATE_BYTES } from '../../protocols/records/record.ts';
import { CATCH_UP_WINDOW } from '../../protocols/wire/log-sync.ts';
import { LEASE_MS, MAX_ATTEMPTS, RUNNING_INTERVAL_MS } from '../../protocols/work/dispatch.ts';
import { REPLICATION_TIMEOUT_MS } from '../../roles/aggregator/aggregator.ts';
import { DRAIN_MS } from '../../roles/general/general.ts';
import { FAILURE_THRESHOLD, PROBE_INTERVAL_MS } from '../../roles/general/tasks/breaker.ts';
import { MAX_RESUMES } from '../../roles/general/workflow/session.ts';
import { CARD_TTL_MS } from '../../roles/orchestrator/cluster-view.ts';
import { BACKOFF_CAP_MS } from '../../roles/policy/backoff.ts';
import { AGEING_MS } from '../../roles/policy/priority.ts';
import { FORMER_TTL_MS, REPLACED_TTL_MS } from '../../roles/replica/retention/expire-nodes.ts';
import { MAX_LINKS } from '../../roles/replica/sync/choose-links.ts';
import { ANSWER_TIMEOUT_MS, UNREACHABLE_TIMEOUT_MS } from '../../roles/replica/sync/floor-wait.ts';
import { MAX_PEER_HOLD_MS } from '../../roles/replica/sync/peer-progress.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

export const MESH_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Log replication',
    limits: [
      [
        'Size of a record',
        size(LIMITS.recordBytes),
        'The record is rejected with `record-too-large`. Large bodies are stored as blobs instead.',
      ],
      [
        'Commit group',
        `${count(LIMITS.groupRecords, 'records')} or ${size(LIMITS.groupBytes)}`,
        'Further records join the next group.',
      ],
      ['Peers from which a node reads logs', count(MAX_LINKS), 'The logs of other nodes arrive through these peers.'],
      ['Batches in flight during catch-up', count(CATCH_UP_WINDOW), 'The sender waits.'],
      [
        'Wait for a second disk, with `ingest.ack: peer`',
        duration(REPLICATION_TIMEOUT_MS),
        'The webhook gets 503. Its event stays stored.',
      ],
      [
        'Wait for a peer to copy the log at shutdown',
        duration(FINAL_REPLICATION_TIMEOUT_MS),
        'The node logs a warning.',
      ],
    ],
  },
  {
    title: 'Retention of records',
    limits: [
      [
        'Wait for a peer that is unreachable, or copies no more records',
        duration(MAX_PEER_HOLD_MS),
        'Old records are dropped even if that peer is missing them.',
      ],
      [
        'Knowledge of a replaced Pod, unless it was killed while it could store events',
        duration(REPLACED_TTL_MS),
        'It is deleted when its records have expired.',
      ],
      [
        'Knowledge of any other node that has left, or is replaced or forgotten',
        duration(FORMER_TTL_MS),
        'It is deleted.',
      ],
      [
        'Review state of a pull request',
        duration(REVIEW_TTL_MS),
        'The state is dropped. An outage of a repository delays that for up to two years.',
      ],
      ['Wait for all links to confirm a floor', duration(ANSWER_TIMEOUT_MS), 'The node skips to the floor.'],
      [
        'Wait at a floor that is in doubt',
        duration(UNREACHABLE_TIMEOUT_MS),
        'The node skips to the floor, unless the missing records are [too young](replication.md#below-a-floor).',
      ],
    ],
  },
  {
    title: 'Task scheduling',
    limits: [
      ['Attempts of a task', count(MAX_ATTEMPTS), 'The task becomes a dead letter.'],
      ['Backoff between attempts', duration(BACKOFF_CAP_MS), 'The delay grows no further.'],
      [
        `Lease of a task, renewed every ${duration(RUNNING_INTERVAL_MS)}`,
        duration(LEASE_MS),
        'The owner reassigns the task.',
      ],
      [
        'Tasks of one general that fail in a row',
        count(FAILURE_THRESHOLD),
        `The circuit breaker admits one task every ${duration(PROBE_INTERVAL_MS)}.`,
      ],
      ['Interruptions of one step of a session', count(MAX_RESUMES), 'The task starts over with a new attempt.'],
      ['State of a session in one record', size(SESSION_STATE_BYTES), 'The state is copied to other nodes separately.'],
      ['Wait in the queue', duration(AGEING_MS), 'The task gains one priority class.'],
      ['Absence of a cluster', duration(CARD_TTL_MS), 'Broadcasts no longer include the cluster.'],
      ['Work in progress at shutdown', duration(DRAIN_MS), 'The attempt fails with `left`, and the task is retried.'],
      ['Shutdown of a node', duration(STOP_TIMEOUT_MS), 'The node stops waiting for the remaining steps.'],
    ],
  },
];
