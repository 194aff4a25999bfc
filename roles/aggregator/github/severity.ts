import type { JsonObject } from '#lib/json.ts';
import type { Severity } from '#protocols/events/event.ts';
import { getObject, getString } from '../json.ts';

/** GitHub's severities in all kinds of alerts. Advisories say `moderate` for medium. */
const SEVERITIES_BY_NAME: Readonly<Partial<Record<string, Severity>>> = {
  critical: 'critical',
  high: 'high',
  error: 'high',
  medium: 'medium',
  moderate: 'medium',
  warning: 'medium',
  low: 'low',
  note: 'low',
  none: 'info',
};

/**
 * Returns the severity in an alert's payload; undefined if there is none. Code scanning has two: the security severity
 * takes precedence over that of the rule.
 */
export function readGithubSeverity(payload: JsonObject): Severity | undefined {
  const alert = getObject(payload, 'alert');
  const rule = getObject(alert, 'rule');
  const candidates = [
    getString(alert, 'severity'),
    getString(getObject(alert, 'security_advisory'), 'severity'),
    getString(rule, 'security_severity_level'),
    getString(rule, 'severity'),
    getString(getObject(payload, 'security_advisory'), 'severity'),
    getString(getObject(payload, 'repository_advisory'), 'severity'),
  ];
  const name = candidates.find((each) => each !== '');
  return name === undefined ? undefined : SEVERITIES_BY_NAME[name];
}
