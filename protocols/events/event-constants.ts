/**
 * Enums and limits of events, separate from their schemas: a thread that only creates events saves the 8 MB that the
 * schemas take.
 */

/** Short names for what happened, which routes match on. */
export const KINDS = [
  'review_started',
  'review_submitted',
  'needs_attention',
  'commit_graph',
  'pr_created',
  'pr_merged',
  'pr_updated',
  'pr_closed',
  'pr_labeled',
  'pr_commented',
  'review_commented',
  'issue_opened',
  'issue_updated',
  'issue_labeled',
  'issue_closed',
  'issue_commented',
  'commit_commented',
  'check_completed',
  'checks_requested',
  'status_changed',
  'workflow_completed',
  'workflow_progressed',
  'deployment_created',
  'deployment_status',
  'release_published',
  'release_changed',
  'discussion',
  'security_alert',
  'repository_changed',
  'access_changed',
  'project_changed',
  'run_requested',
  'question',
  'other',
] as const;

/** GitHub's author_association as in the payload. The repository's org later maps it to a trust level (T6). */
export const ASSOCIATIONS = [
  'OWNER',
  'MEMBER',
  'COLLABORATOR',
  'CONTRIBUTOR',
  'FIRST_TIME_CONTRIBUTOR',
  'FIRST_TIMER',
  'MANNEQUIN',
  'NONE',
  'UNKNOWN',
] as const;

/** How far the org of the repository trusts the actor; decided before routing and recorded (T6). */
export const TRUST_LEVELS = ['owner', 'member', 'collaborator', 'stranger', 'bot'] as const;

/** Who reads the comments on an issue, a pull request or a discussion. */
export const READERS = ['people', 'bot', 'nobody'] as const;

export const SEVERITIES = ['info', 'low', 'medium', 'high', 'critical'] as const;

/** The label of an alert that names its cluster, unless an org sets another. */
export const DEFAULT_CLUSTER_LABEL = 'cluster';

/** The default of `alerts.investigationsPerHour`. */
export const DEFAULT_INVESTIGATIONS_PER_HOUR = 30;

export function isAtLeast(severity: (typeof SEVERITIES)[number], min: (typeof SEVERITIES)[number]): boolean {
  return SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(min);
}

/**
 * Maximum text length per kind of field, in UTF-16 code units; truncated text ends with a marker. All fields together
 * fit into one record.
 */
export const TEXT_LIMITS = { title: 1_024, name: 512, body: 32_768, message: 2_048, url: 2_048 } as const;
export const LIST_LIMITS = { labels: 100, commits: 50, paths: 100 } as const;
