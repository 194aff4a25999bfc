import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import { quote } from '../../context/prompts/subject.ts';
import { type Signal, signal } from './signal.ts';

const FAILED_STATES: ReadonlySet<string> = new Set([
  'failure',
  'error',
  'timed_out',
  'startup_failure',
  'action_required',
]);
const STOPPED_STATES: ReadonlySet<string> = new Set(['cancelled', 'stale', 'skipped', 'inactive']);
const PRODUCTION = /^(?:prod(?:uction)?|live|main)\b/i;
const RESOLVED_ALERT_STATES: ReadonlySet<string> = new Set([
  'resolved',
  'ok',
  'fixed',
  'dismissed',
  'auto_dismissed',
  'closed',
]);

/** Reports how something ended: checks, deployments, releases, alerts. */
export function detectOutcomeSignals(event: MeshEvent): Signal[] {
  return [
    ...detectCheckSignals(event),
    ...detectDeploymentSignals(event),
    ...detectReleaseSignals(event),
    ...detectAlertSignals(event),
  ];
}

function detectCheckSignals({ data }: MeshEvent): Signal[] {
  const { check, defaultBranch } = data;
  if (check === undefined) return [];
  const outcome = check.conclusion ?? check.status;
  const detail = `${quote(check.name)} on ${check.branch ?? check.headSha.slice(0, 7)} has the status ${quote(outcome)}.`;
  if (FAILED_STATES.has(outcome)) {
    const isMain = check.branch !== undefined && check.branch === defaultBranch;
    return [signal('failed', isMain ? 'high' : 'medium', 'A check failed', detail, check.name)];
  }
  if (STOPPED_STATES.has(outcome)) return [signal('stopped', 'low', 'A check did not finish', detail, check.name)];
  if (outcome === 'success' || outcome === 'neutral')
    return [signal('succeeded', 'info', 'A check passed', detail, check.name)];
  return [signal('still-running', 'info', 'A check is still running', detail, check.name)];
}

function detectDeploymentSignals({ data }: MeshEvent): Signal[] {
  const { deployment } = data;
  if (deployment === undefined) return [];
  const { environment, state = 'created', ref } = deployment;
  const isProduction = PRODUCTION.test(environment);
  const detail = `The deployment of ${ref} to ${quote(environment)} has the status ${quote(state)}.`;
  const production = isProduction
    ? [signal('production', 'low', 'Production environment', `The environment is ${quote(environment)}.`, environment)]
    : [];
  if (FAILED_STATES.has(state)) {
    return [
      signal('deployment-failed', isProduction ? 'critical' : 'high', 'A deployment failed', detail, environment),
      ...production,
    ];
  }
  if (state === 'success')
    return [signal('succeeded', 'info', 'A deployment succeeded', detail, environment), ...production];
  if (STOPPED_STATES.has(state))
    return [signal('stopped', 'info', 'A deployment is no longer active', detail, environment), ...production];
  return [signal('still-running', 'info', 'A deployment has not finished', detail, environment), ...production];
}

function detectReleaseSignals({ data }: MeshEvent): Signal[] {
  const { release } = data;
  if (release === undefined) return [];
  const signals: Signal[] = [];
  if (release.prerelease || release.draft) {
    const what = release.draft ? 'a draft' : 'a pre-release';
    signals.push(
      signal('prerelease', 'info', `It is ${what}`, `${quote(release.tag)} is not meant for general use.`, release.tag),
    );
  }
  if (release.body.trim() === '') {
    signals.push(
      signal(
        'no-notes',
        'medium',
        'The release has no notes',
        `${quote(release.tag)} does not say what changed.`,
        release.tag,
      ),
    );
  }
  return signals;
}

function detectAlertSignals({ data, severity }: MeshEvent): Signal[] {
  const { alert } = data;
  const rated: Signal[] =
    severity === undefined || severity === 'info'
      ? []
      : [
          signal(
            'severity',
            severity,
            `Reported with severity ${severity}`,
            `The severity of the event is ${severity}.`,
            'severity',
          ),
        ];
  if (alert === undefined) return rated;
  const detail = `${quote(alert.name)} is ${alert.status}.`;
  if (RESOLVED_ALERT_STATES.has(alert.status))
    return [signal('alert-over', 'info', 'An alert is resolved', detail, alert.name)];
  const level: Severity = severity ?? 'medium';
  return [signal('alert-open', level, 'An alert is open', detail, alert.name), ...rated];
}
