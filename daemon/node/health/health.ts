import { findConcerns, findNodeConcerns } from '../../../roles/operator/concerns.ts';
import { type OrgHealth, orgHealth } from '../../../roles/operator/health/org-health.ts';
import { HealthReport } from '../../../roles/operator/health/report.ts';
import type { Step } from '../lifecycle.ts';
import { type HealthParts, nodeFacts, workFacts } from './facts.ts';

/** Returns what is wrong on any node of the org. */
export async function healthOfOrg(parts: HealthParts): Promise<OrgHealth> {
  const facts = { ...(await nodeFacts(parts)), ...(await workFacts(parts)) };
  return orgHealth(facts.self, findConcerns(facts), facts.members);
}

/** Announces the concerns of this node to the others. */
export function composeHealth(parts: HealthParts): Step {
  const { announcer, late, redact, runtime } = parts.core;
  const report = new HealthReport({
    concerns: async () => findNodeConcerns(await nodeFacts(parts)),
    settings: () => undefined,
    changed: () => announcer.changed(),
    redact,
    runtime,
  });
  late.health = () => report.health;
  return { name: 'health', start: () => report.start(), stop: () => report.stop() };
}
