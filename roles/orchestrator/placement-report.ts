import type { ExplainView, GeneralView, PeerView, TaskView } from '#protocols/api/operator.ts';
import { NEED_LABELS } from '#protocols/display/capability-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText, EventIdSchema, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import {
  deriveEquipment,
  type Equipment,
  type Exclusion,
  GITHUB,
  hasClusterTools,
  listUsualWork,
  meetsNeed,
  type Need,
  type UsualWork,
  WORK_NEEDS,
} from '#protocols/work/capabilities.ts';
import { mayUseNodeTools } from '../policy/allowed-tools.ts';
import { hasLeft } from '../replica/queries/nodes/current-members.ts';
import { getRow } from '../replica/tables/rows.ts';
import { ClusterView, type ClusterViewParts } from './cluster-view.ts';
import { matchNodes } from './routing/match.ts';
import { deriveNeeds, type TaskNeeds } from './routing/needs.ts';
import { findUnavailableReason, formatFull, hasCapacity, type Offering } from './routing/offering.ts';

/** An event that stands for the usual work on a repository. */
const SAMPLE_ID = EventIdSchema.parse('api:sample');
const SAMPLE_SUBJECT = 'owner/name#1';

export interface PlacementReportParts extends ClusterViewParts {
  /** Default: no node is revoked. */
  readonly isRevoked?: (peer: PeerId) => boolean;
}

/** Whether a node would get one kind of work of one general, on one forge. */
interface WorkEligibility extends Pick<Exclusion, 'work' | 'forge'> {
  readonly general: string;
  readonly offering: Offering;
}

/**
 * Adds to the operator's views what each node has, and why it gets no work (W13). It works on any node, with the code
 * that places tasks, so the two cannot disagree. An instance serves one request.
 */
export class PlacementReport {
  readonly #view: ClusterView;
  readonly #parts: PlacementReportParts;
  /** The cards of the nodes that have sent a presence. */
  readonly #cards: ReadonlyMap<PeerId, NodeCard>;
  /** The forges for which any of them has a credential. */
  readonly #forges: readonly string[];
  readonly #left: ReadonlySet<PeerId>;

  static async load(self: NodeCard, parts: PlacementReportParts): Promise<PlacementReport> {
    const view = new ClusterView(self, parts);
    await view.start();
    return new PlacementReport(view, parts);
  }

  private constructor(view: ClusterView, parts: PlacementReportParts) {
    this.#view = view;
    this.#parts = parts;
    const members = parts.roster.members();
    this.#left = new Set(members.filter((member) => hasLeft(member, parts.tables)).map(({ peer }) => peer));
    this.#cards = new Map(members.map(({ peer, presence }) => [peer, presence.card]));
    const access = [...this.#cards.values()].flatMap((card) => deriveEquipment(card).forgeAccess ?? []);
    this.#forges = [...new Set(access.map(({ forge }) => forge))].sort(compareText);
  }

  annotatePeers(peers: readonly PeerView[]): PeerView[] {
    const outlooks = this.#listOutlooks(peers.flatMap(({ generals }) => generals));
    return peers.map((view) => {
      if (view.refused) return view;
      const exclusions = listExclusions(outlooks.get(view.peer) ?? []);
      return { ...view, capabilities: this.#readEquipment(view.peer), ...(exclusions.length > 0 && { exclusions }) };
    });
  }

  annotateGenerals(generals: readonly GeneralView[]): GeneralView[] {
    const outlooks = this.#listOutlooks(generals.map(({ name }) => name));
    return generals.map((view) => ({
      ...view,
      needs: this.#listShownNeeds(
        view.name,
        this.#listUsualWork(view.name).flatMap((work) => WORK_NEEDS[work]),
      ),
      replicas: view.replicas.map((replica) => ({
        ...replica,
        capabilities: this.#readEquipment(replica.peer),
        ...this.#describeReplica(view.name, outlooks.get(replica.peer) ?? []),
      })),
    }));
  }

  /** @param clusterLabel the label of an alert that names its cluster */
  annotateExplanation(view: ExplainView, event: MeshEvent, clusterLabel?: string): ExplainView {
    const tasks = view.tasks.map((task) => {
      const context = { ...this.#view.describeGeneral(task.general), clusterLabel };
      const needs = deriveNeeds(event, task.general, context, this.#parts.tables);
      const otherNodes = this.#listOtherNodes(task, view.tasks, event, needs);
      return {
        ...task,
        needs: this.#listShownNeeds(task.general, needs.needs),
        ...(otherNodes.length > 0 && { otherNodes }),
      };
    });
    const others = tasks.flatMap(({ otherNodes = [] }) => otherNodes.map(({ peer }) => peer));
    const candidates = tasks.flatMap((task) => task.candidates.map(({ peer }) => peer));
    const names = Object.fromEntries(others.map((peer) => [peer, this.#cards.get(peer)?.name ?? peer]));
    // A node whose card has not arrived has announced nothing.
    const capabilities = Object.fromEntries(candidates.map((peer) => [peer, this.#readEquipment(peer) ?? {}]));
    return { ...view, tasks, names: { ...names, ...view.names }, capabilities };
  }

  /** Placement counts a general's service as its model. */
  #listShownNeeds(general: string, needs: readonly Need[]): Need[] {
    const hasService = this.#view.listOffers(general).some(({ endpoint }) => endpoint !== undefined);
    return [...new Set(needs)].filter((need) => need !== 'model' || !hasService);
  }

  #readEquipment(peer: PeerId): Equipment | undefined {
    const { tables } = this.#parts;
    const card = this.#cards.get(peer) ?? getRow(tables, 'cards', peer)?.card;
    return card && deriveEquipment(card);
  }

  #listUsualWork(general: string): readonly UsualWork[] {
    return listUsualWork(general, this.#view.describeGeneral(general));
  }

  #listOutlooks(generals: readonly string[]): ReadonlyMap<PeerId, readonly WorkEligibility[]> {
    const outlooks = [...new Set(generals)].flatMap((general) =>
      this.#listUsualWork(general).flatMap((work) => this.#place(general, work)),
    );
    return Map.groupBy(outlooks, ({ offering }) => offering.peer);
  }

  /** Judges the nodes as for a task of this kind, on each forge. */
  #place(general: string, work: UsualWork): WorkEligibility[] {
    const needs: TaskNeeds['needs'] = WORK_NEEDS[work];
    const forges = needs.includes('forge') && this.#forges.length > 0 ? this.#forges : [GITHUB];
    const isAlert = work === 'investigation' || work === 'answer';
    return forges.flatMap((forge) => {
      const task = {
        needs,
        forge,
        namedClusters: [],
        isAlert,
        isOnPull: work === 'review',
        isProof: false,
      };
      const event = { id: SAMPLE_ID, subject: forge === GITHUB ? SAMPLE_SUBJECT : `${forge}/${SAMPLE_SUBJECT}` };
      const eligible = new Map(
        matchNodes(event, general, { needs: task }, this.#view).map((each) => [each.peer, each]),
      );
      return this.#view.offerings(general).map((each) => ({
        general,
        work,
        forge: forges.length > 1 ? forge : undefined,
        // For such an event, only a missing credential makes a node ineligible.
        offering: eligible.get(each.peer) ?? { ...each, missing: NEED_LABELS.forge },
      }));
    });
  }

  /** @param outlooks those of the node, for all its generals */
  #describeReplica(general: string, outlooks: readonly WorkEligibility[]): Partial<GeneralView['replicas'][number]> {
    const own = outlooks.filter((each) => each.general === general);
    if (own[0] === undefined) return {};
    const offering = { ...own[0].offering, missing: undefined };
    const full = hasCapacity(offering) ? undefined : formatFull(offering);
    const exclusions = listExclusions(outlooks, general);
    const isServiceDown = offering.isCircuitOpen === true && offering.awaitedEndpoint !== undefined;
    return {
      unavailable: this.#describeDeparture(offering.peer) ?? findUnavailableReason(offering, this.#view.org) ?? full,
      ...(exclusions.length > 0 && { exclusions }),
      ...((isServiceDown || own.every((each) => each.offering.missing !== undefined)) && { isUnfit: true }),
    };
  }

  /** Placement knows such a node only as draining or unreachable. */
  #describeDeparture(peer: PeerId): string | undefined {
    if (this.#parts.isRevoked?.(peer)) return 'revoked';
    return this.#left.has(peer) ? 'stopped: left the mesh' : undefined;
  }

  /** Returns the live nodes with generals that no task of this general lists as a candidate. */
  #listOtherNodes({ general, candidates }: TaskView, tasks: readonly TaskView[], event: MeshEvent, needs: TaskNeeds) {
    // A partner's general is offered by orchestrators, and a task without candidates was never placed.
    if (this.#view.describeGeneral(general).isBorrowed || candidates.length === 0) return [];
    const siblings = tasks.filter((each) => each.general === general);
    const considered = new Set(siblings.flatMap((each) => each.candidates.map(({ peer }) => peer)));
    const offerings = new Map(this.#view.offerings(general).map((each) => [each.peer, each]));
    const chosen = [...considered].flatMap((peer) => offerings.get(peer) ?? []);
    return this.#parts.roster
      .members()
      .filter(({ peer, live, presence }) => live && presence.card.roles.includes('general') && !considered.has(peer))
      .map(({ peer }) => ({ peer, reason: explainOmission(offerings.get(peer), chosen, event, needs) }));
  }
}

/** @param general only the exclusions that affect this one */
function listExclusions(outlooks: readonly WorkEligibility[], general?: string): Exclusion[] {
  const byWork = Map.groupBy(outlooks, ({ work, forge }) => `${work} ${forge}`);
  return [...byWork.values()].flatMap((all) =>
    [...Map.groupBy(all, ({ offering }) => offering.missing)].flatMap(([missing, group]) => {
      const own = group.find((each) => each.general === (general ?? each.general));
      if (missing === undefined || own === undefined) return [];
      const generals = group.length < all.length ? group.map((each) => each.general) : undefined;
      return [{ work: own.work, missing, forge: own.forge, generals }];
    }),
  );
}

/**
 * A distribution records only its candidates, so this follows from the current cards.
 * @param offering undefined if the node does not offer the general
 */
function explainOmission(
  offering: Offering | undefined,
  candidates: readonly Offering[],
  event: MeshEvent,
  { namedClusters, forge }: TaskNeeds,
): string {
  if (offering === undefined) return 'this general is not offered there';
  const named = new Set([...namedClusters, ...(event.data.asked?.clusters ?? [])]);
  const isPinned = candidates.length > 0 && candidates.every(({ cluster }) => named.has(cluster));
  if (isPinned && !named.has(offering.cluster)) return `the task is for the cluster ${[...named].join(', ')}`;
  if (forge !== GITHUB && meetsNeed(offering, 'forge', forge) === false) return `missing ${NEED_LABELS.forge}`;
  const hasEquippedPeer = candidates.some((each) => each.cluster === offering.cluster && hasClusterTools(each));
  if (mayUseNodeTools(event) && hasEquippedPeer && !hasClusterTools(offering)) return `missing ${NEED_LABELS.tools}`;
  return 'joined after the decision, or could not take this task then';
}
