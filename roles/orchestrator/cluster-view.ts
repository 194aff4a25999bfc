import type { MeshEvent } from '../../protocols/events/event.ts';
import { findGeneralKind, GENERALS, hasTrait } from '../../protocols/generals.ts';
import { type PeerId, SlotIdSchema } from '../../protocols/ids.ts';
import { borrowedName, parseRequestingOrg } from '../../protocols/orgs/lent-work.ts';
import { hasFeature, type NodeCard, type OfferedGeneral } from '../../protocols/presence.ts';
import { parseForgeHost } from '../../protocols/repositories/repository-name.ts';
import { DAY_MS } from '../../protocols/time.ts';
import {
  deriveGeneralFacts,
  type GeneralFacts,
  hasClusterTools,
  meetsNeed,
} from '../../protocols/work/capabilities.ts';
import { isQuestionSubject } from '../../protocols/work/question.ts';
import { hasForgeAccess } from '../policy/forge-access.ts';
import { canAnswerQuestions } from '../policy/question.ts';
import type { Member, Roster } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import { isBackgroundWork } from '../replica/queries/background-work.ts';
import { isForgotten, readCapabilities } from '../replica/queries/nodes/capable-nodes.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import { LoadEstimate } from './load-estimate.ts';
import { listOwners, NO_OWNERS, type Owners } from './ownership.ts';
import { deriveNeeds, markUnfit, type NeedsContext, type TaskNeeds } from './routing/needs.ts';
import { findUnavailableReason, hasCapacity, type Offering, requireModel } from './routing/offering.ts';
import { deriveProposalNeeds, markNonBuilders } from './routing/proposal-builders.ts';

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

const BUILT_IN_REVIEWERS = GENERALS.map(({ name }) => name).filter((name) => hasTrait(name, 'reviews-commits'));

/** A node that offers a general, with the load that it last reported. */
interface ReportedOffering extends Offering {
  readonly heardAt: number;
  readonly usesTools?: true;
}

interface EligibilityTerms {
  /** The event is a question on a pull request. */
  readonly isQuestion?: boolean;
  readonly needs?: TaskNeeds;
  /** The task has a slot, so it must end somewhere. */
  readonly isPlaced?: boolean;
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
  #owners = NO_OWNERS;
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
    this.#owners = listOwners(this.#self.org, [...this.#members.values()]);
  }

  /** Nodes that may own subjects now, sorted. */
  get owners(): Owners {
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

  /** Returns what a node must have for a general's task. */
  needsOf(event: MeshEvent, general: string, terms: Pick<NeedsContext, 'clusterLabel' | 'model'> = {}): TaskNeeds {
    const needs = deriveNeeds(event, general, { ...terms, ...this.describeGeneral(general) });
    const { tables } = this.#parts;
    const proposal = deriveProposalNeeds(event, general, tables);
    return { ...needs, proposal, isBackground: isBackgroundWork(event, tables) };
  }

  describeGeneral(general: string): GeneralFacts {
    return deriveGeneralFacts(general, this.#listOfferings(general));
  }

  /**
   * Returns the nodes that can read an event. Those that are missing one of the `needs` are marked.
   * compat: 1b75ea3 sees no text in events of other orgs.
   * compat: b05bbc6 mistakes a question on a pull request for a change to review, and cannot read other questions.
   */
  eligibleOfferings(
    { id: eventId, subject }: Pick<MeshEvent, 'id' | 'subject'>,
    general: string,
    { isQuestion = false, isPlaced = false, needs }: EligibilityTerms = {},
  ): readonly Offering[] {
    const known = [...this.offerings(general), ...this.#listAbsentReviewers(general, needs)];
    if (needs !== undefined && !isPlaced && this.#isUnableToReview(general, known, needs)) return [];
    const host = parseForgeHost(subject);
    // Other nodes would take the host for an owner on GitHub. Scripts may name repositories on any other host.
    const isConnected = host !== undefined && this.#forgeHosts.has(host);
    const all = isConnected ? known.filter((each) => hasForgeAccess(each, subject)) : known;
    const mark = (able: readonly Offering[]) => (needs === undefined ? able : markUnfit(able, needs, this.org));
    if (isQuestionSubject(eventId)) return this.#preferTools(mark(all.filter(({ knowsAsking }) => knowsAsking)));
    if (isQuestion && canAnswerQuestions(general)) return mark(all.filter(({ answersQuestions }) => answersQuestions));
    if (needs?.proposal !== undefined) {
      const marked = markNonBuilders(all, needs.proposal, this.#parts.tables);
      // A placed task falls back to marked nodes.
      return mark(isPlaced ? marked.filter(({ missing }) => missing === undefined) : marked);
    }
    // compat: 17d5b54b cannot prove findings.
    if (needs?.isProof) return mark(all.filter(({ proves }) => proves));
    return mark(parseRequestingOrg(eventId) === undefined ? all : all.filter(({ opensTexts }) => opensTexts));
  }

  /**
   * The check does not accept fixed rules while a model is on record, however long its node has been absent. So if no
   * other node has a model, a review waits for that node even after its card has expired.
   */
  #listAbsentReviewers(general: string, needs: TaskNeeds | undefined): readonly Offering[] {
    if (!needs?.isOnPull || this.#listOfferings(general).some(({ hasModel }) => hasModel)) return [];
    const expired = this.#listAbsent(general, (age) => age >= CARD_TTL_MS).filter(({ hasModel }) => hasModel);
    return expired.length > 0 && this.isReviewer(general) ? expired : [];
  }

  /**
   * True if no node of this reviewer can read the diff, but a node of another reviewer can. Its review would fail every
   * check, so it counts as not offered.
   */
  #isUnableToReview(general: string, offerings: readonly Offering[], task: TaskNeeds): boolean {
    const { needs, forge, isOnPull, namedClusters } = task;
    const isReview = isOnPull && needs.includes('forge') && needs.includes('model') && namedClusters.length === 0;
    if (!isReview || offerings.some((each) => meetsNeed(each, 'forge', forge) !== false)) return false;
    const canRead = (reviewer: string) => this.#listOfferings(reviewer).some((each) => meetsNeed(each, 'forge', forge));
    return BUILT_IN_REVIEWERS.some(canRead) && this.isReviewer(general);
  }

  /** Questions are about what a cluster's tools can see, so nodes without tools answer only if no other node can. */
  #preferTools(able: readonly Offering[]): readonly Offering[] {
    const seeing = able.filter((each) => hasClusterTools(each) && this.canTake(each));
    return able.filter((each) => hasClusterTools(each) || seeing.every(({ cluster }) => cluster !== each.cluster));
  }

  /**
   * True if specialists may leave a change to this general: a node offers it, and every node that may route the review,
   * take part in it or write its check waits for a requested specialist. compat: 78c75dc7 does not.
   */
  canReadFirst(event: MeshEvent, general: string): boolean {
    const offerings = this.eligibleOfferings(event, general, { needs: this.needsOf(event, general) });
    const isOlder = ({ presence: { card } }: Member) =>
      card.org === this.org && card.roles.some((role) => role !== 'aggregator') && !hasFeature(card, 'specialists');
    return offerings.some(({ status }) => status !== 'inactive') && !this.#parts.roster.members().some(isOlder);
  }

  /** True if a live node that offers the general can write comments, so that people see its answer. */
  canComment(general: string): boolean {
    const cards = [...this.#members.values()].flatMap(({ live, presence }) => (live ? [presence.card] : []));
    return cards.some(
      ({ generals, writes }) => writes?.includes('comment') && generals.some(({ name }) => name === general),
    );
  }

  /**
   * True if the general reviews commits, so that each head of a pull request needs its own review. After a start with
   * an empty disk no node may be known yet, so a general that no card mentions counts as a reviewer.
   */
  isReviewer(general: string): boolean {
    if (findGeneralKind(general) !== undefined) return hasTrait(general, 'reviews-commits');
    const cards = [...this.#members.values()].map(({ presence }) => presence.card);
    const all = [...cards, ...[...this.#cards.values()].map(({ card }) => card)];
    const offers = all.flatMap(({ generals }) => generals.filter(({ name }) => name === general));
    return offers.length === 0 || offers.some(({ reviews }) => reviews === true);
  }

  /** @param model the model that the task needs */
  canTake(offering: Offering, model?: string): boolean {
    return findUnavailableReason(requireModel(offering, model), this.#self.org) === undefined;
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
   * Maps each general to the targets that can take its work: clusters of this org, and other orgs behind them. A change
   * means that waiting events should be decided again.
   */
  openings(generals: Iterable<string>): Map<string, string> {
    const listTargets = (general: string) =>
      this.#listAliases(general).flatMap((name) => {
        const available = this.offerings(name).filter((each) => this.canTake(each));
        if (name !== general) return available.map((each) => `${name} in ${each.cluster}`);
        // Tasks may wait for such a node, which can return without its equipment.
        const away = this.offerings(name).filter(({ state }) => state === 'away');
        const awaited = away.flatMap(listEquipment).map((each) => `away: ${each}`);
        return [...available.flatMap((each) => [formatTarget(each), ...listEquipment(each)]), ...awaited];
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
      .flatMap((member) => this.#fromMember(member, general))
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
      .flatMap(({ card }) => this.#fromCard(card, general))
      .filter(({ peer, cluster }) => isSlot(general, cluster) && !isForgotten(peer, tables));
  }

  #fromMember(member: Member, general: string): ReportedOffering[] {
    const { card, load } = member.presence;
    const offered = card.generals.find(({ name }) => name === general);
    if (offered === undefined) return [];
    const reported = load.find(({ name }) => name === general);
    return [
      {
        ...this.#staticFields(card, offered),
        state: deriveState(member),
        load: (reported?.running ?? 0) + (reported?.queued ?? 0),
        assigned: 0,
        capacity: reported?.rest?.trial === true ? 1 : (reported?.capacity ?? offered.capacity),
        latencyMs: reported?.latencyMs,
        failureRate: reported?.failureRate ?? 0,
        ...(reported?.rest !== undefined && reported.rest.trial !== true && { isCircuitOpen: true }),
        heardAt: member.heardAt,
      },
    ];
  }

  #fromCard(card: NodeCard, general: string): ReportedOffering[] {
    const offered = card.generals.find(({ name }) => name === general);
    if (offered === undefined) return [];
    const staticFields = this.#staticFields(card, offered);
    return [
      { ...staticFields, state: 'away', load: 0, assigned: 0, capacity: offered.capacity, failureRate: 0, heardAt: 0 },
    ];
  }

  #staticFields(card: NodeCard, { name: general, specialisations, own, usesTools }: OfferedGeneral) {
    const { peer, name, cluster, region, org, asksGitHub, forges } = card;
    const { opensTexts, knowsAsking, answersQuestions } = card;
    const status = getRow(this.#parts.tables, 'generals', tableKey(cluster, general))?.status ?? 'active';
    return {
      peer,
      node: name,
      cluster,
      region,
      org,
      specialisations,
      status,
      opensTexts,
      answersQuestions,
      ...(card.writesIssues && { writesIssues: true as const }),
      ...(hasFeature(card, 'proofs') && { proves: true as const }),
      ...(hasFeature(card, 'automations') && { buildsProposals: true as const, waives: card.waives }),
      knowsAsking,
      asksGitHub,
      forges,
      own,
      usesTools,
      ...readCapabilities(card, this.#parts.tables),
    };
  }
}

/**
 * compat: b05bbc6. Includes the node's capabilities, so that a cluster's first node that can read what other orgs send,
 * or can answer questions, counts as a change for such events.
 */
function formatTarget({ cluster, opensTexts, knowsAsking, answersQuestions }: Offering): string {
  if (opensTexts !== true) return `older nodes in ${cluster}`;
  const build = knowsAsking === true ? `${cluster} with asking` : cluster;
  return answersQuestions === true ? `${build} with answers` : build;
}

/** A cluster's first node with some combination of equipment counts as a change for the tasks that wait for one. */
function listEquipment({ cluster, models = [], forgeAccess = [], tools = [], ...offering }: Offering): string[] {
  const flags = (
    [
      'proves',
      'buildsProposals',
      'waives',
      'hasModel',
      'hasSandbox',
      'hasProofSandbox',
      'writesChecks',
      'writesIssues',
    ] as const
  ).filter((flag) => offering[flag]);
  const equipment = [...models, ...forgeAccess.map(({ forge, access }) => `${forge}:${access}`), ...tools, ...flags];
  return equipment.length === 0 ? [] : [`${equipment.join('+')} in ${cluster}`];
}

function isSlot(general: string, cluster: string): boolean {
  return SlotIdSchema.safeParse(`${general}@${cluster}`).success;
}

function deriveState({ live, presence }: Member): Offering['state'] {
  if (!live) return 'away';
  if (presence.draining) return 'draining';
  return presence.ready ? 'live' : 'starting';
}
