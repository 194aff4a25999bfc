import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { Candidate, SlotPlan } from '#protocols/records/record.ts';
import type { Priority } from '#protocols/work/dispatch.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import type { Demand } from '#roles/orchestrator/routing/demand.ts';
import { isRanked, type Placement, planPlacement } from '#roles/orchestrator/routing/distribution.ts';
import type { MeshView } from '#roles/orchestrator/routing/mesh-view.ts';
import {
  findUnavailableReason,
  isLive,
  type Offering,
  preferTools,
  requireModel,
} from '#roles/orchestrator/routing/offering.ts';
import type { RoutingResult } from '#roles/orchestrator/routing/routes.ts';
import { listAlertClusters, ranksAlerts } from '#roles/policy/alerts.ts';
import { highestPriority } from '#roles/policy/priority.ts';

export interface AlertRouting {
  readonly rules: readonly RouteRule[];
  /** The label of an alert that names its cluster. */
  readonly clusterLabel?: string;
}

/** Keeps the record small. */
const MAX_ABSENT = 48;

/** Why a node is a candidate for an alert that names a cluster. */
const NOTES = {
  firing: 'the alert is firing in this cluster',
  absent: "this general is not available in the alert's cluster",
  noModel: "the alert's cluster has no model",
  returned: 'the alert fired in this cluster while the node was unavailable',
} as const;

const PRIORITY_BY_SEVERITY: Readonly<Record<Severity, Priority>> = {
  critical: 'critical',
  high: 'high',
  medium: 'normal',
  low: 'low',
  info: 'low',
};

/** Gives the built-in route's tasks the priority of the alert's severity. An org's own routes keep their priority. */
export function rankBySeverity(
  routing: RoutingResult,
  { severity }: MeshEvent,
  { rules }: AlertRouting,
): RoutingResult {
  const builtIn = rules.filter(({ whereItFires }) => whereItFires).map(({ name }) => name);
  if (severity === undefined || !routing.demands.some(({ rule }) => builtIn.includes(rule))) return routing;
  const demands = routing.demands.map((each) =>
    builtIn.includes(each.rule) ? { ...each, priority: PRIORITY_BY_SEVERITY[severity] } : each,
  );
  return { ...routing, demands, priority: highestPriority(demands.map(({ priority }) => priority)) };
}

/** Removes the generals that would only rank an alert, if a node can investigate it now. */
export function omitRankings(demands: readonly Demand[], view: MeshView): readonly Demand[] {
  const canInvestigate = ({ general, clusters }: Demand) =>
    hasTrait(general, 'investigates-alerts') &&
    view.offerings(general).some((each) => isLive(each, view.org) && clusters?.includes(each.cluster) !== false);
  return demands.some(canInvestigate) ? demands.filter((demand) => !ranksAlerts(demand)) : demands;
}

/**
 * Turns a broadcast into one task, unless the alert names several clusters that each get one. That task is not pinned
 * to a cluster, so that another cluster takes it over during an outage.
 */
export function narrowAlertBroadcast(demand: Demand, event: MeshEvent, view: MeshView, routing: AlertRouting): Demand {
  const named = listAlertClusters(event, routing.clusterLabel);
  if (demand.strategy !== 'broadcast' || named.length === 0 || !followsAlert(demand, routing)) return demand;
  const reachable = listLiveClusters(view.offerings(demand.general), named, view.org);
  return named.length > 1 && reachable.length > 0 ? demand : { ...demand, strategy: 'load_balanced' };
}

/**
 * Chooses among the nodes of the clusters where an alert fires, and there among those with tools. It waits for no
 * cluster: the alert may be about that very outage.
 */
export function planAlertPlacement(
  demands: readonly Demand[],
  event: MeshEvent,
  view: MeshView,
  routing: AlertRouting,
): Placement {
  const following = demands.filter((demand) => followsAlert(demand, routing));
  const others = demands.filter((demand) => !following.includes(demand));
  const placements = [
    ...following.flatMap((demand) => planNearAlert(demand, event, view, routing)),
    planPlacement(others, event.subject, view),
  ];
  return { slots: placements.flatMap(({ slots }) => slots), waiting: placements.flatMap(({ waiting }) => waiting) };
}

/** Gives a task to each cluster of these nodes, after a stand-in has answered for them. */
export function planFollowUp(demand: Demand, nodes: readonly Offering[], subject: string, view: MeshView): SlotPlan[] {
  return [...withNote(planInEachCluster(demand, nodes, subject, view), NOTES.returned).slots];
}

function planNearAlert(demand: Demand, event: MeshEvent, view: MeshView, routing: AlertRouting): Placement[] {
  const named = listAlertClusters(event, routing.clusterLabel);
  const all = view.offerings(demand.general).map((each) => requireModel(each, demand.model));
  const reachable = listLiveClusters(all, named, view.org);
  const narrowed = narrowAlertBroadcast(demand, event, view, routing);
  if (reachable.length === 0) {
    const placement = planAmong(narrowed, all, event.subject, view);
    return [named.length === 0 ? placement : withNote(placement, NOTES.absent)];
  }
  const near = all.filter(({ cluster }) => reachable.includes(cluster));
  const absent = all.filter((each) => named.includes(each.cluster) && !near.includes(each));
  const standIns = all.filter((each) => !near.includes(each) && each.hasModel === true);
  const hasModelNearby = near.some((each) => each.hasModel !== false && isLive(each, view.org));
  if (hasModelNearby || !standIns.some((each) => isLive({ ...each, state: 'live' }, view.org)))
    return [withAbsent(withNote(planAmong(narrowed, near, event.subject, view), NOTES.firing), absent, view.org)];
  const single: Demand = demand.strategy === 'broadcast' ? { ...demand, strategy: 'load_balanced' } : demand;
  return [
    withNote(planInEachCluster(narrowed, near, event.subject, view), NOTES.firing),
    withNote(planAmong(single, standIns, event.subject, view), NOTES.noModel),
  ];
}

/** Records the nodes of the alert's other clusters, so that they follow up when they return. */
function withAbsent({ slots, waiting }: Placement, absent: readonly Offering[], org: string): Placement {
  const listed = absent.slice(0, MAX_ABSENT).map((each): Candidate => {
    const { peer, cluster } = each;
    return { peer, cluster, score: 0, reason: findUnavailableReason(each, org) ?? '' };
  });
  const extend = (slot: SlotPlan) => ({ ...slot, candidates: [...slot.candidates, ...listed] });
  return { slots: slots.map((slot, index) => (index === 0 ? extend(slot) : slot)), waiting };
}

function planAmong(demand: Demand, nodes: readonly Offering[], subject: string, view: MeshView): Placement {
  const chosen = preferTools(nodes, view.org);
  const offerings = (general: string) => (general === demand.general ? chosen : view.offerings(general));
  return planPlacement([demand], subject, { ...view, offerings });
}

/** The slots keep the strategy of the demand, because a revision restores the demand from them. */
function planInEachCluster(demand: Demand, nodes: readonly Offering[], subject: string, view: MeshView): Placement {
  const { slots } = planAmong({ ...demand, strategy: 'broadcast' }, nodes, subject, view);
  return { slots: slots.map((slot) => ({ ...slot, strategy: demand.strategy })), waiting: [] };
}

/** Caller-chosen clusters, partners and an org's own broadcasts are never redirected to the alert's cluster. */
function followsAlert({ rule, strategy, clusters, orgs, partner }: Demand, { rules }: AlertRouting): boolean {
  if (clusters !== undefined || orgs !== undefined || partner !== undefined) return false;
  return strategy !== 'broadcast' || rules.some(({ name, whereItFires }) => name === rule && whereItFires);
}

function listLiveClusters(offerings: readonly Offering[], named: readonly string[], org: string): readonly string[] {
  return named.filter((name) => offerings.some((each) => each.cluster === name && isLive(each, org)));
}

function withNote({ slots, waiting }: Placement, note: string): Placement {
  const annotate = (each: Candidate) => (isRanked(each) ? { ...each, reason: `${each.reason}; ${note}` } : each);
  return { slots: slots.map((slot) => ({ ...slot, candidates: slot.candidates.map(annotate) })), waiting };
}
