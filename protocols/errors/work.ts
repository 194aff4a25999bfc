import type { ErrorEntry } from './entry.ts';

export const WORK_ERRORS = {
  'general-unknown': {
    retryable: false,
    http: 404,
    text: 'there is no general {general} in cluster {cluster}',
    fix: 'Run `mindmesh generals` to list the available generals.',
  },
  'nobody-to-ask': {
    retryable: false,
    http: 404,
    text: 'no general can answer the question: {problem}',
    fix: 'Run `mindmesh generals` to list the generals of each cluster.',
  },
  'command-refused': {
    retryable: false,
    http: 409,
    text: 'cannot run the command: {problem}',
    fix: '{fix}',
  },
  'trial-refused': {
    retryable: false,
    http: 409,
    text: 'no node can try {file}: {reasons}',
    fix: 'A trial needs a reachable node that runs generals. That node needs a model or the general’s endpoint, access to the repository, and this node in definitions.from. See docs/generals.md#trials.',
  },
  'general-not-here': {
    retryable: false,
    http: 404,
    text: 'this node does not run {general}',
    fix: 'Use one of the generals of this node: {offered}.',
  },
  'session-cancelled': {
    retryable: false,
    http: 409,
    text: '{by} has cancelled this session',
    fix: 'Run `mindmesh replay EVENT` to process the event again as a new event.',
  },
  'approval-wanted': {
    retryable: true,
    http: 409,
    text: 'waiting for approval: {what}',
    fix: 'Run `mindmesh approvals ls` to see the pending text and its code. Approve it on the command line, or comment `/mindmesh ok CODE`.',
  },
  'run-elsewhere': {
    retryable: false,
    http: 409,
    text: '{what} is only available from {where}',
    fix: 'Run the command on that node. `mindmesh peers` lists the nodes, and --socket selects another node on this machine.',
  },
  'run-refused': {
    retryable: false,
    http: 403,
    text: 'no coding agent may work on {repository}, because it could read files that `reviews.allowInTests` does not list: {problem}',
    fix: 'List the excluded files in `reviews.allowInTests`, next to their exclusion. If a task has failed for this reason, then run `mindmesh dlq retry EVENT`. To keep them from models, use the developer instead of a coding agent.',
  },
  'run-failed': {
    retryable: false,
    http: 502,
    text: 'the run {run} failed: {problem}',
    fix: 'Run `mindmesh runs output {run}` to see the end of its output, and `mindmesh dlq retry EVENT` to restart it on the same branch. `mindmesh dlq ls` shows the EVENT.',
  },
  'task-unanswered': {
    retryable: false,
    http: 502,
    text: 'the general gave no answer: {problem}',
    fix: 'Raise the limit that the message names in the general’s manifest, then run `mindmesh dlq retry EVENT`.',
  },
  'editor-missing': {
    retryable: false,
    http: 404,
    text: '{job} has no editor: {problem}',
    fix: '{fix}',
  },
  'editor-unreachable': {
    retryable: true,
    http: 503,
    text: 'cannot connect to the editor of {job}: {problem}',
    fix: '{fix}',
  },
  'queue-full': {
    retryable: true,
    http: 503,
    text: 'the queue of {general} is full (limit: {limit})',
    fix: 'No action is needed: the orchestrator tries another node. If this happens often, raise generals[].capacity on this node.',
  },
  'template-failed': {
    retryable: false,
    http: 500,
    text: 'cannot render the template {template}: {problem}',
    fix: 'Fix the template. It may only use variables that are defined in its context.',
  },
  'tool-unknown': {
    retryable: false,
    http: 400,
    text: 'there is no local tool {tool}; available servers: {known}',
    fix: 'Specify a server, or one of its tools as SERVER_TOOL. Add other servers in jobs.tools.servers.',
  },
  'general-invalid': {
    retryable: false,
    http: 500,
    text: 'the general in {file} is invalid: {problem}',
    fix: 'Fix or add the file, or remove the general’s directory. docs/generals.md describes the format, and `mindmesh generals new` creates a working example.',
  },
  'tool-failed': {
    retryable: false,
    http: 502,
    text: '{service}: {problem}',
    fix: 'The general gets the error and continues without the result. If the request was valid, check {key} and this node’s permissions on that service.',
  },
} as const satisfies Record<string, ErrorEntry>;
