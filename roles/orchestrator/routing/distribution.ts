import type { MeshEvent } from '#protocols/events/event.ts';
import { buildSlotId, type SlotId } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { Candidate, DistributionRecord, SlotPlan } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import { type Strategy, StrategySchema } from '#protocols/work/dispatch.ts';
import { type RouteRule, SELF } from '#protocols/work/route.ts';
import { describeAwaitedNodes } from '../../policy/awaited-nodes.ts';
import { resolveCapabilities } from '../../policy/definitions/rule.ts';
import { parsePriority } from '../../policy/priority.ts';
import { NOBODY_OFFERS } from '../../policy/review.ts';
import type { Demand } from './demand.ts';
import type { MeshView } from './mesh-view.ts';
import { hasCapacity, isLive, type Offering, requireModel } from './offering.ts';
import { omitAsked, selectOrgs } from './partners.ts';
import type { SelectionContext } from './rank.ts';
import type { RoutingResult } from './routes.ts';
import { SELECTORS, scoreByLoad } from './strategies.ts';

export interface Placement {
  readonly slots: readonly SlotPlan[];
  readonly waiting: DistributionRecord['waiting'];
}

/** Chooses the nodes for each requested general. A general that no node can take now waits, with the reason. */
export function planPlacement(demands: readonly Demand[], subject: string, meshView: MeshView): Placement {
  const slots: SlotPlan[] = [];
  const waiting: DistributionRecord['waiting'] = [];
  for (const demand of demands) {
    const { rule, strategy, priority, model, team } = demand;
    const context = buildSelectionContext(demand, subject, meshView);
    const general = chooseLender(demand, demands, subject, meshView);
    const offerings = meshView
      .offerings(general)
      .map((each) => requireModel(each, model))
      .filter(
        ({ cluster, own }) => (demand.clusters?.includes(cluster) ?? true) && (general === demand.general || !own),
      );
    const own = offerings.some((each) => each.own) && { own: true as const };
    const opinion = demand.partner !== undefined && { isSecondOpinion: true as const };
    for (const { cluster, candidates } of SELECTORS[strategy](offerings, context).parts) {
      const base = {
        general,
        cluster,
        rule,
        strategy,
        priority,
        ...(model && { model }),
        ...(team && { team }),
        ...(demand.hasRuleClusters && demand.clusters && { clusters: [...demand.clusters] }),
      };
      if (candidates.some(isRanked)) {
        slots.push({ slot: buildSlotId(general, cluster), ...base, ...own, ...opinion, candidates: [...candidates] });
      } else {
        // Under its own name, because any org of the rule may take it later.
        waiting.push({
          ...base,
          general: demand.general,
          ...describeWaiting(formatWaitReason(offerings, candidates), findAbsentOrgs(demand, demands, meshView)),
        });
      }
    }
  }
  return { slots, waiting };
}

function buildSelectionContext(demand: Demand, subject: string, meshView: MeshView): SelectionContext {
  const { org, region, nearFirst } = meshView;
  return { org, region, nearFirst, subject, cursor: meshView.cursor(demand.general), wanted: demand.capabilities };
}

export function isRanked(candidate: Candidate): boolean {
  return candidate.rank !== undefined;
}

function describeWaiting(reason: string, absentOrgs: string[]) {
  if (absentOrgs.length === 0) return { reason };
  const absent = absentOrgs.map((org) => `the partner ${org} is not connected, or does not share this general`);
  return { reason: [reason, ...absent].join('; '), absentOrgs };
}

function formatWaitReason(offerings: readonly Offering[], candidates: readonly Candidate[]): string {
  if (candidates.length === 0) return NOBODY_OFFERS;
  const nameOf = (candidate: Candidate) =>
    offerings.find(({ peer }) => peer === candidate.peer)?.node ?? candidate.peer;
  const reasons = candidates.map((candidate) => `${nameOf(candidate)} in ${candidate.cluster} is ${candidate.reason}`);
  const isAway = ({ peer }: Candidate) => offerings.some((each) => each.peer === peer && each.state === 'away');
  const away = candidates.filter((each) => each.missing === undefined && isAway(each));
  const awaited = describeAwaitedNodes(away.map(nameOf), candidates);
  return [...reasons, ...(awaited === undefined ? [] : [awaited])].join('; ');
}

export interface FirstDecision {
  readonly event: MeshEvent;
  readonly routing: RoutingResult;
  readonly placement: Placement;
  /** Position among the events of the subject (W2). */
  readonly number: number;
  /** Wall clock, milliseconds. */
  readonly at: number;
  /** Wall-clock deadline for retries. */
  readonly deadline: number;
}

export function buildFirstDistribution({ event, routing, placement, ...rest }: FirstDecision): DistributionRecord {
  return withVersion({
    type: 'distribution',
    ...rest,
    eventId: event.id,
    subject: event.subject,
    kind: event.kind,
    revision: 0,
    rule: routing.rules.join(', '),
    strategy: [...new Set(routing.demands.map(({ strategy }) => strategy))].join(', '),
    priority: routing.priority,
    trust: routing.trust,
    slots: [...placement.slots],
    waiting: placement.waiting,
    ...(routing.keptHome && { keptHome: routing.keptHome }),
    ...(routing.repeated.length > 0 && { repeated: [...routing.repeated] }),
    ...routing.learning,
  });
}

/** Restores the generals of a decision, so that it can be made again unchanged even if the rules have changed since. */
export function restoreDemands(record: DistributionRecord, event: MeshEvent, rules: readonly RouteRule[]): Demand[] {
  const demands = new Map<string, Demand>();
  for (const each of [...record.slots, ...record.waiting]) {
    const { orgs, partner } = selectOrgs(
      each.general,
      rules.find(({ name }) => name === each.rule),
    );
    demands.set(each.general, {
      general: each.general,
      rule: each.rule ?? record.rule,
      strategy: parseStrategy(each.strategy ?? record.strategy),
      priority: parsePriority(each.priority ?? record.priority),
      model: each.model,
      ...(each.team && { team: each.team }),
      capabilities: resolveCapabilities(
        rules.find(({ name }) => name === each.rule),
        event,
      ),
      clusters: each.clusters ?? event.data.asked?.clusters,
      ...(each.clusters && { hasRuleClusters: true }),
      // A slot stays with its org. Otherwise two orgs might do the same work.
      ...(orgs && !record.slots.includes(each as SlotPlan) && { orgs }),
      partner,
    });
  }
  return [...demands.values()];
}

function parseStrategy(text: string): Strategy {
  const parsed = StrategySchema.safeParse(text);
  return parsed.success ? parsed.data : 'round_robin';
}

/**
 * Repeats a decision because new nodes have appeared: adds slots that had to wait and nodes that were not ranked. Slots
 * in `taken` (in progress or ended) are unchanged. Returns undefined if the new decision would change nothing.
 */
export function reviseDistribution(
  previous: DistributionRecord,
  placement: Placement,
  taken: ReadonlySet<SlotId>,
  times: { readonly at: number; readonly deadline: number },
): DistributionRecord | undefined {
  const retained = previous.slots.map((old) => {
    const revised = placement.slots.find(({ slot }) => slot === old.slot);
    return revised !== undefined && !taken.has(old.slot) && hasNewCandidate(old, revised) ? revised : old;
  });
  const added = placement.slots.filter(({ slot }) => !previous.slots.some((old) => old.slot === slot));
  const slots = [...retained, ...added];
  const isUnchanged = added.length === 0 && retained.every((plan) => previous.slots.includes(plan));
  if (isUnchanged && !previous.waiting.some((each) => isObsolete(each, placement))) return undefined;
  return {
    ...previous,
    at: times.at,
    deadline: Math.max(previous.deadline, times.deadline),
    revision: previous.revision + 1,
    slots,
    waiting: placement.waiting.filter(
      (each) => !slots.some(({ slot }) => slot === buildSlotId(each.general, each.cluster)),
    ),
  };
}

/** True if a broadcast no longer includes the cluster, for example because it cannot do the work. */
function isObsolete({ general, cluster }: Placement['waiting'][number], { slots, waiting }: Placement): boolean {
  const clusters = [...slots, ...waiting].flatMap((each) => (each.general === general ? (each.cluster ?? []) : []));
  return cluster !== undefined && clusters.length > 0 && !clusters.includes(cluster);
}

function hasNewCandidate(old: SlotPlan, revised: SlotPlan): boolean {
  const before = new Set(old.candidates.filter(isRanked).map(({ peer }) => peer));
  return revised.candidates.some((candidate) => isRanked(candidate) && !before.has(candidate.peer));
}

/**
 * Makes the last decision about generals that nobody offered for too long, or whose work was cancelled. Each gets a
 * slot, so that its end can be recorded.
 * @param ended entries of `previous.waiting`
 */
export function endWaiting(previous: DistributionRecord, at: number, ended = previous.waiting): DistributionRecord {
  const waiting = previous.waiting.filter((each) => !ended.includes(each));
  const slots = ended.map(({ reason: _reason, ...base }) => ({
    slot: buildSlotId(base.general, base.cluster),
    ...base,
    candidates: [],
  }));
  return { ...previous, at, revision: previous.revision + 1, slots: [...previous.slots, ...slots], waiting };
}

/**
 * Returns the general that gets the work: the local one if a node can take it now, otherwise that of the partner org
 * with the best locally measured score.
 */
export function chooseLender(demand: Demand, all: readonly Demand[], subject: string, meshView: MeshView): string {
  const { general } = demand;
  const orgs = listAllowedOrgs(demand, all);
  const context = buildSelectionContext(demand, subject, meshView);
  const listWithCapacity = (name: string): readonly Offering[] =>
    meshView.offerings(name).filter((each) => isLive(each, meshView.org) && hasCapacity(each));
  const isOwnAllowed = orgs.includes(SELF);
  if (isOwnAllowed && (orgs.length === 1 || listWithCapacity(general).length > 0)) return general;
  const others = orgs.filter((org) => org !== SELF).map((org) => ({ org, name: borrowedName(general, org) }));
  const shared = others.filter(({ org }) => meshView.isShared?.(org, general) === true);
  const nodes = shared.flatMap(({ name }) =>
    listWithCapacity(name).flatMap((offering) => (offering.own ? [] : [{ name, offering }])),
  );
  const pool = nodes.map(({ offering }) => offering);
  const rated = nodes.map(({ name, offering }) => ({ name, score: scoreByLoad(offering, pool, context).score }));
  const [best] = rated.sort((a, b) => b.score - a.score);
  return best?.name ?? (isOwnAllowed ? general : ((shared[0] ?? others[0])?.name ?? general));
}

function listAllowedOrgs({ general, orgs = [SELF] }: Demand, all: readonly Demand[]): readonly string[] {
  const asked = all.flatMap((each) => (each.partner === undefined ? [] : [each.general]));
  return omitAsked(general, orgs, asked);
}

/** Returns the partners of a rule whose general no node offers. */
function findAbsentOrgs(demand: Demand, all: readonly Demand[], meshView: MeshView): string[] {
  const { general, partner } = demand;
  const orgs = listAllowedOrgs(demand, all);
  if (partner !== undefined) return meshView.offerings(general).length === 0 ? [partner] : [];
  return orgs.filter((org) => org !== SELF && meshView.offerings(borrowedName(general, org)).every(({ own }) => own));
}
