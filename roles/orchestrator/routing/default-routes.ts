import type { RouteMatch, RouteRule } from '#protocols/work/route.ts';
import { COMMANDS } from '../../policy/command-table.ts';
import { listRouteTypes } from '../../policy/forges/forges.ts';

/**
 * The built-in routes. Several may match one event. Broadcast picks the named generals in every cluster, the other
 * strategies one instance of each.
 *
 * Every kind of event that GitHub sends has a route, if only to nobody: asking a model about housekeeping costs money
 * and yields nothing. `routing.unrouted` is for events that no route can know: custom events, and kinds that GitHub
 * adds later.
 */
export const DEFAULT_ROUTES: readonly RouteRule[] = [
  {
    name: 'needs-attention',
    match: { kind: 'needs_attention' },
    generals: ['triage-general', 'priority-general'],
    strategy: 'broadcast',
    whereItFires: true,
    priority: 'critical',
  },
  {
    name: 'review-started',
    match: { kind: 'review_started' },
    except: [{ review: 'over' }],
    generals: ['code-review-general', 'quality-assurance-general'],
    strategy: 'load_balanced',
    priority: 'high',
  },
  // The generals that see a review begin also see its end.
  {
    name: 'review-submitted',
    match: { kind: 'review_submitted' },
    except: [{ review: ['over', 'reply'] }],
    generals: ['code-review-general', 'quality-assurance-general'],
    strategy: 'load_balanced',
    priority: 'high',
  },
  // Replies in review threads are conversations between people.
  routeToNobody('review-reply', { review: 'reply' }),
  // A pull request that was merged or closed needs no review.
  routeToNobody('review-over', { review: 'over' }),
  {
    name: 'pr-created',
    match: { kind: 'pr_created' },
    except: [{ review: 'over' }],
    generals: ['architecture-general', 'security-general', 'code-review-general'],
    strategy: 'broadcast',
    priority: 'high',
  },
  {
    name: 'pull-request-opened',
    match: { kind: 'pr_created' },
    except: [{ review: 'over' }],
    generals: ['deployment-general', 'quality-assurance-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // The generals that reviewed a pull request when it was opened also review its changes. A general reviews each head
  // once, whatever asks for it.
  {
    name: 'new-commits',
    match: { review: 'changed' },
    generals: [],
    asOpened: true,
    strategy: 'round_robin',
    priority: 'high',
  },
  {
    name: 'review-asked',
    match: COMMANDS.review.match,
    generals: [],
    asOpened: true,
    strategy: 'round_robin',
    priority: 'high',
  },
  // Answered from the records, without a model, so any general can do it.
  {
    name: 'review-why',
    match: COMMANDS.why.match,
    generals: [
      'deployment-general',
      'code-review-general',
      'general-purpose-general',
      'quality-assurance-general',
      'security-general',
      'architecture-general',
      'documentation-general',
      'product-owner-general',
      'triage-general',
      'priority-general',
      'analytics-general',
      'metrics-general',
      'developer-general',
    ],
    oneOf: true,
    strategy: 'load_balanced',
    priority: 'high',
  },
  // Goes to nobody if no node can answer.
  {
    name: 'review-question',
    match: COMMANDS.ask.match,
    generals: ['code-review-general', 'quality-assurance-general', 'security-general', 'architecture-general'],
    oneOf: true,
    strategy: 'load_balanced',
    priority: 'high',
  },
  // Labels, assignees, milestones, merge queues, resolved threads, edited or deleted comments: none of it changes the
  // code.
  routeToNobody('pull-request-updated', { kind: ['pr_updated', 'pr_labeled'], type: listRouteTypes('all') }),
  {
    name: 'pr-merged',
    match: { kind: 'pr_merged' },
    generals: ['deployment-general', 'documentation-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // `closed` covers merged and unmerged pull requests.
  {
    name: 'pull-request-closed',
    match: { kind: ['pr_closed', 'pr_merged'] },
    generals: ['deployment-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // A suite reports the end of all its runs; a CI system without suites sends a status.
  {
    name: 'checks-completed',
    match: { kind: 'check_completed', type: listRouteTypes('pipelines') },
    generals: ['deployment-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // Each job of a pipeline also reports all of its state changes. Asking a model about each of them would only cost
  // money.
  routeToNobody('single-checks', { kind: 'check_completed', type: listRouteTypes('singleChecks') }),
  routeToNobody('checks-under-way', {
    kind: ['checks_requested', 'status_changed', 'workflow_progressed', 'workflow_completed'],
  }),
  {
    name: 'deployed',
    match: { kind: 'deployment_status', type: listRouteTypes('deploymentStatuses') },
    generals: ['deployment-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // The deployment status reports the outcome; page builds, reviews and protection rules are only steps on the way.
  routeToNobody('deployment-under-way', {
    kind: ['deployment_created', 'deployment_status'],
    type: listRouteTypes('all'),
  }),
  // In addition to the generals that handle everything that needs attention.
  {
    name: 'deployment-broken',
    match: { kind: 'needs_attention', type: listRouteTypes('deploymentStatuses') },
    generals: ['deployment-general'],
    strategy: 'round_robin',
    priority: 'critical',
  },
  {
    name: 'commit-graph',
    match: { kind: 'commit_graph' },
    except: [{ readers: 'nobody' }],
    generals: ['analytics-general', 'metrics-general'],
    strategy: 'round_robin',
    priority: 'low',
  },
  // GitHub reports a deleted branch or tag as a push without commits.
  routeToNobody('ref-deleted', { kind: 'commit_graph', readers: 'nobody' }),
  {
    name: 'issue-opened',
    match: { kind: 'issue_opened', readers: 'people' },
    generals: ['product-owner-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // These generals set labels where nobody has, and comment only on serious issues.
  {
    name: 'issue-sorted',
    match: { kind: 'issue_opened', readers: ['people', 'bot'] },
    generals: ['triage-general', 'priority-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  {
    name: 'issue-labeled',
    match: { kind: 'issue_labeled', readers: 'people' },
    generals: ['product-owner-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  {
    name: 'issue-commented',
    match: { kind: 'issue_commented', readers: 'people' },
    generals: ['product-owner-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // GitHub also sends comments on pull requests as `issue_comment`. There people talk to one another, and reviews have
  // their own routes. GitHub sends each remark of a review separately as well.
  routeToNobody('pull-request-commented', { kind: ['pr_commented', 'review_commented'] }),
  // An edited or closed issue, or an approval given on the command line, may answer a question of the product owner.
  {
    name: 'issue-updated',
    match: { kind: ['issue_updated', 'issue_closed'], readers: 'people' },
    except: [{ type: listRouteTypes('issueHousekeeping') }, { kind: 'issue_updated', trust: 'bot' }],
    generals: ['product-owner-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // Nobody reads replies to a bot's dependency dashboard, and a deleted or locked issue cannot be written to.
  routeToNobody('issue-unread', {
    kind: ['issue_opened', 'issue_labeled', 'issue_commented', 'issue_updated', 'issue_closed'],
    readers: ['bot', 'nobody'],
  }),
  routeToNobody('issue-housekeeping', { kind: ['issue_updated', 'issue_closed'], type: listRouteTypes('all') }),
  // Needs both the label and a member's approval of exactly that text, in either order.
  {
    name: 'ready-for-dev',
    match: { kind: ['issue_labeled', 'issue_commented', 'issue_updated'], development: 'begins' },
    generals: ['developer-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // The general starts a coding agent.
  {
    name: 'docs-run',
    match: { kind: 'run_requested', type: 'dev.mindmesh.run.docs' },
    generals: ['documentation-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  {
    name: 'code-run',
    match: { kind: 'run_requested', type: 'dev.mindmesh.run.code' },
    generals: ['developer-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // The developer answers remarks that people make on its pull request.
  {
    name: 'development-reviewed',
    match: { kind: 'review_submitted', development: 'reviewed' },
    generals: ['developer-general'],
    strategy: 'round_robin',
    priority: 'high',
  },
  {
    name: 'development-commented',
    match: { kind: 'pr_commented', development: 'reviewed' },
    generals: ['developer-general'],
    strategy: 'round_robin',
    priority: 'high',
  },
  {
    name: 'fix-asked',
    match: COMMANDS.fix.match,
    generals: ['developer-general'],
    strategy: 'round_robin',
    priority: 'high',
  },
  {
    name: 'proof-asked',
    match: COMMANDS.prove.match,
    generals: ['developer-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // The owner of a developer's pull request writes this event: a check failed, a finding blocks, or the base moved.
  {
    name: 'development-repair',
    match: { kind: 'status_changed', development: 'repair' },
    generals: ['developer-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // Merges only where `approvals.autoMerge` lists the repository.
  {
    name: 'development-approved',
    match: { kind: 'review_submitted', development: 'approved' },
    generals: ['deployment-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  // The security general looks at changes that widen access.
  {
    name: 'access-opened',
    match: { kind: 'access_changed', type: listRouteTypes('accessWidened') },
    generals: ['security-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  routeToNobody('access-changed', { kind: 'access_changed', type: listRouteTypes('all') }),
  // New severe alerts have the kind `needs_attention` instead.
  {
    name: 'security-alert',
    match: { kind: 'security_alert', type: listRouteTypes('all') },
    except: [{ type: listRouteTypes('redundantAlerts') }],
    generals: ['security-general'],
    strategy: 'round_robin',
    priority: 'normal',
  },
  routeToNobody('security-alert-told', { kind: 'security_alert', type: listRouteTypes('redundantAlerts') }),
  // These are conversations between people, and the mesh cannot reply to them.
  routeToNobody('talk', { kind: ['commit_commented', 'discussion'], type: listRouteTypes('all') }),
  // Refs, the wiki, names and settings. The push event reports pushed commits, and merges report what a release
  // contains.
  routeToNobody('repository-changed', {
    kind: ['repository_changed', 'release_published', 'release_changed'],
    type: listRouteTypes('all'),
  }),
  // Labels, milestones and boards are project planning, not work for a general.
  routeToNobody('project-changed', { kind: 'project_changed', type: listRouteTypes('all') }),
];

/** Returns a rule whose events count as routed, although no general gets them. */
export function routeToNobody(name: string, match: RouteMatch): RouteRule {
  return { name, match, generals: [], strategy: 'round_robin', priority: 'low' };
}

const REVIEW_ROUTES = ['review-started', 'review-submitted', 'pr-created', 'pull-request-opened'];

/** The built-in routes for `routing.reviewers: one`. Each reviewer gets one task, however many clusters there are. */
export const ONE_REVIEWER_ROUTES: readonly RouteRule[] = DEFAULT_ROUTES.map((rule) =>
  REVIEW_ROUTES.includes(rule.name) ? { ...rule, strategy: 'load_balanced', oneReviewer: true } : rule,
);
