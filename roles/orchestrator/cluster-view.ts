import { type PeerId, SlotIdSchema } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import { type CircuitStatus, findAwaitedEndpoint, type NodeCard, type OfferedGeneral } from '#protocols/presence.ts';
import { DAY_MS } from '#protocols/time.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import { deriveGeneralFacts, type GeneralFacts } from '#protocols/work/capabilities.ts';
import { serviceName } from '../policy/failure.ts';
import { hasForgeAccess } from '../policy/forge-access.ts';
import type { Member, Roster } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import { isForgotten } from '../replica/queries/nodes/capable-nodes.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import { LoadEstimate } from './load-estimate.ts';
import { listOrchestrators } from './ownership.ts';
import { listAssets, readAssets } from './routing/assets.ts';
import { hasCapacity, isLive, type Offering, requireModel } from './routing/offering.ts';

export interface ClusterViewParts {
  readonly tables: Tables;
  readonly roster: Roster;
  readonly runtime: Runtime;
}

/** How long absent clusters are waited for after their nodes last wrote a card (W6). */
export const CARD_TTL_MS = 7 * DAY_MS;

/** A node that was seen this recently may only be restarting. */
const RESTART_GRACE_MS = 120_000;

/** The roster is read again once the last read is older than this. */
const ROSTER_CACHE_TTL_MS = 1_000;

/** A node that offers a general, with the load that it last reported. */
interface ReportedOffering extends Offering {
  readonly heardAt: number;
  readonly usesTools?: true;
}

/** What an orchestrator knows about the mesh: who offers what, in which state and how loaded. */
export class ClusterView {
  readonly #self: NodeCard;
  readonly #parts: ClusterViewParts;
  readonly #loads = new LoadEstimate();
  readonly #cards = new Map<PeerId, { readonly card: NodeCard; readonly at: number }>();
  readonly #forgeHosts = new Set<string>();
  #members = new Map<PeerId, Member>();
  #readAt = Number.NEGATIVE_INFINITY;
  #owners: readonly PeerId[] = [];
  #offeringCache = new Map<string, readonly ReportedOffering[]>();

  constructor(self: NodeCard, parts: ClusterViewParts) {
    this.#self = self;
    this.#parts = parts;
  }

  /** Loads the cards of nodes that were known before this start. */
  async start(): Promise<void> {
    for (const [, { card, at }] of await rangeRows(this.#parts.tables, 'cards')) this.addCard(card, at);
    this.refresh();
  }

  addCard(card: NodeCard, at: number): void {
    this.#cards.set(card.peer, { card, at });
    for (const host of card.forges ?? []) this.#forgeHosts.add(host);
    this.#offeringCache.clear();
  }

  /** Must be called after a change of the roster or of a general's status. */
  refresh(): void {
    this.#readRoster();
    this.#owners = listOrchestrators(this.#self.org, [...this.#members.values()]);
  }

  /** Nodes that may own subjects now, sorted. */
  get owners(): readonly PeerId[] {
    return this.#owners;
  }

  /** True if some node of the org can query a repository's forge for the others, now or soon. */
  canAskForge(repository: string): boolean {
    const since = this.#parts.runtime.monotonic() - RESTART_GRACE_MS;
    return this.#parts.roster
      .members()
      .some(
        ({ live, heardAt, presence: { card } }) =>
          hasForgeAccess(card, repository) && card.org === this.#self.org && (live || heardAt >= since),
      );
  }

  /** Returns the nodes of the org that have a credential for a repository's forge, including absent ones. */
  listForgeAskers(repository: string): NodeCard[] {
    const { roster, tables } = this.#parts;
    const known = [...this.#cards.values(), ...roster.members().map(({ presence }) => presence)];
    const newest = new Map(known.map(({ card }) => [card.peer, card]));
    return [...newest.values()].filter(
      (card) => card.org === this.#self.org && hasForgeAccess(card, repository) && !isForgotten(card.peer, tables),
    );
  }

  get org(): string {
    return this.#self.org;
  }

  get region(): string {
    return this.#self.region;
  }

  /** Returns every node known to offer the general, including those that cannot take work now. */
  offerings(general: string): readonly Offering[] {
    return this.#listOfferings(general).map((each) => ({
      ...each,
      assigned: this.#loads.countAssigned(each.peer, general),
      load: this.#loads.estimate(each.peer, general, { ...each, reported: each.load }),
    }));
  }

  /** Returns the absent nodes whose cards are too old for `offerings`. */
  expiredOfferings(general: string): readonly Offering[] {
    return this.#listAbsent(general, (age) => age >= CARD_TTL_MS);
  }

  describeGeneral(general: string): GeneralFacts {
    return deriveGeneralFacts(general, this.#listOfferings(general));
  }

  /** Returns the general's entries on all known cards, however old. */
  listOffers(general: string): readonly OfferedGeneral[] {
    const known = [...[...this.#members.values()].map(({ presence }) => presence), ...this.#cards.values()];
    return known.flatMap(({ card }) => card.generals.filter(({ name }) => name === general));
  }

  /** True if a node has ever announced a credential for this host. */
  isForgeHost(host: string): boolean {
    return this.#forgeHosts.has(host);
  }

  /** True if a live node that offers the general can write comments, so that people see its answer. */
  canComment(general: string): boolean {
    const cards = [...this.#members.values()].flatMap(({ live, presence }) => (live ? [presence.card] : []));
    return cards.some(
      ({ generals, writes }) => writes?.includes('comment') && generals.some(({ name }) => name === general),
    );
  }

  /** @param model the model that the task needs */
  canTake(offering: Offering, model?: string): boolean {
    return isLive(requireModel(offering, model), this.#self.org);
  }

  /** True if some node can take work of this general now, in the given cluster or in any. */
  hasRoom(general: string, cluster?: string): boolean {
    return this.offerings(general).some(
      (each) => this.canTake(each) && hasCapacity(each) && (cluster === undefined || each.cluster === cluster),
    );
  }

  /** True if nodes take work of this general, but none has room now. */
  isFull(general: string): boolean {
    return this.offerings(general).some((each) => this.canTake(each)) && !this.hasRoom(general);
  }

  /**
   * Maps each general to the targets that can take its work: clusters of this org with what their nodes have, and other
   * orgs behind them. A change means that waiting events should be decided again.
   */
  openings(generals: Iterable<string>): Map<string, string> {
    const describe = (each: Offering) => `${listAssets(each).join('+')} in ${each.cluster}`;
    const listTargets = (general: string) =>
      this.#listAliases(general).flatMap((name) => {
        const available = this.offerings(name).filter((each) => this.canTake(each));
        if (name !== general) return available.map((each) => `${name} in ${each.cluster}`);
        // Tasks may wait for such a node, which can return without its equipment.
        const away = this.offerings(name).filter(({ state }) => state === 'away');
        return [...available.map(describe), ...away.map((each) => `away: ${describe(each)}`)];
      });
    return new Map([...generals].map((general) => [general, [...new Set(listTargets(general))].sort().join(' ')]));
  }

  /** The name of a general, and those under which nodes offer it for other orgs. */
  #listAliases(general: string): readonly string[] {
    const borrowed = borrowedName(general, '');
    const offered = [...this.#members.values()].flatMap(({ presence }) => presence.card.generals);
    return [general, ...new Set(offered.flatMap(({ name, own }) => (name.startsWith(borrowed) && !own ? [name] : [])))];
  }

  /** The `count…` methods keep the load estimate current between two presences. */
  countAssigned(peer: PeerId, general: string): void {
    this.#loads.assign(peer, general);
  }

  countUnassigned(peer: PeerId, general: string): void {
    this.#loads.unassign(peer, general);
  }

  countEnded(peer: PeerId, general: string): void {
    this.#loads.end(peer, general, this.#heardAt(peer));
  }

  /** The node answered `busy`, or did not answer. */
  countFull(peer: PeerId, general: string): void {
    this.#loads.markFull(peer, general, this.#heardAt(peer));
  }

  /**
   * Clears the mark of `countFull` if the node has sent a presence since, or is unreachable: any frame brings it back,
   * and it must not count as full then. Returns whether the mark was cleared.
   */
  expireFull(peer: PeerId, general: string): boolean {
    this.#readRosterIfStale();
    const member = this.#members.get(peer);
    if (member?.live === true && this.#loads.isMarkedFull(peer, general, member.heardAt)) return false;
    this.#loads.unmarkFull(peer, general);
    return true;
  }

  #heardAt(peer: PeerId): number {
    return this.#members.get(peer)?.heardAt ?? 0;
  }

  #readRoster(): void {
    this.#readAt = this.#parts.runtime.monotonic();
    this.#members = new Map(this.#parts.roster.members().map((member) => [member.peer, member]));
    this.#offeringCache.clear();
  }

  /** Regular presences do not count as a change of the roster, but carry new loads. */
  #readRosterIfStale(): void {
    if (this.#parts.runtime.monotonic() - this.#readAt > ROSTER_CACHE_TTL_MS) this.#readRoster();
  }

  #listOfferings(general: string): readonly ReportedOffering[] {
    this.#readRosterIfStale();
    const known = this.#offeringCache.get(general);
    if (known !== undefined) return known;
    const present = [...this.#members.values()]
      .filter(({ peer, live }) => live || !isForgotten(peer, this.#parts.tables))
      .flatMap((member) => this.#toOffering(member.presence.card, general, member))
      // A node whose names form no valid slot id cannot get work. The configuration refuses such names.
      .filter(({ cluster }) => isSlot(general, cluster));
    const all = [...present, ...this.#listAbsent(general, (age) => age < CARD_TTL_MS)];
    this.#offeringCache.set(general, all);
    return all;
  }

  /** Returns the nodes that are known only by their cards. */
  #listAbsent(general: string, hasAge: (milliseconds: number) => boolean): readonly ReportedOffering[] {
    const { runtime, tables } = this.#parts;
    return [...this.#cards.values()]
      .filter(({ card, at }) => !this.#members.has(card.peer) && hasAge(runtime.wall() - at))
      .flatMap(({ card }) => this.#toOffering(card, general))
      .filter(({ peer, cluster }) => isSlot(general, cluster) && !isForgotten(peer, tables));
  }

  /** @param member absent if the node is known only by its card */
  #toOffering(card: NodeCard, general: string, member?: Member): ReportedOffering[] {
    const offered = card.generals.find(({ name }) => name === general);
    if (offered === undefined) return [];
    const { tables } = this.#parts;
    const { peer, name: node, cluster, region, org } = card;
    const { specialisations, own, usesTools } = offered;
    const reported = member?.presence.load.find(({ name }) => name === general);
    return [
      {
        peer,
        node,
        cluster,
        region,
        org,
        specialisations,
        own,
        usesTools,
        ...readAssets(card),
        ...(!getGeneralAnswerer(offered).needsModel && { hasModel: true }),
        status: getRow(tables, 'generals', tableKey(cluster, general))?.status ?? 'active',
        state: deriveState(member),
        load: (reported?.running ?? 0) + (reported?.queued ?? 0),
        assigned: 0,
        capacity: reported?.rest?.trial === true ? 1 : (reported?.capacity ?? offered.capacity),
        latencyMs: reported?.latencyMs,
        failureRate: reported?.failureRate ?? 0,
        isCircuitOpen: reported?.rest !== undefined && reported.rest.trial !== true,
        hasService: offered.endpoint !== undefined,
        awaitedEndpoint: member && findAwaitedEndpoint(member.presence, general),
        outage: describeOutage(reported?.rest, offered),
        heardAt: member?.heardAt ?? 0,
      },
    ];
  }
}

/** A partner's quota is renewed each day, so its tasks only wait for their turn. */
function describeOutage(circuit: CircuitStatus | undefined, { endpoint }: OfferedGeneral): string | undefined {
  if (circuit === undefined || circuit.service === 'quota') return undefined;
  if (circuit.service === undefined) return 'the general was paused after several failures';
  return `${serviceName(circuit.service, endpoint)} was unavailable`;
}

function isSlot(general: string, cluster: string): boolean {
  return SlotIdSchema.safeParse(`${general}@${cluster}`).success;
}

function deriveState(member: Member | undefined): Offering['state'] {
  if (!member?.live) return 'away';
  if (member.presence.draining) return 'draining';
  return member.presence.ready ? 'live' : 'starting';
}
