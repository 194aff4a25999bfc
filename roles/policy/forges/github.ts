import type { ForgeTable } from './forge-table.ts';

/** Omits `milestoned`: a planned issue should be analysed, and without new text that costs no model call. */
const ISSUE_HOUSEKEEPING = [
  'assigned',
  'unassigned',
  'demilestoned',
  'typed',
  'untyped',
  'pinned',
  'unpinned',
  'locked',
  'unlocked',
  'deleted',
  'transferred',
  'field_added',
  'field_removed',
].map((action) => `com.github.issues.${action}`);
const ISSUE_RELATIONS = ['com.github.sub_issues.*', 'com.github.issue_dependencies.*', 'com.github.issue_relates_to.*'];

/** https://docs.github.com/webhooks/webhook-events-and-payloads */
export const GITHUB: ForgeTable = {
  source: 'github',
  name: 'GitHub',
  publicUrl: 'https://github.com',
  typePrefix: 'com.github.',
  openedType: 'com.github.pull_request.opened',
  meanings: {
    pullRequestChanged: /^pull_request\./,
    pullRequestEdited: /^pull_request\.edited$/,
    pullRequestProposed: /^pull_request\.(?:opened|reopened)$/,
    // GitHub sends no event for a push to a closed pull request.
    pullRequestResumed: /^pull_request\.(?:reopened|ready_for_review)$/,
    newHead: /^pull_request\.synchronize$/,
    push: /^push(?:\.|$)/,
    checkSuiteFinished: /^check_suite\.completed$/,
    commitStatus: /^status$/,
    deploymentStatus: /^deployment_status(?:\.|$)/,
    threadChanged: /^pull_request_review_thread\./,
    // Milestones of pull requests are reported as those of issues.
    issueOnly: /^issues\.(?!(?:de)?milestoned)/,
    repositoryRenamed: /^repository\.(?:renamed|transferred)$/,
    // For a fork, these events reach the fork's own hooks.
    writersOnly: /^(?:push|deployment|deployment_status|release)(?:\.|$)/,
  },
  routes: {
    all: ['com.github.*'],
    issueHousekeeping: [...ISSUE_HOUSEKEEPING, ...ISSUE_RELATIONS],
    pipelines: ['com.github.check_suite.*', 'com.github.status'],
    singleChecks: ['com.github.check_run.*'],
    deploymentStatuses: ['com.github.deployment_status.*'],
    accessWidened: [
      'com.github.public',
      'com.github.repository.publicized',
      'com.github.repository.transferred',
      'com.github.branch_protection_configuration.disabled',
      'com.github.branch_protection_rule.deleted',
      'com.github.branch_protection_rule.edited',
      'com.github.repository_ruleset.deleted',
      'com.github.repository_ruleset.edited',
      'com.github.deploy_key.created',
      'com.github.member.added',
      'com.github.member.edited',
      'com.github.personal_access_token_request.created',
      'com.github.security_and_analysis',
    ],
    redundantAlerts: [
      'com.github.*.fixed',
      'com.github.*.resolved',
      'com.github.*.auto_dismissed',
      'com.github.*.assignees_changed',
      'com.github.*.updated_assignment',
      'com.github.*.assigned',
      'com.github.*.unassigned',
      'com.github.*.validated',
      'com.github.repository_vulnerability_alert.*',
      'com.github.secret_scanning_alert_location.*',
      'com.github.security_advisory.*',
    ],
  },
};
