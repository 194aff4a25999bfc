import { checkAbsentNodes, listAbsentNodes } from '#operator/health/concerns/absent-nodes.ts';
import type { ConcernFacts } from '#operator/health/concerns/concern.ts';
import { findConcerns, findNodeConcerns } from '#operator/health/concerns/concerns.ts';
import { checkStall } from '#operator/health/concerns/store.ts';
import { checkUnofferedGenerals } from '#operator/health/concerns/work.ts';
import { mergeOrgHealth, type OrgHealth, readConcerns } from '#operator/health/org-health.ts';
import { HealthReport } from '#operator/health/report.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { type KnownNode, loadKnownNodes } from '#roles/replica/queries/nodes/known-nodes.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { readExpiryGauge } from './expiries.ts';
import { collectNodeFacts, collectWorkFacts } from './facts.ts';
import type { HealthParts } from './parts.ts';
import { digestSharedSettings } from './settings.ts';

/** Returns the concerns of all nodes of the org. */
export async function loadOrgHealth(parts: HealthParts): Promise<OrgHealth> {
  const stall = findStall(parts);
  if (stall.length > 0) return mergeOrgHealth(parts.core.card, stall, parts.core.roster.members());
  const facts = { ...(await collectMeshFacts(parts)), ...(await collectWorkFacts(parts)) };
  return mergeOrgHealth(facts.self, findConcerns(facts), facts.members, parts.roles.model?.assumedContexts);
}

/** Returns the absent nodes that `status` reports, and that the roster has dropped after a day or a restart. */
export async function loadUnheardNodes(parts: HealthParts): Promise<KnownNode[]> {
  const facts = await collectMeshFacts(parts);
  const members = new Set(facts.members.map(({ peer }) => peer));
  return listAbsentNodes(facts).filter(({ card }) => !members.has(card.peer));
}

function findStall({ core, loaded }: HealthParts): Concern[] {
  return checkStall(core.stalls.state, loaded.config.node.dataDir);
}

async function collectMeshFacts(parts: HealthParts): Promise<ConcernFacts> {
  return addKnownNodes(await collectNodeFacts(parts), parts);
}

/** Only a missing model or general needs the stored nodes here. A store that cannot be read must still be announced. */
async function collectAnnouncedFacts(parts: HealthParts): Promise<ConcernFacts> {
  const facts = await collectNodeFacts(parts);
  const lacksModel = !facts.model.configured && facts.self.roles.includes('general');
  if (!lacksModel && checkUnofferedGenerals(facts).length === 0) return facts;
  return addKnownNodes(facts, parts).catch(() => facts);
}

/** Adds the nodes that are known from the store. A revoked one counts as forgotten, wherever it was revoked. */
async function addKnownNodes(facts: ConcernFacts, parts: HealthParts): Promise<ConcernFacts> {
  const { store, revoked } = parts.core;
  const known = await loadKnownNodes(facts.members, store.tables);
  return {
    ...facts,
    known: known.map((node) => (revoked.has(node.card.peer) ? { ...node, isForgotten: true } : node)),
  };
}

/** Announces the concerns of this node to the others. */
export function composeHealth(parts: HealthParts): LifecycleStep {
  const { announcer, late, redact, runtime, metrics, orgPolicy, orgSettings } = parts.core;
  const { orchestrator, routes } = parts.roles;
  const report = new HealthReport({
    concerns: async () => {
      const stall = findStall(parts);
      if (stall.length > 0) return stall;
      parts.keys.probe();
      return findNodeConcerns(await collectAnnouncedFacts(parts));
    },
    assumedContexts: () => parts.roles.model?.assumedContexts,
    polls: () => parts.roles.poller?.reports(),
    posted: () => parts.roles.notices?.posted?.(),
    settings: () =>
      digestSharedSettings({ ...parts.loaded.config, ...orgSettings.current }, orgPolicy, routes.current().digest),
    reviewRoutes: () => (orchestrator === undefined ? undefined : routes.current().reviewDigest),
    changed: () => announcer.changed(),
    redact,
    runtime,
  });
  late.health = () => report.health;
  late.concerns = async () => {
    const { concerns } = await loadOrgHealth(parts).catch((error: unknown) => {
      // A store that cannot be read must still be posted.
      if (parts.core.store.damage.problem === undefined) throw error;
      return { concerns: readConcerns(report.health) };
    });
    return concerns.map((each) => ({
      nodes: [parts.core.card.name],
      ...each,
      problem: redact(each.problem),
      fix: redact(each.fix),
    }));
  };
  metrics.gauge('mindmesh_key_expiry_timestamp_seconds', () => readExpiryGauge(parts));
  metrics.gauge('mindmesh_concerns', async () => {
    const facts = await collectMeshFacts(parts);
    const concerns = [...(report.health?.concerns ?? []), ...(facts.revocation ? [] : checkAbsentNodes(facts))];
    return ['error', 'warning'].map((level) => ({
      labels: { level },
      value: concerns.filter((concern) => concern.level === level).length,
    }));
  });
  const start = () => {
    routes.onChange(() => void report.start());
    // The regular check may be waiting for the disk.
    parts.core.stalls.onChange(() => void report.start());
    return report.start();
  };
  return { name: 'health', start, stop: () => report.stop() };
}
