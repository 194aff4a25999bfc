import type { ErrorEntry } from './entry.ts';

export const REPOSITORY_ERRORS = {
  'effect-unserved': {
    retryable: false,
    http: 501,
    text: 'this node cannot perform effects of kind {kind}',
    fix: 'Configure what the effect needs: comments, for example, need github.app, github.token or gitea.token.',
  },
  'forge-unconfigured': {
    retryable: false,
    http: 501,
    text: 'this node has no credentials for the forge of {repository}',
    fix: 'For OWNER/NAME set github.app or github.token. For HOST/OWNER/NAME set gitea.url, with that host, and gitea.token.',
  },
  'effect-invalid': {
    retryable: false,
    http: 500,
    text: 'an effect of kind {kind} is invalid: {problem}',
    fix: 'This is a bug; please report it.',
  },
  'effect-conflict': {
    retryable: false,
    http: 409,
    text: 'cannot create the {kind} {key}: {problem}',
    fix: 'A conflicting object already exists. Remove it, or keep it instead.',
  },
  // repositories, and the commands run in them
  'embeddings-unavailable': {
    retryable: true,
    http: 503,
    text: 'cannot get embeddings from {model}: {problem}',
    fix: 'Code search falls back to keywords. Check the address and the name of the model.',
  },
  'git-failed': {
    retryable: true,
    http: 502,
    text: 'git {what} failed: {problem}',
    fix: 'The command is retried. Check that git is installed, that the repository exists, and that the credential may read and write it.',
  },
  'git-conflict': {
    retryable: false,
    http: 409,
    text: 'the branch {branch} is no longer at {expected}',
    fix: 'Somebody else moved the branch; nothing was overwritten. Look at the new commits.',
  },
  'path-outside': {
    retryable: false,
    http: 400,
    text: 'the path {path} is not usable in the repository: {problem}',
    fix: 'Name a file below the root of the repository, with `/` between folders, not through a link and not in .git.',
  },
  'workspace-full': {
    retryable: false,
    http: 413,
    text: 'the workspace of {repository} is over its limit: {problem}',
    fix: 'Make a smaller change, or work on this repository outside the mesh.',
  },
  'job-refused': {
    retryable: false,
    http: 409,
    text: 'the job {job} was refused: {problem}',
    fix: 'Raise the quota of its namespace, or give this node the missing permission, then run `mindmesh dlq retry`.',
  },
  'sandbox-missing': {
    retryable: false,
    http: 501,
    text: 'cannot run commands of a repository safely on this machine: {problem}',
    fix: 'Install bubblewrap (`apt-get install bubblewrap`) and prlimit (util-linux), and allow user namespaces. Until then, no command of a repository is run.',
  },
  'developer-unequipped': {
    retryable: true,
    http: 501,
    text: 'this node is not configured to develop {subject}: it needs {missing}',
    fix: 'The task is retried on another node. At least one node that offers developer-general needs a model, credentials for the forge, effects.pullRequests: on, and bubblewrap (docs/developer.md). Then run `mindmesh dlq retry EVENT`.',
  },
  'edit-refused': {
    retryable: false,
    http: 422,
    text: 'the edit of {path} does not apply: {problem}',
    fix: 'Quote the current lines exactly, and enough of them to be unique, or give the whole file.',
  },
} as const satisfies Record<string, ErrorEntry>;
