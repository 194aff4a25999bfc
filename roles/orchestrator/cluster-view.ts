import { generalKind, isShippedReviewer } from '../../protocols/generals.ts';
import { type EventId, type PeerId, SlotIdSchema } from '../../protocols/ids.ts';
import { askingOrgOf, borrowedName } from '../../protocols/lent-work.ts';
import type { NodeCard, OfferedGeneral } from '../../protocols/presence.ts';
import { DAY_MS } from '../../protocols/time.ts';
import type { Member, Roster } from '../ports/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import { LoadEstimate } from './load-estimate.ts';
import { orchestratorsOf } from './ownership.ts';
import { hasRoom, hindranceOf, type Offering } from './routing/offering.ts';

export interface ClusterViewParts {
  readonly tables: Tables;
  readonly roster: Roster;
  readonly runtime: Runtime;
}

/** How long absent clusters are waited for after their nodes last wrote a card (W6). */
const REMEMBER_MS = 7 * DAY_MS;

/** A node that was heard of this recently may only be restarting. */
const BACK_SOON_MS = 120_000;

/** The roster is read again once the last read is older than this. */
const REREAD_MS = 1_000;

/** A node that offers a general, with the load that it last reported. */
interface Offerer extends Offering {
  readonly heardAt: number;
}

/** What an orchestrator knows about the mesh: who offers what, in which state and how loaded. */
export class ClusterView {
  readonly #self: NodeCard;
  readonly #parts: ClusterViewParts;
  readonly #loads = new LoadEstimate();
  readonly #cards = new Map<PeerId, { readonly card: NodeCard; readonly at: number }>();
  #members = new Map<PeerId, Member>();
  #readAt = Number.NEGATIVE_INFINITY;
  #orchestrators: readonly PeerId[] = [];
  #offerers = new Map<string, readonly Offerer[]>();

  constructor(self: NodeCard, parts: ClusterViewParts) {
    this.#self = self;
    this.#parts = parts;
  }

  /** Loads the cards of nodes that were known before this start. */
  async start(): Promise<void> {
    for (const [, { card, at }] of await rangeRows(this.#parts.tables, 'cards')) this.noteCard(card, at);
    this.refresh();
  }

  noteCard(card: NodeCard, at: number): void {
    this.#cards.set(card.peer, { card, at });
    this.#offerers.clear();
  }

  /** Must be called after a change of the roster or of a general's status. */
  refresh(): void {
    this.#read();
    this.#orchestrators = orchestratorsOf(this.#self.org, [...this.#members.values()]);
  }

  /** Nodes that may own subjects now, sorted. */
  get orchestrators(): readonly PeerId[] {
    return this.#orchestrators;
  }

  /** True if some node of the org can query GitHub for the others, now or soon. */
  get canAskGitHub(): boolean {
    const since = this.#parts.runtime.monotonic() - BACK_SOON_MS;
    return this.#parts.roster
      .members()
      .some(
        ({ live, heardAt, presence: { card } }) =>
          card.asksGitHub === true && card.org === this.#self.org && (live || heardAt >= since),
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
    return this.#offerersOf(general).map((each) => ({
      ...each,
      given: this.#loads.givenTo(each.peer, general),
      load: this.#loads.loadOf(each.peer, general, { ...each, reported: each.load }),
    }));
  }

  /** Returns the nodes that can do the work on an event: older builds see no text in events of other orgs. */
  offeringsFor(eventId: EventId, general: string): readonly Offering[] {
    const all = this.offerings(general);
    return askingOrgOf(eventId) === undefined ? all : all.filter(({ opensTexts }) => opensTexts === true);
  }

  /** True if a live node that offers the general can write comments, so that people see its answer. */
  canComment(general: string): boolean {
    const cards = [...this.#members.values()].flatMap(({ live, presence }) => (live ? [presence.card] : []));
    return cards.some(
      ({ generals, writes }) => writes?.includes('comment') && generals.some(({ name }) => name === general),
    );
  }

  /**
   * True if the general reviews commits, so that each head of a pull request needs its own review. After a start with an
   * empty disk no node may be known yet, so a general of which nobody has told anything counts as a reviewer.
   */
  isReviewer(general: string): boolean {
    if (generalKind(general) !== undefined) return isShippedReviewer(general);
    const cards = [...this.#members.values()].map(({ presence }) => presence.card);
    const all = [...cards, ...[...this.#cards.values()].map(({ card }) => card)];
    const told = all.flatMap(({ generals }) => generals.filter(({ name }) => name === general));
    return told.length === 0 || told.some(({ reviews }) => reviews === true);
  }

  canTake(offering: Offering): boolean {
    return hindranceOf(offering, this.#self.org) === undefined;
  }

  /** True if some node can take work of this general now, in the given cluster or in any. */
  hasRoom(general: string, cluster?: string): boolean {
    return this.offerings(general).some(
      (each) => this.canTake(each) && hasRoom(each) && (cluster === undefined || each.cluster === cluster),
    );
  }

  /**
   * Maps each general to the places that can take its work: clusters of this org, and other orgs behind them. A change
   * means that waiting events should be decided again.
   */
  openings(generals: Iterable<string>): Map<string, string> {
    const placesOf = (general: string) =>
      this.#namesOf(general).flatMap((name) => {
        const able = this.offerings(name).filter((each) => this.canTake(each));
        return able.map((each) => (name === general ? placeOf(each) : `${name} in ${each.cluster}`));
      });
    return new Map([...generals].map((general) => [general, [...new Set(placesOf(general))].sort().join(' ')]));
  }

  /** The name of a general, and those under which nodes offer it for other orgs. */
  #namesOf(general: string): readonly string[] {
    const borrowed = borrowedName(general, '');
    const offered = [...this.#members.values()].flatMap(({ presence }) => presence.card.generals);
    return [general, ...new Set(offered.flatMap(({ name, own }) => (name.startsWith(borrowed) && !own ? [name] : [])))];
  }

  /** The `count…` methods keep the load estimate current between two presences. */
  countGiven(peer: PeerId, general: string): void {
    this.#loads.give(peer, general);
  }

  countTakenBack(peer: PeerId, general: string): void {
    this.#loads.takeBack(peer, general);
  }

  countEnded(peer: PeerId, general: string): void {
    this.#loads.end(peer, general, this.#heardAt(peer));
  }

  /** The node answered `busy`, or did not answer. */
  countFull(peer: PeerId, general: string): void {
    this.#loads.fill(peer, general, this.#heardAt(peer));
  }

  #heardAt(peer: PeerId): number {
    return this.#members.get(peer)?.heardAt ?? 0;
  }

  #read(): void {
    this.#readAt = this.#parts.runtime.monotonic();
    this.#members = new Map(this.#parts.roster.members().map((member) => [member.peer, member]));
    this.#offerers.clear();
  }

  #offerersOf(general: string): readonly Offerer[] {
    // Regular presences do not count as a change of the roster, but carry new loads.
    if (this.#parts.runtime.monotonic() - this.#readAt > REREAD_MS) this.#read();
    const known = this.#offerers.get(general);
    if (known !== undefined) return known;
    const present = [...this.#members.values()].flatMap((member) => this.#present(member, general));
    const absent = [...this.#cards.values()]
      .filter(({ card, at }) => !this.#members.has(card.peer) && this.#parts.runtime.wall() - at < REMEMBER_MS)
      .flatMap(({ card }) => this.#absent(card, general));
    // A node whose names form no valid slot id cannot get work. The configuration refuses such names.
    const all = [...present, ...absent].filter(({ cluster }) => isSlot(general, cluster));
    this.#offerers.set(general, all);
    return all;
  }

  #present(member: Member, general: string): Offerer[] {
    const { card, load } = member.presence;
    const offered = card.generals.find(({ name }) => name === general);
    if (offered === undefined) return [];
    const reported = load.find(({ name }) => name === general);
    return [
      {
        ...this.#fixed(card, offered),
        state: stateOf(member),
        load: (reported?.running ?? 0) + (reported?.queued ?? 0),
        given: 0,
        capacity: reported?.rest?.trial === true ? 1 : (reported?.capacity ?? offered.capacity),
        ...(reported?.latencyMs !== undefined && { latencyMs: reported.latencyMs }),
        failureRate: reported?.failureRate ?? 0,
        ...(reported?.rest !== undefined && reported.rest.trial !== true && { isResting: true }),
        heardAt: member.heardAt,
      },
    ];
  }

  #absent(card: NodeCard, general: string): Offerer[] {
    const offered = card.generals.find(({ name }) => name === general);
    if (offered === undefined) return [];
    const fixed = this.#fixed(card, offered);
    return [{ ...fixed, state: 'away', load: 0, given: 0, capacity: offered.capacity, failureRate: 0, heardAt: 0 }];
  }

  #fixed(
    { peer, name, cluster, region, org, opensTexts }: NodeCard,
    { name: general, specialisations, own }: OfferedGeneral,
  ) {
    const status = getRow(this.#parts.tables, 'generals', tableKey(cluster, general))?.status ?? 'active';
    return {
      peer,
      node: name,
      cluster,
      region,
      org,
      specialisations,
      status,
      ...(opensTexts && { opensTexts }),
      ...(own && { own }),
    };
  }
}

/** The first node of a cluster that can read what other orgs send is news for their events. */
function placeOf({ cluster, opensTexts }: Offering): string {
  return opensTexts === true ? cluster : `older builds in ${cluster}`;
}

function isSlot(general: string, cluster: string): boolean {
  return SlotIdSchema.safeParse(`${general}@${cluster}`).success;
}

function stateOf({ live, presence }: Member): Offering['state'] {
  if (!live) return 'away';
  if (presence.draining) return 'draining';
  return presence.ready ? 'live' : 'starting';
}
