import type { Severity } from '../../../protocols/event.ts';
import { type JsonObject, objectAt, textAt } from '../json.ts';

/** GitHub's severities in all kinds of alerts. Advisories say `moderate` for medium. */
const SEVERITY_OF: Readonly<Partial<Record<string, Severity>>> = {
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
export function githubSeverity(payload: JsonObject): Severity | undefined {
  const alert = objectAt(payload, 'alert');
  const rule = objectAt(alert, 'rule');
  const words = [
    textAt(alert, 'severity'),
    textAt(objectAt(alert, 'security_advisory'), 'severity'),
    textAt(rule, 'security_severity_level'),
    textAt(rule, 'severity'),
    textAt(objectAt(payload, 'security_advisory'), 'severity'),
    textAt(objectAt(payload, 'repository_advisory'), 'severity'),
  ];
  const word = words.find((each) => each !== '');
  return word === undefined ? undefined : SEVERITY_OF[word];
}
