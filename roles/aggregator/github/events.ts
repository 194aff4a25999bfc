import type { JsonObject } from '#lib/json.ts';
import type { Kind } from '#protocols/events/event.ts';
import {
  isDefaultBranchBroken,
  isDefaultBranchStatusFailed,
  isDeploymentBroken,
  isMerged,
  isOnPullRequest,
  isPending,
  isSevere,
  when,
} from './conditions.ts';

/** A kind, a function that derives the kind from the payload, or `not-ours`, which gets a 204 and counted. */
export type KindRule = Kind | 'not-ours' | ((payload: JsonObject) => Kind);

export interface EventRule {
  /**
   * The object that the payload must contain to be this event. Without it, the event counts as an unspecified change of
   * the repository.
   */
  readonly needs?: string;
  /** A field that marks payloads of which two may be identical and still be different events. */
  readonly repeats?: string;
  readonly actions?: Readonly<Record<string, KindRule>>;
  /** For every action not listed above, including future ones, and for events without an action. */
  readonly otherwise: KindRule;
}

/**
 * Every event that GitHub sends, with its kind in the mesh. Only this table decides what generals may see.
 *
 * - Everything a general could use is ours. Not ours is noise: stars and forks, billing, and the administration of
 * people and GitHub Apps that touches no repository.
 * - `needs_attention` is broadcast, so it is reserved for what somebody must act on now: a broken default branch or
 * environment, a severe alert, a leaked secret. A broken pipeline sends a check run for each of its jobs; only its
 * suite and its workflow run count.
 * - Kinds with a default route mean the act itself: a deleted comment is not `issue_commented`, and a removed label is
 * not `issue_labeled`. Such changes are `…_updated`.
 */
export const GITHUB_EVENTS: Readonly<Record<string, EventRule>> = {
  // Permissions and branch protection, for those who look after security.
  branch_protection_configuration: { otherwise: 'access_changed' },
  branch_protection_rule: { needs: 'rule', otherwise: 'access_changed' },
  deploy_key: { needs: 'key', otherwise: 'access_changed' },
  member: { needs: 'member', otherwise: 'access_changed' },
  personal_access_token_request: { otherwise: 'access_changed' },
  public: { otherwise: 'access_changed' },
  repository_ruleset: { needs: 'repository_ruleset', otherwise: 'access_changed' },
  security_and_analysis: { otherwise: 'access_changed' },
  team_add: { needs: 'team', otherwise: 'access_changed' },
  team: {
    needs: 'team',
    actions: { added_to_repository: 'access_changed', removed_from_repository: 'access_changed' },
    // Teams that are created, renamed or deleted in the org touch no repository. Repositories that lose a team send
    // their own event.
    otherwise: 'not-ours',
  },

  // Checks. `created`, `requested` and `rerequested` ask for work; `completed` reports the result.
  check_run: { needs: 'check_run', actions: { completed: 'check_completed' }, otherwise: 'checks_requested' },
  check_suite: {
    needs: 'check_suite',
    actions: { completed: when(isDefaultBranchBroken('check_suite'), 'needs_attention', 'check_completed') },
    otherwise: 'checks_requested',
  },
  merge_group: {
    needs: 'merge_group',
    actions: { checks_requested: 'checks_requested' },
    otherwise: 'repository_changed',
  },
  status: {
    otherwise: when(
      isDefaultBranchStatusFailed,
      'needs_attention',
      when(isPending, 'status_changed', 'check_completed'),
    ),
  },

  // Workflows. Only the run as a whole completes; a single job is just progress.
  workflow_dispatch: { repeats: 'workflow', otherwise: 'workflow_progressed' },
  workflow_job: { needs: 'workflow_job', otherwise: 'workflow_progressed' },
  workflow_run: {
    needs: 'workflow_run',
    actions: { completed: when(isDefaultBranchBroken('workflow_run'), 'needs_attention', 'workflow_completed') },
    otherwise: 'workflow_progressed',
  },

  // Deployments. Reviews and protection rules hold a deployment up, so they concern its status.
  deployment: { needs: 'deployment', otherwise: 'deployment_created' },
  deployment_protection_rule: { otherwise: 'deployment_status' },
  deployment_review: { otherwise: 'deployment_status' },
  deployment_status: {
    needs: 'deployment_status',
    otherwise: when(isDeploymentBroken, 'needs_attention', 'deployment_status'),
  },
  page_build: { needs: 'build', otherwise: 'deployment_status' },

  // Security. New severe alerts need attention; later changes (fixed, dismissed, assigned) do not.
  code_scanning_alert: {
    needs: 'alert',
    actions: {
      appeared_in_branch: when(isSevere, 'needs_attention', 'security_alert'),
      created: when(isSevere, 'needs_attention', 'security_alert'),
      reopened: when(isSevere, 'needs_attention', 'security_alert'),
      reopened_by_user: when(isSevere, 'needs_attention', 'security_alert'),
    },
    otherwise: 'security_alert',
  },
  dependabot_alert: {
    needs: 'alert',
    actions: {
      auto_reopened: when(isSevere, 'needs_attention', 'security_alert'),
      created: when(isSevere, 'needs_attention', 'security_alert'),
      reintroduced: when(isSevere, 'needs_attention', 'security_alert'),
      reopened: when(isSevere, 'needs_attention', 'security_alert'),
    },
    otherwise: 'security_alert',
  },
  // Old name of `dependabot_alert`. A hook with both would raise the alarm twice, so this one never does.
  repository_vulnerability_alert: { needs: 'alert', otherwise: 'security_alert' },
  repository_advisory: {
    needs: 'repository_advisory',
    // Someone has privately reported a vulnerability, and somebody must answer.
    actions: { reported: 'needs_attention' },
    otherwise: 'security_alert',
  },
  secret_scanning_alert: {
    needs: 'alert',
    // A secret in a repository has leaked, whatever it gives access to. These alerts have no severity.
    actions: { created: 'needs_attention', publicly_leaked: 'needs_attention', reopened: 'needs_attention' },
    otherwise: 'security_alert',
  },
  secret_scanning_alert_location: { needs: 'alert', otherwise: 'security_alert' },
  // Reports only that a scan ran. Its findings arrive as alerts.
  secret_scanning_scan: { otherwise: 'not-ours' },
  // Public advisories that concern no repository of ours: recorded without an alarm.
  security_advisory: { needs: 'security_advisory', otherwise: 'security_alert' },

  // Commits and refs. A push reports every ref that it moves; `create` and `delete` repeat some of them.
  commit_comment: { needs: 'comment', otherwise: 'commit_commented' },
  create: { otherwise: 'repository_changed' },
  delete: { otherwise: 'repository_changed' },
  push: { otherwise: 'commit_graph' },

  // Pull requests. Reopening one creates nothing: its reviews exist, and changes made meanwhile arrive as
  // `synchronize`.
  pull_request: {
    needs: 'pull_request',
    actions: {
      closed: when(isMerged, 'pr_merged', 'pr_closed'),
      labeled: 'pr_labeled',
      opened: 'pr_created',
      ready_for_review: 'review_started',
      review_requested: 'review_started',
    },
    otherwise: 'pr_updated',
  },
  pull_request_review: {
    needs: 'review',
    actions: { submitted: 'review_submitted' },
    otherwise: 'pr_updated',
  },
  pull_request_review_comment: {
    needs: 'comment',
    actions: { created: 'review_commented' },
    otherwise: 'pr_updated',
  },
  pull_request_review_thread: { needs: 'pull_request', otherwise: 'pr_updated' },

  // Issues and discussions. A comment on a pull request also arrives as `issue_comment`.
  discussion: { needs: 'discussion', otherwise: 'discussion' },
  discussion_comment: { needs: 'discussion', otherwise: 'discussion' },
  issue_comment: {
    needs: 'issue',
    actions: { created: when(isOnPullRequest, 'pr_commented', 'issue_commented') },
    otherwise: when(isOnPullRequest, 'pr_updated', 'issue_updated'),
  },
  issue_dependencies: { otherwise: 'issue_updated' },
  issue_relates_to: { otherwise: 'issue_updated' },
  issues: {
    needs: 'issue',
    actions: { closed: 'issue_closed', deleted: 'issue_closed', labeled: 'issue_labeled', opened: 'issue_opened' },
    otherwise: 'issue_updated',
  },
  sub_issues: { otherwise: 'issue_updated' },

  // Releases. One publication sends `created`, `published` and `released`; only `published` counts.
  package: { needs: 'package', actions: { published: 'release_published' }, otherwise: 'release_changed' },
  registry_package: {
    needs: 'registry_package',
    actions: { published: 'release_published' },
    otherwise: 'release_changed',
  },
  release: { needs: 'release', actions: { published: 'release_published' }, otherwise: 'release_changed' },

  // Planning.
  label: { needs: 'label', otherwise: 'project_changed' },
  milestone: { needs: 'milestone', otherwise: 'project_changed' },
  project: { needs: 'project', otherwise: 'project_changed' },
  project_card: { needs: 'project_card', otherwise: 'project_changed' },
  project_column: { needs: 'project_column', otherwise: 'project_changed' },
  projects_v2: { otherwise: 'project_changed' },
  projects_v2_item: { needs: 'projects_v2_item', otherwise: 'project_changed' },
  projects_v2_status_update: { otherwise: 'project_changed' },

  // The repository itself, and its wiki, which counts as documentation.
  custom_property_values: { otherwise: 'repository_changed' },
  gollum: { otherwise: 'repository_changed' },
  repository: {
    actions: { privatized: 'access_changed', publicized: 'access_changed', transferred: 'access_changed' },
    otherwise: 'repository_changed',
  },
  repository_import: { otherwise: 'repository_changed' },

  // Custom events, whose meaning is up to the user's own routes.
  repository_dispatch: { repeats: 'client_payload', otherwise: 'other' },

  // Not ours: stars and forks.
  fork: { otherwise: 'not-ours' },
  star: { otherwise: 'not-ours' },
  watch: { otherwise: 'not-ours' },
  // Not ours: billing.
  marketplace_purchase: { otherwise: 'not-ours' },
  sponsorship: { otherwise: 'not-ours' },
  // Not ours: people of an org, outside any repository.
  membership: { otherwise: 'not-ours' },
  org_block: { otherwise: 'not-ours' },
  organization: { otherwise: 'not-ours' },
  // Not ours: the App, the hook and the org's own settings. These are the operator's, and no general may change them.
  custom_property: { otherwise: 'not-ours' },
  github_app_authorization: { otherwise: 'not-ours' },
  installation: { otherwise: 'not-ours' },
  installation_repositories: { otherwise: 'not-ours' },
  installation_target: { otherwise: 'not-ours' },
  meta: { otherwise: 'not-ours' },
};

/** Events that GitHub adds later are stored, and routed like any event without a route of its own. */
const UNKNOWN_EVENT_RULE: EventRule = { otherwise: 'other' };

export function findEventRule(event: string): EventRule {
  return Object.hasOwn(GITHUB_EVENTS, event) ? (GITHUB_EVENTS[event] ?? UNKNOWN_EVENT_RULE) : UNKNOWN_EVENT_RULE;
}

/** @param action as in the payload, empty if there is none */
export function classifyEvent(rule: EventRule, action: string, payload: JsonObject): Kind | 'not-ours' {
  const actionRule =
    rule.actions !== undefined && Object.hasOwn(rule.actions, action) ? rule.actions[action] : undefined;
  const chosen = actionRule ?? rule.otherwise;
  return typeof chosen === 'function' ? chosen(payload) : chosen;
}
