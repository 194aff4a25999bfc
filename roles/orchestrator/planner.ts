import type { RouteTestView } from '../../protocols/api/operator.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { PeerId, SlotId } from '../../protocols/ids.ts';
import { isMonitoringAlert } from '../../protocols/node-tools.ts';
import type { DistributionRecord } from '../../protocols/records/record.ts';
import { timestamp } from '../../protocols/time.ts';
import { hasClusterTools } from '../../protocols/work/capabilities.ts';
import { REPOSITORY_PAUSED } from '../../protocols/work/pause.ts';
import type { RouteRule } from '../../protocols/work/route.ts';
import { isEventPaused } from '../policy/definitions/pause.ts';
import {
  getHeadToReview,
  hasReviewableChange,
  isResumedReview,
  listNamedSpecialists,
  parseReviewCommand,
  parseReviewRetry,
  type ReviewedHead,
} from '../policy/review.ts';
import { digestLabels } from '../policy/review-scope.ts';
import { getTrustLevel } from '../policy/trust.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Incidents } from './incidents.ts';
import type { PeopleCommands } from './people.ts';
import { findCoveringEvent } from './reviews/review-once.ts';
import type { ReviewSnapshot, Reviews } from './reviews/reviews.ts';
import { narrowAlertBroadcast, planAlertPlacement, planFollowUp, rankBySeverity } from './routing/alert-placement.ts';
import { describeDefinedReview } from './routing/definitions/defined-review.ts';
import type { RouteSource } from './routing/definitions/route-source.ts';
import { isReviewing, type RouteTable } from './routing/definitions/route-table.ts';
import {
  buildFirstDistribution,
  endWaiting,
  type Placement,
  planPlacement,
  restoreDemands,
  reviseDistribution,
} from './routing/distribution.ts';
import type { RouteLearner } from './routing/learning/route-learner.ts';
import type { MeshView } from './routing/mesh-view.ts';
import { markUnfit, type TaskNeeds } from './routing/needs.ts';
import { createSharingCheck } from './routing/partners.ts';
import { type Demand, type RoutingResult, routeEvent } from './routing/routes.ts';
import { createSameActRouting } from './same-act.ts';
import type { SubjectNumbers } from './subject-numbers.ts';

export interface PlannerOptions {
  readonly routes: RouteSource;
  /** The general that gets events no rule matches. */
  readonly unrouted: string;
  readonly nearFirst?: boolean;
  /** The label of an alert that names its cluster. */
  readonly clusterLabel?: string;
  /** How long to keep trying a slot. */
  readonly deadlineMs: number;
  /** How long to wait for a general that nobody offers. */
  readonly waitingDeadlineMs: number;
}

export interface PlannerParts {
  readonly clusterView: ClusterView;
  readonly numbers: SubjectNumbers;
  readonly learner: Pick<RouteLearner, 'route'>;
  readonly incidents: Pick<Incidents, 'admit'>;
  readonly runtime: Runtime;
  /** Knows the standing of an event's author and which developments begin. Absent: only the event itself counts. */
  readonly people?: Pick<PeopleCommands, 'findDevelopment' | 'markBegun' | 'resolveStanding'>;
  /** Absent: nobody reviews. */
  readonly reviews?: Pick<Reviews, 'classify' | 'recordDecision' | 'hasDefinedReviewers'>;
  /** Whether the policy shares an event with a general of another org. Absent: it shares nothing. */
  readonly isShared?: SharingPredicate;
}

/** Returns undefined if the policy does not name the org. */
export type SharingPredicate = (org: string, general: string, event: MeshEvent) => boolean | undefined;

const NO_REVIEWS: ReviewSnapshot = { asks: [] };

/** Creates distribution records, but does not write them. */
export class Planner {
  readonly #options: PlannerOptions;
  readonly #parts: PlannerParts;
  readonly #cursors = new Map<string, number>();

  constructor(options: PlannerOptions, parts: PlannerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  get #table(): RouteTable {
    return this.#options.routes.current();
  }

  get #alertRouting() {
    return { rules: this.#table.routes, clusterLabel: this.#options.clusterLabel };
  }

  /**
   * Makes the first decision about an event.
   * @param receivedAt wall clock; waiting for a general that nobody offers counts from here
   * @param known result of `Reviews.load`, if the event needs it
   */
  decideFirst(event: MeshEvent, receivedAt: number, known = NO_REVIEWS): DistributionRecord {
    const textHash = this.#isPaused(event) ? undefined : this.#parts.people?.findDevelopment(event);
    const development = textHash === undefined ? undefined : this.#parts.people?.markBegun(event, textHash);
    const { routing: admitted, alert } = this.#parts.incidents.admit(
      event,
      receivedAt,
      this.#route(event, textHash, known),
    );
    const { routing, ...reviews } = this.#dedupeReviews(event, admitted, known);
    const isQuestion = this.#hasQuestion(routing);
    const placement = this.#place(routing.demands, event, isQuestion);
    this.#advanceCursors(placement);
    const at = timestamp(this.#parts.runtime);
    const waitsUntil = placement.waiting.length > 0 ? receivedAt + this.#options.waitingDeadlineMs : 0;
    const deadline = Math.max((alert?.startsAt ?? at) + this.#options.deadlineMs, waitsUntil);
    const number = this.#parts.numbers.allocate(event.subject);
    const decision = {
      ...buildFirstDistribution({ event, routing, placement, number, at, deadline }),
      development,
      ...reviews,
      ...(alert && { alert }),
      ...(isQuestion && { isQuestion }),
      ...this.describeSet(),
    };
    this.#parts.reviews?.recordDecision(decision);
    return decision;
  }

  /** Decides about an event whose act another event already reported: nobody gets it. */
  decideDuplicate(event: MeshEvent): DistributionRecord {
    const routing = createSameActRouting(this.#parts.people?.resolveStanding(event).trust ?? getTrustLevel(event));
    const [at, number] = [timestamp(this.#parts.runtime), this.#parts.numbers.allocate(event.subject)];
    return buildFirstDistribution({ event, routing, placement: { slots: [], waiting: [] }, number, at, deadline: at });
  }

  revise(previous: DistributionRecord, event: MeshEvent, taken: ReadonlySet<SlotId>): DistributionRecord | undefined {
    const demands = restoreDemands(previous, event, this.#table.routes);
    const placement = this.#place(demands, event, previous.isQuestion);
    const at = timestamp(this.#parts.runtime);
    const times = { at, deadline: at + this.#options.deadlineMs };
    const next = reviseDistribution(previous, placement, taken, times);
    if (next !== undefined) this.#advanceCursors(placement);
    return next;
  }

  /** Adds a task for the clusters of those `peers` that can investigate an alert now; undefined if there are none. */
  followUp(
    previous: DistributionRecord,
    event: MeshEvent,
    general: string,
    peers: readonly PeerId[],
  ): DistributionRecord | undefined {
    const demand = restoreDemands(previous, event, this.#table.routes).find((each) => each.general === general);
    if (demand === undefined) return undefined;
    const view = this.#buildOutlook(event, false, [demand]);
    const able = view
      .offerings(general)
      .filter((each) => peers.includes(each.peer) && each.hasModel !== false && hasClusterTools(each));
    const added = planFollowUp(demand, able, event.subject, view);
    if (added.length === 0) return undefined;
    const at = timestamp(this.#parts.runtime);
    return { ...previous, at, revision: previous.revision + 1, slots: [...previous.slots, ...added] };
  }

  giveUpWaiting(previous: DistributionRecord, ended = previous.waiting): DistributionRecord {
    return endWaiting(previous, timestamp(this.#parts.runtime), ended);
  }

  /** @param model the model of a route's variant */
  needsOf(event: MeshEvent, general: string, model?: string): TaskNeeds {
    return this.#parts.clusterView.needsOf(event, general, { clusterLabel: this.#options.clusterLabel, model });
  }

  /** Dry run: returns what `decideFirst` would decide now, without changing any state. */
  test(event: MeshEvent): RouteTestView {
    const routing = this.#route(event, this.#parts.people?.findDevelopment(event));
    const placement = this.#place(routing.demands, event, this.#hasQuestion(routing));
    return {
      kind: event.kind,
      subject: event.subject,
      rules: [...routing.rules],
      strategy: [...new Set(routing.demands.map(({ strategy }) => strategy))].join(', '),
      ...routing.learning,
      ...this.describeSet(),
      slots: placement.slots.map(({ slot, candidates }) => ({ slot, candidates })),
      waiting: placement.waiting.map(({ general, cluster, reason }) => ({
        general: cluster === undefined ? general : `${general}@${cluster}`,
        reason,
      })),
    };
  }

  /** Names the applied set that this node follows now. */
  describeSet(): Pick<DistributionRecord, 'definitions'> {
    const { applied } = this.#table;
    return applied === undefined ? {} : { definitions: applied.stamp };
  }

  /** The file of a Markdown general says what it is, even before a node offers it. */
  #isReviewer(general: string): boolean {
    const defined = this.#table.generals.get(general);
    return defined === undefined ? this.#parts.clusterView.isReviewer(general) : isReviewing(defined);
  }

  #route(
    event: MeshEvent,
    textHash?: string,
    { pull }: ReviewSnapshot = NO_REVIEWS,
    routes: readonly RouteRule[] = this.#table.routes,
  ): RoutingResult {
    const { unrouted } = this.#options;
    const { people, reviews, clusterView, learner } = this.#parts;
    const standing = {
      ...(people?.resolveStanding(event) ?? { trust: getTrustLevel(event) }),
      ...(textHash !== undefined && { development: 'begins' as const }),
      review: reviews?.classify(event),
    };
    if (this.#isPaused(event))
      return { trust: standing.trust, rules: [REPOSITORY_PAUSED], demands: [], repeated: [], priority: 'low' };
    const isReviewer = (general: string) => this.#isReviewer(general);
    const canReadFirst = (general: string) => clusterView.canReadFirst(event, general);
    const isShared = createSharingCheck(this.#buildOutlook(event));
    const routing = learner.route(event, routes, (rules) =>
      routeEvent(event, rules, unrouted, standing, { isReviewer, pull, isShared, canReadFirst }),
    );
    // Most replies are not for the mesh, so none waits for a general that no node offers.
    const demands = routing.demands.filter(
      (demand) =>
        !this.#isQuestion(demand) ||
        clusterView.eligibleOfferings(event, demand.general, { isQuestion: true }).length > 0,
    );
    if (!isMonitoringAlert(event)) return { ...routing, demands: this.#resolveOneOf(demands, event) };
    const narrow = (demand: Demand) =>
      narrowAlertBroadcast(demand, event, this.#buildOutlook(event), this.#alertRouting);
    return rankBySeverity(
      { ...routing, demands: this.#resolveOneOf(demands.map(narrow), event) },
      event,
      this.#alertRouting,
    );
  }

  /** The general skips the retry of a review, because only a task that has ended can be retried after the pause. */
  #isPaused(event: MeshEvent): boolean {
    return isEventPaused(this.#table, event) && parseReviewRetry(event) === undefined;
  }

  #place(demands: readonly Demand[], event: MeshEvent, isQuestion?: boolean): Placement {
    const view = this.#buildOutlook(event, isQuestion, demands);
    if (isMonitoringAlert(event)) return planAlertPlacement(demands, event, view, this.#alertRouting);
    const isRetry = parseReviewRetry(event) !== undefined;
    return planPlacement(isRetry ? demands.map((each) => unpinIfUnfit(each, view)) : demands, event.subject, view);
  }

  #hasQuestion({ demands }: RoutingResult): boolean {
    return demands.some((demand) => this.#isQuestion(demand));
  }

  /** Whether the demand comes from a rule that matches only questions. */
  #isQuestion({ rule }: Demand): boolean {
    const steps = [this.#table.routes.find(({ name }) => name === rule)?.match.review].flat();
    return steps.every((step) => step === 'question');
  }

  /**
   * Keeps one of the `oneOf` generals: one whose nodes have what the task needs (W13), preferably an available one, and
   * one that can write comments.
   */
  #resolveOneOf(demands: readonly Demand[], event: MeshEvent): readonly Demand[] {
    const alternatives = demands.filter(({ oneOf }) => oneOf);
    const [first] = alternatives;
    if (first === undefined) return demands;
    const { clusterView } = this.#parts;
    const offerings = alternatives.flatMap((demand) =>
      this.#buildOutlook(event, this.#isQuestion(demand))
        .offerings(demand.general)
        .map((each) => ({ ...each, demand })),
    );
    const fit = markUnfit(offerings, this.needsOf(event, first.general), clusterView.org).filter(
      ({ missing, status }) => missing === undefined && status !== 'inactive',
    );
    const available = fit.filter((each) => clusterView.canTake(each));
    const best = available.find(({ demand }) => clusterView.canComment(demand.general)) ?? available[0] ?? fit[0];
    return demands.filter((demand) => demand === (best?.demand ?? first) || !demand.oneOf);
  }

  /** Skips reviewers that are reviewing the same head for another event, or already have. */
  #dedupeReviews(event: MeshEvent, routing: RoutingResult, known: ReviewSnapshot) {
    const { asks, pull } = known;
    const wanted = getHeadToReview(event) ?? toReviewedHead(pull);
    if (this.#parts.reviews === undefined || wanted === undefined) return { routing };
    const command = parseReviewCommand(event);
    const isFull = command?.name === 'review' && command.isFull;
    const named = listNamedSpecialists(event);
    const isAgain = (command !== undefined && named.length === 0) || isResumedReview(event);
    const reviewing = routing.demands.filter(({ general, team }) => team !== undefined || this.#isReviewer(general));
    const covered = reviewing.flatMap(({ general, rule }) => {
      // The other task of a named specialist may skip the change.
      if (isFull || named.includes(general)) return [];
      const eventId = findCoveringEvent(general, wanted, asks, { isAgain });
      return eventId === undefined ? [] : [{ general, rule, eventId }];
    });
    const isCovered = (name: string) => covered.some(({ general }) => general === name);
    const generals = reviewing.map(({ general }) => general).filter((general) => !isCovered(general));
    const isNewChange = event.kind === 'pr_created' || hasReviewableChange(event);
    const isPaused = this.#isPaused(event);
    const isUnrouted = isPaused || (reviewing.length === 0 && isNewChange);
    // A submitted review goes only to some reviewers.
    const choosesReviewers = !isPaused && (isNewChange || command !== undefined);
    const { labels = [] } = event.data.pullRequest ?? {};
    return {
      routing: { ...routing, demands: routing.demands.filter(({ general }) => !isCovered(general)) },
      review: { base: wanted.base, head: wanted.head, generals, ...(isFull && { isFull }) },
      ...(covered.length > 0 && { reviewedFor: covered }),
      ...(isUnrouted && { unrouted: { routes: this.#table.reviewDigest, labels: digestLabels(labels) } }),
      ...(choosesReviewers && this.#describeDefinedReview(event, routing, known, wanted)),
    };
  }

  /** Routes the event a second time, without the applied set, so that the check can name what the set has changed. */
  #describeDefinedReview(
    event: MeshEvent,
    routing: RoutingResult,
    known: ReviewSnapshot,
    head: ReviewedHead,
  ): Pick<DistributionRecord, 'definedReview'> {
    const { applied } = this.#table;
    const listReviewers = ({ demands }: RoutingResult) => demands.filter(({ general }) => this.#isReviewer(general));
    const local = applied === undefined ? routing : this.#route(event, undefined, known, applied.localRoutes);
    const definedReview = describeDefinedReview(this.#table, listReviewers(routing), listReviewers(local));
    const isNeeded =
      applied !== undefined ||
      definedReview.reviewers.length > 0 ||
      this.#parts.reviews?.hasDefinedReviewers(event.subject, head);
    return isNeeded ? { definedReview } : {};
  }

  #buildOutlook(event: MeshEvent, isQuestion = false, demands: readonly Demand[] = []): MeshView {
    const { clusterView, isShared } = this.#parts;
    const listOfferings = (general: string) => {
      const needs = this.needsOf(event, general, demands.find((each) => each.general === general)?.model);
      return clusterView.eligibleOfferings(event, general, { isQuestion, needs });
    };
    return {
      isShared: isShared && ((org, general) => isShared(org, general, event)),
      org: clusterView.org,
      region: clusterView.region,
      nearFirst: this.#options.nearFirst,
      offerings: listOfferings,
      cursor: (general: string) => this.#cursors.get(general) ?? 0,
    };
  }

  #advanceCursors({ slots }: Placement): void {
    for (const { general, strategy } of slots) {
      if (strategy === 'round_robin') this.#cursors.set(general, (this.#cursors.get(general) ?? 0) + 1);
    }
  }
}

/** A review is retried in its cluster, unless only other clusters can do it (W13). */
function unpinIfUnfit(demand: Demand, view: MeshView): Demand {
  const fit = view.offerings(demand.general).filter(({ missing }) => missing === undefined);
  const isStuck = fit.length > 0 && !fit.some(({ cluster }) => demand.clusters?.includes(cluster));
  return isStuck ? { ...demand, clusters: undefined } : demand;
}

function toReviewedHead(pull: ReviewSnapshot['pull']): ReviewedHead | undefined {
  return pull && { base: pull.base.ref, head: pull.head.sha };
}
