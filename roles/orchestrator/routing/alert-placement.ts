import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { SlotPlan } from '../../../protocols/records/record.ts';
import { hasClusterTools } from '../../../protocols/work/capabilities.ts';
import { listAlertClusters } from '../../policy/alerts.ts';
import { isRanked, type Placement, planPlacement } from './distribution.ts';
import type { MeshView } from './mesh-view.ts';
import { findUnavailableReason, type Offering, requireModel } from './offering.ts';
import type { Demand } from './routes.ts';
import type { RouteRule } from './rule.ts';

export interface AlertRouting {
  readonly rules: readonly RouteRule[];
  /** The label of an alert that names its cluster. */
  readonly clusterLabel?: string;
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
  const named = listAlertClusters(event, routing.clusterLabel);
  const following = demands.filter((demand) => followsAlert(demand, routing));
  const others = demands.filter((demand) => !following.includes(demand));
  const local = following.map((demand): Placement => {
    const all = view.offerings(demand.general).map((each) => requireModel(each, demand.model));
    const reachable = listLiveClusters(all, named, view.org);
    const near = reachable.length === 0 ? all : all.filter(({ cluster }) => reachable.includes(cluster));
    const chosen = preferTools(near, view.org);
    const offerings = (general: string) => (general === demand.general ? chosen : view.offerings(general));
    const narrowed = narrowAlertBroadcast(demand, event, view, routing);
    const { slots, waiting } = planPlacement([narrowed], event.subject, { ...view, offerings });
    const note =
      reachable.length > 0
        ? 'the alert is firing in this cluster'
        : "this general is not available in the alert's cluster";
    return { slots: named.length === 0 ? slots : slots.map((slot) => withNote(slot, note)), waiting };
  });
  const placements = [...local, planPlacement(others, event.subject, view)];
  return { slots: placements.flatMap(({ slots }) => slots), waiting: placements.flatMap(({ waiting }) => waiting) };
}

/** Caller-chosen clusters, partners and an org's own broadcasts are never redirected to the alert's cluster. */
function followsAlert({ rule, strategy, clusters, orgs, partner }: Demand, { rules }: AlertRouting): boolean {
  if (clusters !== undefined || orgs !== undefined || partner !== undefined) return false;
  return strategy !== 'broadcast' || rules.some(({ name, whereItFires }) => name === rule && whereItFires);
}

function listLiveClusters(offerings: readonly Offering[], named: readonly string[], org: string): readonly string[] {
  return named.filter((name) => offerings.some((each) => each.cluster === name && isLive(each, org)));
}

/** Excludes the nodes without tools, in each cluster that has a live one with tools. */
function preferTools(offerings: readonly Offering[], org: string): readonly Offering[] {
  const equipped = new Set(
    offerings.filter((each) => hasClusterTools(each) && isLive(each, org)).map(({ cluster }) => cluster),
  );
  return offerings.filter((each) => hasClusterTools(each) || !equipped.has(each.cluster));
}

function isLive(offering: Offering, org: string): boolean {
  return findUnavailableReason(offering, org) === undefined;
}

function withNote(slot: SlotPlan, note: string): SlotPlan {
  const candidates = slot.candidates.map((each) =>
    isRanked(each) ? { ...each, reason: `${each.reason}; ${note}` } : each,
  );
  return { ...slot, candidates };
}
