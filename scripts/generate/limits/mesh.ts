import { REVIEW_TTL_MS } from '../../../agents/review/tables/expire-reviews.ts';
import { LIMITS } from '../../../protocols/names.ts';
import { SESSION_STATE_BYTES } from '../../../protocols/records/record.ts';
import { LEASE_MS, MAX_ATTEMPTS } from '../../../protocols/work/dispatch.ts';
import { REQUIRED_COPY_WAIT_MS, SHORT_COPY_WAIT_MS } from '../../../roles/aggregator/acknowledger.ts';
import { DRAIN_MS } from '../../../roles/general/general.ts';
import { MAX_RESUMES } from '../../../roles/general/workflow/session.ts';
import { CARD_TTL_MS } from '../../../roles/orchestrator/cluster-view.ts';
import { LAST_CHANCE_MS } from '../../../roles/orchestrator/event-worker.ts';
import { AGEING_MS } from '../../../roles/policy/priority.ts';
import { FORMER_TTL_MS, REPLACED_TTL_MS } from '../../../roles/replica/retention/expire-nodes.ts';
import { USAGE_TTL_MS } from '../../../roles/replica/retention/expire-usage.ts';
import { CARRIED_LIMITS } from '../../../roles/replica/retention/open-subjects.ts';
import { MAX_LINKS } from '../../../roles/replica/sync/choose-links.ts';
import { ANSWER_TIMEOUT_MS, UNREACHABLE_TIMEOUT_MS } from '../../../roles/replica/sync/floor-wait.ts';
import { MAX_PEER_HOLD_MS } from '../../../roles/replica/sync/peer-progress.ts';
import { count, duration, type Limits, size } from './limit.ts';

export const MESH_LIMITS: Limits = {
  'Log replication': [
    ['Size of a record', size(LIMITS.recordBytes), 'The record is rejected. Large webhook bodies are stored as blobs.'],
    ['Peers from which a node reads logs', count(MAX_LINKS), 'The logs of other nodes arrive through these peers.'],
    ['Wait for a second disk', duration(SHORT_COPY_WAIT_MS), 'The webhook gets 202, and `status` reports late copies.'],
    ['Wait for a second disk with `ingest.ack: peer`', duration(REQUIRED_COPY_WAIT_MS), 'The webhook gets 503.'],
  ],
  'Retention of records': [
    ['Wait for a peer that is missing old records', duration(MAX_PEER_HOLD_MS), 'The records are dropped anyway.'],
    [
      'Wait for records that a peer has dropped',
      `${duration(ANSWER_TIMEOUT_MS)}, or ${duration(UNREACHABLE_TIMEOUT_MS)} if an unreachable node may have them`,
      'The node [skips them](replication.md#below-a-floor).',
    ],
    [
      'Data about a former node',
      `${duration(FORMER_TTL_MS)}, or ${duration(REPLACED_TTL_MS)} for a replaced Pod`,
      'The data is deleted.',
    ],
    ['Model usage, outcomes, and people’s decisions in the audit', duration(USAGE_TTL_MS), 'They are deleted.'],
    ['Reviews and overrides of an inactive pull request', duration(REVIEW_TTL_MS), 'They are deleted.'],
    [
      'Open pull requests, and firing alert groups, that outlive `node.retention`',
      `${count(CARRIED_LIMITS.subjects)} of each`,
      'The events of the others expire.',
    ],
    [
      'Kept reviews of a pull request, or notifications of an alert group or incident',
      count(CARRIED_LIMITS.events),
      'The others expire. The findings of the pull request show as unknown.',
    ],
    ['Kept verdicts, proofs and thread changes of a pull request', count(CARRIED_LIMITS.actions), 'The oldest expire.'],
  ],
  'Task scheduling': [
    ['Attempts of a task', count(MAX_ATTEMPTS), 'The task becomes a dead letter.'],
    [
      'Wait for the last attempt of a task whose deadline passed while nodes were off',
      duration(LAST_CHANCE_MS),
      'The task becomes a dead letter.',
    ],
    ['Lease of a task whose node does not report', duration(LEASE_MS), 'The task is reassigned.'],
    ['Interruptions of one step of a session', count(MAX_RESUMES), 'The task starts over with a new attempt.'],
    ['State of a session in one record', size(SESSION_STATE_BYTES), 'The state is copied to other nodes separately.'],
    ['Wait in one queue', duration(AGEING_MS), 'The task gains one priority class in that queue.'],
    ['Absence of a cluster', duration(CARD_TTL_MS), 'Broadcasts no longer include the cluster.'],
    ['Work in progress at shutdown', duration(DRAIN_MS), 'The task is retried.'],
  ],
};
