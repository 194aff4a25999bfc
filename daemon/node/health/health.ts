import { findConcerns, findNodeConcerns } from '../../../roles/operator/concerns/concerns.ts';
import { type OrgHealth, orgHealth } from '../../../roles/operator/health/org-health.ts';
import { HealthReport } from '../../../roles/operator/health/report.ts';
import type { Step } from '../lifecycle.ts';
import { expiryGauge } from './expiries.ts';
import { nodeFacts, workFacts } from './facts.ts';
import type { HealthParts } from './parts.ts';
import { sharedSettings } from './settings.ts';

/** Returns what is wrong on any node of the org. */
export async function healthOfOrg(parts: HealthParts): Promise<OrgHealth> {
  const facts = { ...(await nodeFacts(parts)), ...(await workFacts(parts)) };
  return orgHealth(facts.self, findConcerns(facts), facts.members);
}

/** Announces the concerns of this node to the others. */
export function composeHealth(parts: HealthParts): Step {
  const { announcer, late, redact, runtime, metrics, orgPolicy } = parts.core;
  const report = new HealthReport({
    concerns: async () => {
      parts.keys.probe();
      return findNodeConcerns(await nodeFacts(parts));
    },
    settings: () => sharedSettings(parts.loaded.config, orgPolicy),
    changed: () => announcer.changed(),
    redact,
    runtime,
  });
  late.health = () => report.health;
  metrics.gauge('mindmesh_key_expiry_timestamp_seconds', () => expiryGauge(parts));
  metrics.gauge('mindmesh_concerns', () =>
    ['error', 'warning'].map((level) => ({
      labels: { level },
      value: report.health?.concerns.filter((concern) => concern.level === level).length ?? 0,
    })),
  );
  return { name: 'health', start: () => report.start(), stop: () => report.stop() };
}
