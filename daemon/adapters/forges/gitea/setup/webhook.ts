/**
 * The webhook that a node needs. `issues` and `pull_request` include their comments, labels, reviews and commits. A
 * server ignores events that it does not know.
 */
export const GITEA_WEBHOOK = {
  type: 'gitea',
  events: ['issues', 'pull_request', 'push', 'status', 'workflow_run', 'release'],
} as const;

/** The list of webhooks names the parts of `pull_request` one by one. */
export const REQUIRED_GITEA_EVENTS: readonly string[] = ['pull_request', 'pull_request_sync', 'pull_request_comment'];
