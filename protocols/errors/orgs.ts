import type { ErrorEntry } from './entry.ts';

/** Work with other organisations. */
export const ORG_ERRORS = {
  'org-unknown': {
    retryable: false,
    http: 404,
    text: 'the org {org} is not in the policy',
    fix: 'Add it to `orgs.yaml` with its root key.',
  },
  'org-unreachable': {
    retryable: true,
    http: 503,
    text: 'no node of the org {org} can be reached: {problem}',
    fix: 'The connection is retried automatically. Check its addresses in `orgs.yaml`, and that its port for other orgs is open.',
  },
  'org-busy': {
    retryable: true,
    http: 503,
    text: 'the org {org} is not accepting more work right now: {reason}',
    fix: 'The task is offered again automatically.',
  },
  // Released, but not raised: such a task is parked instead.
  'org-undecided': {
    retryable: true,
    http: 409,
    text: 'this task is waiting for approval by the org {org}',
    fix: 'Ask them to run `mindmesh approvals ls`. The task continues automatically after their decision.',
  },
  'org-unshared': {
    retryable: false,
    http: 403,
    text: 'the policy does not share this event with {org}: {reason}',
    fix: '`mindmesh policy explain` shows which rules apply. After a change, `mindmesh dlq retry EVENT` tries again.',
  },
  'org-refused': {
    retryable: false,
    http: 403,
    text: 'the org {org} refused the task: {reason}',
    fix: 'Ask its operators. After a change there, `mindmesh dlq retry EVENT` offers the task again.',
  },
  'org-text-deleted': {
    retryable: false,
    http: 410,
    text: 'the text and the answer for {org} have been deleted',
    fix: 'Ask that org. `keepDays` in orgs.yaml sets how long they are kept after a task ends.',
  },
  'org-result-invalid': {
    retryable: false,
    http: 502,
    text: 'the answer of the org {org} cannot be used: {problem}',
    fix: 'Report this to its operators. `mindmesh dlq retry EVENT` fetches the answer again.',
  },
} as const satisfies Record<string, ErrorEntry>;
