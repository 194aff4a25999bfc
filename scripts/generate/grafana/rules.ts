import type { Alert } from './alerts.ts';

/** Returns a file of rules for Prometheus. */
export function rulesOf(alerts: Readonly<Record<string, Alert>>): object {
  const rules = Object.entries(alerts).map(([alert, { when, for: lasting, severity, summary, fix }]) => ({
    alert,
    expr: when,
    for: lasting,
    labels: { severity },
    annotations: { summary, description: fix },
  }));
  return { groups: [{ name: 'mindmesh', rules }] };
}
