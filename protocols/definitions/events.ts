import { KINDS } from '../events/event-constants.ts';
import type { RouteMatch } from '../work/route.ts';

const GROUP_NAMES = ['pull_request', 'issue', 'ci_failed', 'alert'] as const;
type GroupName = (typeof GROUP_NAMES)[number];

/** The values of `when.events`. Whichever general gets a `run_requested` starts a coding agent. */
export const EVENT_NAMES = [...GROUP_NAMES, ...KINDS.filter((kind) => kind !== 'run_requested'), 'manual'] as const;
export type EventName = (typeof EVENT_NAMES)[number];

export const ALERT_TYPES = ['io.prometheus.alertmanager.*', 'com.grafana.alerting.*'];

const GROUPS: Readonly<Record<GroupName, RouteMatch>> = {
  pull_request: { kind: ['pr_created'] },
  issue: { kind: ['issue_opened'], readers: ['people', 'bot'] },
  ci_failed: { ci: 'failed' },
  alert: { kind: ['needs_attention'], type: ALERT_TYPES },
};

/**
 * With `when.labels`, a label that is added later counts too. Forges also report the labels of a new issue as added, so
 * its opening would be a second task. A head is reviewed once anyway.
 */
const LABELED_GROUPS: Readonly<Record<GroupName, RouteMatch>> = {
  ...GROUPS,
  pull_request: { kind: ['pr_created', 'pr_labeled'] },
  issue: { ...GROUPS.issue, kind: ['issue_labeled'] },
};

export function isGroup(event: EventName): event is GroupName {
  return Object.hasOwn(GROUPS, event);
}

export function getGroupMatch(group: GroupName, { hasLabels }: { readonly hasLabels: boolean }): RouteMatch {
  return (hasLabels ? LABELED_GROUPS : GROUPS)[group];
}

const PULL_REQUEST_KINDS = EVENT_NAMES.filter((kind) => /^(?:pr|review)_/.test(kind));
const ISSUE_KINDS = EVENT_NAMES.filter((kind) => kind.startsWith('issue_'));

/** The events that have what a condition or a setting needs. */
const EVENTS_WITH = {
  /** Others name no changed files. */
  paths: ['pull_request', ...PULL_REQUEST_KINDS, 'commit_graph'],
  labels: ['pull_request', 'issue', 'alert', ...PULL_REQUEST_KINDS, ...ISSUE_KINDS],
  branches: [
    'pull_request',
    'ci_failed',
    ...PULL_REQUEST_KINDS.filter((kind) => kind !== 'pr_commented'),
    'commit_graph',
    'needs_attention',
    'check_completed',
    'checks_requested',
    'status_changed',
    'workflow_completed',
    'workflow_progressed',
    'deployment_created',
    'deployment_status',
  ],
  /** Alerts have the last two kinds (T10). */
  clusterTools: ['alert', 'question', 'needs_attention', 'status_changed'],
  incidents: ['alert', 'needs_attention'],
  /** Anybody can cause these as often as they like, by writing or editing a text. */
  freeRepeats: [
    'pr_updated',
    'pr_commented',
    'review_submitted',
    'review_commented',
    'issue_updated',
    'issue_commented',
    'commit_commented',
    'discussion',
  ],
} as const satisfies Record<string, readonly EventName[]>;

export function eventHas(event: EventName, feature: keyof typeof EVENTS_WITH): boolean {
  return EVENTS_WITH[feature].some((each) => each === event);
}
