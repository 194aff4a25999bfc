import type { ErrorEntry } from './entry.ts';

export const WORK_ERRORS = {
  'general-unknown': {
    retryable: false,
    http: 404,
    text: 'there is no general {general} in cluster {cluster}',
    fix: '`mindmesh generals` lists the available ones.',
  },
  'nobody-to-ask': {
    retryable: false,
    http: 404,
    text: 'nobody can be asked: {problem}',
    fix: '`mindmesh generals` lists the generals of each cluster.',
  },
  'general-not-here': {
    retryable: false,
    http: 404,
    text: 'this node does not offer {general}',
    fix: 'It offers: {offered}.',
  },
  // Released, but not raised: such a task is parked instead.
  'session-paused': {
    retryable: true,
    http: 409,
    text: '{by} has paused this session',
    fix: '`mindmesh sessions resume EVENT` continues it where it stopped.',
  },
  'session-cancelled': {
    retryable: false,
    http: 409,
    text: '{by} has cancelled this session',
    fix: '`mindmesh replay EVENT` processes the event again as a new one.',
  },
  'approval-wanted': {
    retryable: true,
    http: 409,
    text: 'waiting for approval: {what}',
    fix: '`mindmesh approvals ls` shows the text and its code. Approve it there, or with a comment `/mindmesh ok CODE`.',
  },
  // Released, but not raised: such a task is parked instead.
  'run-awaited': {
    retryable: true,
    http: 409,
    text: 'the run {run} has not finished',
    fix: '`mindmesh runs` shows its progress.',
  },
  'run-elsewhere': {
    retryable: false,
    http: 409,
    text: '{what} is only available from {where}',
    fix: 'Run the command there: `mindmesh peers` lists the nodes, and --socket selects another node on this machine.',
  },
  'run-failed': {
    retryable: false,
    http: 502,
    text: 'the run {run} failed: {problem}',
    fix: '`mindmesh runs output {run}` shows the end of its output; `mindmesh dlq retry EVENT` starts it again on the same branch.',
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
    text: 'the editor of {job} cannot be reached: {problem}',
    fix: '{fix}',
  },
  'queue-full': {
    retryable: true,
    http: 503,
    text: 'the queue of {general} is full ({limit})',
    fix: 'The orchestrator tries the next candidate automatically.',
  },
  'template-failed': {
    retryable: false,
    http: 500,
    text: 'the template {template} cannot be rendered: {problem}',
    fix: 'Use only variables that are defined in the context of the template.',
  },
  'tool-unknown': {
    retryable: false,
    http: 400,
    text: 'there is no local tool {tool}; available servers: {known}',
    fix: 'Specify a server, or one of its tools as SERVER_TOOL. Add other servers in the configuration of runs.',
  },
  'general-invalid': {
    retryable: false,
    http: 500,
    text: 'the general in {file} cannot be used: {problem}',
    fix: 'Fix the file, or remove its folder. docs/generals.md describes the format, and `mindmesh generals new` creates a working example.',
  },
  'tool-failed': {
    retryable: false,
    http: 502,
    text: '{service}: {problem}',
    fix: 'The general is told, and goes on without the result. If the request was valid, check {key} and the rights of this node there.',
  },
} as const satisfies Record<string, ErrorEntry>;
