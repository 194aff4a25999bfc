import type { ErrorEntry } from './entry.ts';

/** Work with other organisations. */
export const ORG_ERRORS = {
  'org-unknown': {
    retryable: false,
    http: 404,
    text: 'the org {org} is not in the sharing policy',
    fix: 'Add the org and its root key to `orgs.yaml`.',
  },
  'org-unreachable': {
    retryable: true,
    http: 503,
    text: 'cannot connect to any node of the org {org}: {problem}',
    fix: 'The connection is retried automatically. Check the org’s addresses in `orgs.yaml`, and that its port for partners (border.port) is open.',
  },
  'org-busy': {
    retryable: true,
    http: 503,
    text: 'the org {org} is not accepting more work right now: {reason}',
    fix: 'No action is needed: the task is sent again automatically.',
  },
  'org-unshared': {
    retryable: false,
    http: 403,
    text: 'the sharing policy does not allow sharing this event with {org}: {reason}',
    fix: 'Run `mindmesh policy explain` to see which rules apply. After you change orgs.yaml, run `mindmesh dlq retry EVENT`. `mindmesh dlq ls` shows the EVENT.',
  },
  'org-refused': {
    retryable: false,
    http: 403,
    text: 'the org {org} rejected the task: {reason}',
    fix: 'Ask the operators of that org to allow the task, then run `mindmesh dlq retry EVENT`. `mindmesh dlq ls` shows the EVENT.',
  },
  'org-denied': {
    retryable: false,
    http: 403,
    text: 'the org {org} rejected the task: {reason}',
    fix: 'A denial is final. Request the work again, such as with `/mindmesh review`, or drop the dead letter.',
  },
  'org-text-deleted': {
    retryable: false,
    http: 410,
    text: 'the content and the result of this task for the org {org} have been deleted',
    fix: 'Ask that org for its copy. `keepDays` in orgs.yaml sets how long they are kept after a task ends.',
  },
  'org-result-invalid': {
    retryable: false,
    http: 502,
    text: 'the org {org} returned an invalid result: {problem}',
    fix: 'Report this to the operators of that org, then run `mindmesh dlq retry EVENT` to fetch the result again. `mindmesh dlq ls` shows the EVENT.',
  },
} as const satisfies Record<string, ErrorEntry>;
