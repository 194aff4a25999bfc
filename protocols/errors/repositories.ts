import type { ErrorEntry } from './entry.ts';

export const REPOSITORY_ERRORS = {
  'effect-unserved': {
    retryable: false,
    http: 501,
    text: 'this node is not configured to perform effects (external writes) of kind {kind}',
    fix: 'Configure credentials for the target service. Comments, for example, need github.app or github.token, or gitea.url and gitea.token.',
  },
  'forge-unconfigured': {
    retryable: false,
    http: 501,
    text: 'this node has no credentials for the forge of {repository}',
    fix: 'For a GitHub repository (OWNER/NAME), set github.app or github.token. For a Gitea repository (HOST/OWNER/NAME), set gitea.url to that host, and set gitea.token.',
  },
  'history-too-long': {
    retryable: false,
    http: 422,
    text: 'the history of {subject} is too long to find its last force push and its last change of base',
    fix: 'Open a new pull request from the same branch, and override the check there.',
  },
  'effect-invalid': {
    retryable: false,
    http: 500,
    text: 'an effect of kind {kind} is invalid: {problem}',
    fix: 'This is a bug in mindmesh. Please report it.',
  },
  'effect-conflict': {
    retryable: false,
    http: 409,
    text: 'cannot create the {kind} {key}: {problem}',
    fix: 'Resolve the conflict in the repository and run `mindmesh dlq retry EVENT`, or make the change manually. `mindmesh dlq ls` shows the EVENT.',
  },
  'embeddings-unavailable': {
    retryable: true,
    http: 503,
    text: 'cannot get embeddings from {model}: {problem}',
    fix: 'Check embeddings.baseUrl and embeddings.name. Until then, code search uses keywords only.',
  },
  'git-failed': {
    retryable: true,
    http: 502,
    text: 'git {what} failed: {problem}',
    fix: 'The command is retried. Check that git is installed, that the repository exists, and that this node’s token has read and write access to it.',
  },
  'path-outside': {
    retryable: false,
    http: 400,
    text: '{path} is not a valid path in the repository: {problem}',
    fix: 'Use a path relative to the repository root, with `/` as the separator. It must not follow a symbolic link or be inside .git.',
  },
  'workspace-full': {
    retryable: false,
    http: 413,
    text: 'the workspace of {repository} exceeds its limit: {problem}',
    fix: 'Make a smaller change, or work on this repository outside the mesh.',
  },
  'job-refused': {
    retryable: false,
    http: 409,
    text: 'the job {job} was rejected: {problem}',
    fix: 'Fix this cause, then run `mindmesh dlq retry EVENT`. `mindmesh doctor` checks whether jobs can run. `mindmesh dlq ls` shows the EVENT.',
  },
  'sandbox-missing': {
    retryable: false,
    http: 501,
    text: 'cannot run repository commands, because this machine has no working sandbox: {problem}',
    fix: 'Install bubblewrap (`apt-get install bubblewrap`) and prlimit (util-linux), and enable user namespaces. Until then, repository commands are not run.',
  },
  'sandbox-unavailable': {
    retryable: true,
    http: 503,
    text: '{problem}',
    fix: 'Check the events in the namespace of the sandboxes, and try again.',
  },
  'developer-unequipped': {
    retryable: true,
    http: 501,
    text: 'this node is not configured to implement {subject}: it needs {missing}',
    fix: 'Give one node that runs developer-general a model, forge credentials, `effects.pullRequests: on` and a sandbox: `sandbox.jobs.enabled` in Kubernetes, or bubblewrap on a server (docs/developer.md). Then run `mindmesh dlq retry EVENT`. `mindmesh dlq ls` shows the EVENT.',
  },
  'edit-refused': {
    retryable: false,
    http: 422,
    text: 'cannot apply the edit to {path}: {problem}',
    fix: 'Quote the current lines exactly, with enough context to be unique, or provide the whole file.',
  },
} as const satisfies Record<string, ErrorEntry>;
