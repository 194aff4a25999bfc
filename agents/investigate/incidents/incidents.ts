import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import type { AlertPlan } from '#protocols/records/alert-decision.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { DAY_MS, HOUR_MS, timestamp } from '#protocols/time.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import { isRequestedInvestigation } from '#protocols/work/thread-command.ts';
import type { Advice, Adviser, DecisionDraft } from '#roles/orchestrator/adviser.ts';
import type { RouteSource } from '#roles/orchestrator/routing/definitions/route-source.ts';
import type { Demand } from '#roles/orchestrator/routing/demand.ts';
import type { Placement } from '#roles/orchestrator/routing/distribution.ts';
import type { MeshView } from '#roles/orchestrator/routing/mesh-view.ts';
import type { RoutingResult } from '#roles/orchestrator/routing/routes.ts';
import { selectsAlert } from '#roles/policy/alert-selection.ts';
import {
  type AlertRules,
  answersAlerts,
  getPlan,
  isFiringAlert,
  listStartedAlerts,
  UNKNOWN_SEVERITY,
} from '#roles/policy/alerts.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import { narrowAlertBroadcast, omitRankings, planAlertPlacement, rankBySeverity } from './alert-placement.ts';
import { decideAlert, decideRequest, decideResolution } from './decide.ts';
import { listAlertKeys } from './keys.ts';
import type { DecidedAlert } from './membership.ts';
import { getAlertDecision } from './queries.ts';

export interface IncidentsOptions extends AlertRules {
  readonly clusterLabel?: string;
}

export interface IncidentsParts {
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly routes: RouteSource;
}

/** After this time, a flapping alert opens a new incident. */
export const ALERT_MEMORY_MS = DAY_MS;
/** Bounds the cost of a decision. The investigations of the last hour are kept, because the limit counts them. */
const MAX_REMEMBERED_ALERTS = 5_000;

/** Groups alerts into incidents. It remembers the recent decisions of all orchestrators, so any can take over. */
export class Incidents implements Adviser {
  readonly #options: IncidentsOptions;
  readonly #parts: IncidentsParts;
  readonly #recent = new Map<EventId, DecidedAlert>();

  constructor(options: IncidentsOptions, parts: IncidentsParts) {
    this.#options = options;
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const since = this.#parts.runtime.wall() - ALERT_MEMORY_MS;
    const rows: DecidedAlert[] = [];
    for await (const [, row] of eachRow(this.#parts.tables, 'alert_decisions')) if (row.at > since) rows.push(row);
    for (const row of rows.sort((a, b) => a.at - b.at)) this.#remember(row);
  }

  adjustRouting(routing: RoutingResult, event: MeshEvent, view: MeshView): RoutingResult {
    if (!isMonitoringAlert(event)) return routing;
    const needed = isFiringAlert(event) ? omitRankings(routing.demands, view) : routing.demands;
    const demands = needed.map((demand) => narrowAlertBroadcast(demand, event, view, this.#alertRouting));
    return rankBySeverity({ ...routing, demands }, event, this.#alertRouting);
  }

  place(demands: readonly Demand[], event: MeshEvent, view: MeshView): Placement | undefined {
    return isMonitoringAlert(event) ? planAlertPlacement(demands, event, view, this.#alertRouting) : undefined;
  }

  get #alertRouting() {
    return { rules: this.#parts.routes.current().routes, clusterLabel: this.#options.clusterLabel };
  }

  onRecord(record: MeshRecord): undefined {
    if (record.type !== 'distribution') return;
    const row = record.alert && getAlertDecision(record.eventId, this.#parts.tables);
    if (row !== undefined) this.#remember(row);
  }

  /**
   * Decides about an alert, and removes the generals that do not investigate it. The decision counts
   * at once, because the next alert may be decided before this one is on disk.
   */
  decide({ event, receivedAt, routing, table }: DecisionDraft): Advice | undefined {
    if (isRequestedInvestigation(event.id)) return this.#decideRequest(event, receivedAt, routing);
    // Any other replay is always investigated.
    if (!isMonitoringAlert(event) || event.causationid !== undefined) return undefined;
    const isNew = isFiringAlert(event) && event.kind === 'needs_attention';
    const own = routing.demands
      .filter((each) => each.followsIncidents && !answersAlerts(each))
      .map((each) => ({ general: each.general, ...selectAlertIds(each, event, table.routes) }));
    const followers = { hasBuiltIn: routing.demands.some(answersAlerts), own };
    if (isNew && !followers.hasBuiltIn && own.length === 0) return undefined;
    const { id: eventId, severity = UNKNOWN_SEVERITY } = event;
    const keys = this.#options.incidents ? listAlertKeys(event, this.#options.clusterLabel) : [];
    const notification = { eventId, severity, keys, receivedAt, at: timestamp(this.#parts.runtime) };
    const earlier = this.#listOthers(eventId);
    const alert = isNew
      ? decideAlert(notification, earlier, this.#options, followers)
      : decideResolution(notification, earlier);
    if (alert === undefined) return undefined;
    this.#remember({ ...notification, ...alert });
    const demands = routing.demands.filter((each) => !isNew || getPlan(alert, each)?.isInvestigated !== false);
    return { routing: { ...routing, demands }, alert };
  }

  /** A person's request counts against the hourly limit. It starts no other general, which might write to a forge. */
  #decideRequest(event: MeshEvent, receivedAt: number, routing: RoutingResult): Advice {
    const { id: eventId, severity = UNKNOWN_SEVERITY } = event;
    const notification = { eventId, severity, keys: [], receivedAt, at: timestamp(this.#parts.runtime) };
    const alert = decideRequest(notification, this.#listOthers(eventId), this.#options);
    this.#remember({ ...notification, ...alert });
    const demands = routing.demands.filter(({ general }) => hasTrait(general, 'investigates-alerts'));
    return { routing: { ...routing, demands: alert.isInvestigated ? demands : [] }, alert };
  }

  /** Omits the event itself, which is decided again if its record could not be written. */
  #listOthers(eventId: EventId): DecidedAlert[] {
    const since = this.#parts.runtime.wall() - ALERT_MEMORY_MS;
    for (const [id, { at }] of this.#recent) if (at <= since) this.#recent.delete(id);
    return [...this.#recent.values()]
      .filter((each) => each.eventId !== eventId)
      .sort((a, b) => a.receivedAt - b.receivedAt);
  }

  #remember(alert: DecidedAlert): void {
    this.#recent.set(alert.eventId, alert);
    if (this.#recent.size <= MAX_REMEMBERED_ALERTS) return;
    const since = this.#parts.runtime.wall() - HOUR_MS;
    const oldest = this.#recent.values().find(({ isInvestigated, at }) => !isInvestigated || at < since);
    if (oldest !== undefined) this.#recent.delete(oldest.eventId);
  }
}

/** A notification may have the alerts of several teams. */
function selectAlertIds(
  { general, rule }: Demand,
  event: MeshEvent,
  routes: readonly RouteRule[],
): Pick<AlertPlan, 'alertIds'> {
  const own = routes.filter(
    ({ name, generals, match }) => name === rule || (generals.includes(general) && match.alertLabels),
  );
  const started = listStartedAlerts(event);
  const selected = started.filter((alert) => own.some(({ match }) => selectsAlert(match.alertLabels, alert)));
  return own.length > 0 && selected.length < started.length ? { alertIds: selected.flatMap(({ id }) => id ?? []) } : {};
}
