import { findConcerns, findNodeConcerns } from '../../../roles/operator/concerns/concerns.ts';
import { mergeOrgHealth, type OrgHealth } from '../../../roles/operator/health/org-health.ts';
import { HealthReport } from '../../../roles/operator/health/report.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { readExpiryGauge } from './expiries.ts';
import { collectNodeFacts, collectWorkFacts } from './facts.ts';
import type { HealthParts } from './parts.ts';
import { digestSharedSettings } from './settings.ts';

/** Returns the concerns of all nodes of the org. */
export async function loadOrgHealth(parts: HealthParts): Promise<OrgHealth> {
  const facts = { ...(await collectNodeFacts(parts)), ...(await collectWorkFacts(parts)) };
  return mergeOrgHealth(facts.self, findConcerns(facts), facts.members, parts.roles.model?.assumedContexts);
}

/** Announces the concerns of this node to the others. */
export function composeHealth(parts: HealthParts): LifecycleStep {
  const { announcer, late, redact, runtime, metrics, orgPolicy } = parts.core;
  const report = new HealthReport({
    concerns: async () => {
      parts.keys.probe();
      return findNodeConcerns(await collectNodeFacts(parts));
    },
    assumedContexts: () => parts.roles.model?.assumedContexts,
    polls: () => parts.roles.poller?.reports(),
    settings: () => digestSharedSettings(parts.loaded.config, orgPolicy),
    changed: () => announcer.changed(),
    redact,
    runtime,
  });
  late.health = () => report.health;
  metrics.gauge('mindmesh_key_expiry_timestamp_seconds', () => readExpiryGauge(parts));
  metrics.gauge('mindmesh_concerns', () =>
    ['error', 'warning'].map((level) => ({
      labels: { level },
      value: report.health?.concerns.filter((concern) => concern.level === level).length ?? 0,
    })),
  );
  return { name: 'health', start: () => report.start(), stop: () => report.stop() };
}
