import type { MeshEvent } from '#protocols/events/event.ts';
import { GENERALS, hasTrait } from '#protocols/generals.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { hasClusterTools } from '#protocols/work/capabilities.ts';
import { isFromStandIn } from '#protocols/work/incomplete.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import { restoreDemands } from '#roles/orchestrator/routing/distribution.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { Task } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { planFollowUp } from './incidents/alert-placement.ts';

/** Recent events that a starting node searches for alerts which a stand-in has answered. */
const CATCH_UP_EVENTS = 500;
const INVESTIGATORS = GENERALS.map(({ name }) => name).filter((name) => hasTrait(name, 'investigates-alerts'));

/**
 * Lets the cluster of an alert investigate when it returns, if a stand-in answered meanwhile (W13). The event ends with
 * the stand-in's answer and is reopened, so a cluster that never returns leaves no open task and no dead letter.
 */
export class AlertFollowUps extends Follower {
  readonly #parts: FollowerParts;
  readonly #watched = new Set<EventId>();
  /** The owners and the available investigators at the last change of the roster. */
  #situation = '';

  constructor(parts: FollowerParts) {
    super('cannot follow up on an alert', parts.runtime);
    this.#parts = parts;
  }

  protected async catchUp(): Promise<void> {
    for (const [, row] of await rangeRows(this.#parts.tables, 'events', { limit: CATCH_UP_EVENTS }))
      if (isMonitoringAlert(row)) this.#watched.add(row.eventId);
    this.onRosterChange();
  }

  /** Most changes concern only loads, and are ignored. */
  override onRosterChange(): void {
    const { clusterView } = this.#parts;
    const situation =
      this.#watched.size === 0 ? '' : JSON.stringify([clusterView.owners, ...clusterView.openings(INVESTIGATORS)]);
    if (situation === this.#situation) return;
    this.#situation = situation;
    for (const id of this.#watched) this.#schedule(id, this.#parts.graceMs);
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { record } = decoded;
    if (record.type !== 'done' && record.type !== 'settled') return;
    if (record.type === 'done' && isFromStandIn(record.result)) this.#watched.add(record.eventId);
    if (this.#watched.has(record.eventId)) this.#schedule(record.eventId, this.#parts.graceMs);
  }

  #schedule(id: EventId, waitMs: number): void {
    const check = async () => {
      const remainingMs = await this.#followUp(id);
      if (remainingMs === undefined) this.#watched.delete(id);
      // It runs again only to stop watching. A node that returns changes the roster.
      return remainingMs;
    };
    this.schedule(id, check, waitMs);
  }

  /** @returns for how many milliseconds a node may still follow up */
  async #followUp(id: EventId): Promise<number | undefined> {
    const { planner, runtime, isOwner } = this.#parts;
    const { event, distribution, tasks, settled } = await loadEventHistory(id, this.#parts);
    if (event === undefined || distribution === undefined || distribution.deadline <= runtime.wall()) return undefined;
    const awaited = tasks
      .map((task) => {
        const { namedClusters } = planner.needsOf(event, task.general);
        return { general: task.general, peers: listAwaitedPeers(task, tasks, namedClusters) };
      })
      .filter(({ peers }) => peers.length > 0);
    if (awaited.length === 0) return undefined;
    const remainingMs = distribution.deadline - runtime.wall();
    if (settled === undefined || !isOwner(event.subject)) return remainingMs;
    const [next] = awaited.flatMap(({ general, peers }) => this.#addTasks(distribution, event, general, peers) ?? []);
    if (next !== undefined) await this.#reopen(distribution, next);
    return remainingMs;
  }

  /** Adds a task for the clusters of those `peers` that can investigate an alert now; undefined if there are none. */
  #addTasks(
    previous: DistributionRecord,
    event: MeshEvent,
    general: string,
    peers: readonly PeerId[],
  ): DistributionRecord | undefined {
    const { planner, routes, runtime } = this.#parts;
    const demand = restoreDemands(previous, event, routes.current().routes).find((each) => each.general === general);
    if (demand === undefined) return undefined;
    const view = planner.buildOutlook(event, false, [demand]);
    const able = view
      .offerings(general)
      .filter((each) => peers.includes(each.peer) && each.hasModel !== false && hasClusterTools(each));
    const added = planFollowUp(demand, able, event.subject, view);
    if (added.length === 0) return undefined;
    const at = timestamp(runtime);
    return { ...previous, at, revision: previous.revision + 1, slots: [...previous.slots, ...added] };
  }

  async #reopen(previous: DistributionRecord, next: DistributionRecord): Promise<void> {
    const { journal, runtime } = this.#parts;
    const { eventId, at } = next;
    const slots = next.slots.slice(previous.slots.length).map(({ slot }) => slot);
    const retry = { type: 'retried', at, eventId, round: 1, attempts: 0 } as const;
    await Promise.all([next, ...slots.map((slot) => ({ ...retry, slot }))].map((record) => journal.append(record)));
    runtime.log.info({ eventId, slots }, 'reopened an alert, because its cluster can investigate it now');
  }
}

/** Returns the candidates of a stand-in's task in the alert's clusters, unless their cluster has its own task. */
function listAwaitedPeers(task: Task, tasks: readonly Task[], named: readonly string[]): PeerId[] {
  const { general, plan, done } = task;
  if (done === undefined || !isFromStandIn(done.result)) return [];
  const served = tasks.filter((each) => each.general === general).map((each) => each.cluster);
  return plan.candidates
    .filter((each) => each.peer !== done.by && named.includes(each.cluster) && !served.includes(each.cluster))
    .map(({ peer }) => peer);
}
