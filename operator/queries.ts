import { findNewestCampaign } from '#agents/automate/campaigns/lookup.ts';
import { loadCampaignView } from '#agents/automate/campaigns/view.ts';
import { loadEnding } from '#agents/investigate/endings/ending.ts';
import { findIncidentId } from '#agents/investigate/incidents/members.ts';
import { getInterimResult } from '#agents/investigate/interim-result.ts';
import { loadEventJudgements } from '#agents/review/queries/judgements.ts';
import { looksLikeSubject } from '#protocols/api/explain-any.ts';
import type { Distributions, MindosStatus } from '#protocols/api/mindos.ts';
import type { EventLine, ExplainView, GeneralView, PeerView, TaskView } from '#protocols/api/operator.ts';
import type { Page, PageQuery } from '#protocols/api/page.ts';
import type { RunLine } from '#protocols/api/run.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, PeerId, SlotId } from '#protocols/ids.ts';
import { abbreviatesId, EventIdSchema, resolveShortId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { findAwaitedEndpoint } from '#protocols/presence.ts';
import { deriveEquipment, parseForge } from '#protocols/work/capabilities.ts';
import type { OfferNote } from '#protocols/work/offer-note.ts';
import type { OfflineHolder } from '#protocols/work/offline-holder.ts';
import { canReplaceAwaited, describeAwaitedNodes } from '#roles/policy/awaited-nodes.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { awaitsPartnerApproval, findLender } from '#roles/replica/queries/borrowed-tasks.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isForgotten } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { selectCurrentMembers } from '#roles/replica/queries/nodes/current-members.ts';
import { withOfflineNodes } from '#roles/replica/queries/nodes/offline-nodes.ts';
import { listSessionActions } from '#roles/replica/queries/session-actions.ts';
import { isCancelled } from '#roles/replica/queries/session-orders.ts';
import { type EventHistory, isEnded, type Task } from '#roles/replica/tables/event-history.ts';
import { COUNTERS, readCount } from '#roles/replica/tables/events.ts';
import { eachPage, eachRow, getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { loadFollowUpIds } from './asking/follow-up.ts';
import { loadAskedTrees } from './asking/tree.ts';
import { loadContextFull } from './events/context-full.ts';
import { buildExplainView, type Circuit, type ExplainFacts } from './events/explain-view.ts';
import { type EventsFilter, listEvents } from './events/list.ts';
import { EventWatch } from './events/watch.ts';
import { loadAlertIncident } from './incidents/commands.ts';
import { paginate } from './paging.ts';
import { isUnfinished, loadReviewView } from './reviews/review-view.ts';
import { describeRuns, type RunInspector } from './runs/run-lines.ts';
import { buildGeneralViews } from './views/general-views.ts';
import { buildMindosStatus, toDistributionLine } from './views/mindos-view.ts';
import { buildPeerViews } from './views/peer-views.ts';
import { findOfflineHolder } from './work/offline-holder.ts';
import { type DescribeQueue, loadQueues } from './work/queued-tasks.ts';

export interface QueriesOptions {
  readonly self: PeerId;
  readonly retentionMs?: number;
  readonly clusterLabel?: string;
}

export interface QueriesParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly runtime: Runtime;
  /** Returns the approximate number of open events, without reading the store. */
  readonly openEvents: () => number;
  /** Facts that only an orchestrator has. */
  readonly orchestrator?: {
    offersOf(eventId: EventId): readonly OfferNote[];
    ownerOf(subject: string): PeerId | undefined;
  };
  /** Absent if no coding agents run here. */
  readonly inspect?: RunInspector;
}

/** Up to this number, open events are counted exactly, which takes a few milliseconds. */
const MAX_EXACT_COUNT = 1_000;
/** Events that are scanned for the oldest open one. */
const SCAN_LIMIT = 200;
export const ID_PAGE_ROWS = 1_000;
const MAX_NAMED_MATCHES = 5;
const RECENT_DISTRIBUTIONS = 10;

/** Serves operator queries on any node of the org, from its own replica of the logs and its view of the mesh. */
export class Queries {
  readonly #self: PeerId;
  readonly #retentionMs: number;
  readonly #clusterLabel: string | undefined;
  readonly #parts: QueriesParts;
  readonly #watch: EventWatch;

  constructor({ self, retentionMs = Number.POSITIVE_INFINITY, clusterLabel }: QueriesOptions, parts: QueriesParts) {
    this.#self = self;
    this.#retentionMs = retentionMs;
    this.#clusterLabel = clusterLabel;
    this.#parts = withOfflineNodes(parts);
    this.#watch = new EventWatch({}, this.#parts);
  }

  /** Returns this node, and the others except forgotten and replaced ones. */
  members(): Member[] {
    return selectCurrentMembers(this.#parts.roster.members(), this.#parts.tables);
  }

  /** @param isAll include forgotten and replaced nodes */
  peers(isAll = false): PeerView[] {
    const { roster, runtime } = this.#parts;
    return buildPeerViews(isAll ? roster.members() : this.members(), this.#self, runtime.monotonic());
  }

  generals(): GeneralView[] {
    const { tables } = this.#parts;
    return buildGeneralViews(
      this.members(),
      (cluster, name) => getRow(tables, 'generals', tableKey(cluster, name))?.status,
    );
  }

  general(cluster: string, name: string): GeneralView | undefined {
    return this.generals().find((general) => general.cluster === cluster && general.name === name);
  }

  /** Returns the newest first. */
  events(filter: EventsFilter): Promise<Page<EventLine>> {
    return listEvents(filter, this.#parts);
  }

  /** Calls back with each new event and each changed state; the returned function unsubscribes. */
  onEvent(listener: (line: EventLine) => void): () => void {
    return this.#watch.onEvent(listener);
  }

  #loadRuns({ eventId, tasks }: EventHistory): Promise<readonly RunLine[]> {
    const rows = tasks.flatMap(({ slot }) => getRow(this.#parts.tables, 'runs', tableKey(eventId, slot)) ?? []);
    return describeRuns(rows, this.#parts);
  }

  /** @param id an event id, a unique prefix or suffix of one, or a general @throws MeshError `not-found` */
  async explain(id: string): Promise<ExplainView> {
    const matches = await listMatchingEvents(id, this.#parts.tables);
    const eventId = resolveShortId(matches, id) ?? (await findNewestCampaign(id, this.#parts));
    const view = eventId && (await this.#explain(eventId));
    if (view !== undefined) return view;
    if (matches.length < 2) throw new MeshError('not-found', { what: 'event', id });
    const newest = matches.slice(0, MAX_NAMED_MATCHES).join(', ');
    const fix = `${matches.length} events match it. Use a longer part of an id. The newest are ${newest}.`;
    throw new MeshError('not-found', { what: 'single event for', id }, { fix });
  }

  async #explain(eventId: EventId): Promise<ExplainView | undefined> {
    const { orchestrator } = this.#parts;
    const history = await loadEventHistory(eventId, this.#parts);
    const owner = history.event && orchestrator?.ownerOf(history.event.subject);
    const offers = orchestrator?.offersOf(eventId) ?? [];
    const runs = await this.#loadRuns(history);
    const circuitsOf = (general: string) => this.#listCircuits(general);
    const names = await this.#loadNames();
    const awaited = await this.#findAwaitedApprovals(history);
    const review = history.event && (await loadReviewView(history.event.subject, this.#parts));
    const mayBeQueued = history.tasks.some(({ state }) => state === 'offered' || state === 'accepted');
    const describeQueue = mayBeQueued ? await this.loadQueues() : undefined;
    const followUps = await loadFollowUpIds(eventId, this.#parts.tables);
    const parts = { ...this.#parts, clusterLabel: this.#clusterLabel };
    const incident =
      history.event && isMonitoringAlert(history.event) ? await loadAlertIncident(history.event, parts) : undefined;
    const view = buildExplainView(history, {
      followUps: followUps.length > 0 ? followUps : undefined,
      names,
      offers,
      runs,
      circuitsOf,
      describeWait: (task) =>
        this.describeWait(task, history.event) ?? describeQueue?.(task, history.event?.subject ?? ''),
      findOfflineHolder: this.findOfflineHolder,
      listActions: (task) => listSessionActions(history, task, this.#parts.tables),
      isCancelled: (task) => isCancelled(eventId, task, this.#parts.tables),
      findInterim: (task) => getInterimResult(eventId, task, this.#parts.tables)?.result,
      awaited,
      trees: await loadAskedTrees(history, this.#parts),
      contextFull: await loadContextFull(history, this.#parts.tables),
      judgements: history.event ? await loadEventJudgements(history.event, this.#parts.tables) : [],
      campaign: await loadCampaignView(history, this.#parts, this.#parts.runtime.wall() - this.#retentionMs),
      ending: incident && (await loadEnding(incident.alerts, this.#parts)),
      // An incident without alerts has no page.
      incidentId: incident?.alerts.length === 0 ? undefined : (incident?.id ?? (await findIncidentId(eventId, parts))),
      owner,
    });
    return view && review && isUnfinished(review) ? { ...view, review } : view;
  }

  /** Returns the open tasks that wait for a person. */
  async #findAwaitedApprovals({ eventId, tasks }: EventHistory): Promise<NonNullable<ExplainFacts['awaited']>> {
    const { tables } = this.#parts;
    const awaited = new Map<SlotId, NonNullable<TaskView['awaits']>>();
    for (const task of tasks.filter((each) => !isEnded(each))) {
      const { slot } = task;
      if (awaitsPartnerApproval(eventId, task, tables)) awaited.set(slot, { org: findLender(task) });
      for (const [, row] of await rangeRows(tables, 'approvals_asked', { prefix: tableKey(eventId, slot, '') })) {
        const { subject, textHash } = row;
        if (getRow(tables, 'approvals', tableKey(subject, textHash)) === undefined)
          awaited.set(slot, { subject, textHash });
      }
    }
    return awaited;
  }

  #listCircuits(general: string): (Circuit | undefined)[] {
    const live = this.#parts.roster.members().filter((member) => member.live);
    return live.flatMap(({ presence }) =>
      presence.load
        .filter(({ name }) => name === general)
        .map(({ rest }) => rest && { ...rest, endpoint: findAwaitedEndpoint(presence, general) }),
    );
  }

  /** Returns the newest first, and the total number. */
  async distributions(query: PageQuery): Promise<Distributions & { readonly next?: string }> {
    const { tables } = this.#parts;
    const { items, ...more } = await paginate('distributions', query, (after) =>
      eachRow(tables, 'distributions', { after }),
    );
    const recent = items.map((row) => toDistributionLine(row, this.nameOf));
    return { total: readCount(tables, COUNTERS.records('distribution')), recent, ...more };
  }

  async mindosStatus(): Promise<MindosStatus> {
    return buildMindosStatus(this.generals(), await this.distributions({ limit: RECENT_DISTRIBUTIONS }));
  }

  /** Counts the org's events, in total and unsettled. Large counts of unsettled events are approximate. */
  async eventCounts(): Promise<{ readonly total: number; readonly open: number }> {
    const { tables, openEvents } = this.#parts;
    const { length } = await tables.range('open', { limit: MAX_EXACT_COUNT });
    const open = length < MAX_EXACT_COUNT ? length : Math.max(length, openEvents());
    return { total: readCount(tables, COUNTERS.events), open };
  }

  /** Returns the oldest open event on the first page; undefined if none is open. */
  async oldestOpen(): Promise<{ readonly eventId: EventId; readonly at: number } | undefined> {
    const open = await this.#parts.tables.range('open', { limit: SCAN_LIMIT });
    const rows = open.map(([key]) => ({ eventId: key, row: getRow(this.#parts.tables, 'ids', key) }));
    const known = rows.flatMap(({ eventId, row }) =>
      row ? [{ eventId: EventIdSchema.parse(eventId), at: row.at }] : [],
    );
    return known.sort((a, b) => a.at - b.at)[0];
  }

  /** Returns the name of a node, or its id if the name is unknown. */
  readonly nameOf = (peer: PeerId): string => {
    const known = this.#parts.roster.members().find((member) => member.peer === peer);
    return known?.presence.card.name ?? getRow(this.#parts.tables, 'cards', peer)?.card.name ?? peer;
  };

  /** Adds the name of the node that a line mentions by its peer id. */
  readonly withNodeName = <Line extends { readonly node?: PeerId }>(line: Line) => ({
    ...line,
    ...(line.node && { nodeName: this.nameOf(line.node) }),
  });

  /** Says which nodes an open task waits for, if all that can do it have gone down since the decision (W13). */
  readonly describeWait = (task: Task, event?: MeshEvent): string | undefined => {
    const { candidates } = task.plan;
    if (isEnded(task) || candidates.every(({ missing }) => missing === undefined)) return undefined;
    const { roster, tables } = this.#parts;
    const fit = candidates.filter(
      (each) => each.missing === undefined && each.cluster === (task.cluster ?? each.cluster),
    );
    if (roster.members().some(({ peer, live }) => live && fit.some((each) => each.peer === peer))) return undefined;
    const awaited = fit.map(({ peer }) => peer);
    if (event !== undefined && this.#hasReplacement(task, event, awaited)) return undefined;
    const names = fit.flatMap(({ peer }) => (isForgotten(peer, tables) ? [] : [this.nameOf(peer)]));
    return describeAwaitedNodes(names, candidates);
  };

  /** The candidates are those of the last decision. A node may have joined or been equipped since. */
  #hasReplacement(
    { general, cluster, plan }: Task,
    { data, repository }: MeshEvent,
    peers: readonly PeerId[],
  ): boolean {
    const { roster, tables } = this.#parts;
    const cards = peers.flatMap((peer) => getRow(tables, 'cards', peer)?.card ?? []);
    const awaited = cards.map((card) => deriveEquipment(card));
    const isPinned = data.alert !== undefined || Boolean(data.asked?.clusters?.length);
    return roster.members().some(({ live, presence: { card } }) => {
      if (!live || card.cluster !== (cluster ?? card.cluster)) return false;
      if (isPinned && !plan.candidates.some((each) => each.cluster === card.cluster)) return false;
      if (!card.generals.some(({ name }) => name === general)) return false;
      return canReplaceAwaited(deriveEquipment(card), awaited, plan.candidates, parseForge(repository));
    });
  }

  loadQueues(): Promise<DescribeQueue> {
    return loadQueues(this.#parts.roster.members(), this.#parts);
  }

  readonly findOfflineHolder = (task: Task): OfflineHolder | undefined => {
    const holder = findOfflineHolder(task, this.#parts);
    return holder && { nodeName: this.nameOf(holder.peer), leaseEndsAt: holder.leaseEndsAt };
  };

  /** Returns the names of all nodes that ever wrote here, including absent ones. */
  async #loadNames(): Promise<ReadonlyMap<string, string>> {
    const cards = await rangeRows(this.#parts.tables, 'cards');
    const members = this.#parts.roster.members();
    return new Map([
      ...cards.map(([, { card }]) => [card.peer, card.name] as const),
      ...members.map(({ peer, presence }) => [peer, presence.card.name] as const),
    ]);
  }

  findEvent(id: string): Promise<EventId | undefined> {
    return findEvent(id, this.#parts.tables);
  }
}

/** Finds an event by its id, or by a unique prefix or suffix of it. */
export async function findEvent(id: string, tables: Tables): Promise<EventId | undefined> {
  return resolveShortId(await listMatchingEvents(id, tables), id);
}

/** Returns the events that an id names or abbreviates, the newest first. */
async function listMatchingEvents(id: string, tables: Tables): Promise<readonly EventId[]> {
  const fullId = EventIdSchema.safeParse(id);
  if (fullId.success && getRow(tables, 'ids', fullId.data) !== undefined) return [fullId.data];
  const matches: string[] = [];
  for await (const page of eachPage(tables, 'events', { limit: ID_PAGE_ROWS })) {
    matches.push(...page.map(([key]) => key.split(KEY_SEPARATOR)[1] ?? '').filter((each) => abbreviatesId(each, id)));
    // Commands try the name of a pull request as an event first, which must not cost a scan of all events.
    if (looksLikeSubject(id)) break;
  }
  return matches.map((each) => EventIdSchema.parse(each));
}
