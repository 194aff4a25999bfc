import type { RouteTestView } from '#protocols/api/operator.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { SlotId } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { REPOSITORY_PAUSED } from '#protocols/work/pause.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import { getPlan } from '../policy/alerts.ts';
import { isEventPaused } from '../policy/definitions/pause.ts';
import { getHeadToReview, parseReviewRetry } from '../policy/review.ts';
import { getTrustLevel } from '../policy/trust.ts';
import type { ShareDecision } from '../ports/orgs/org-policy.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/store/tables.ts';
import type { Advice, Adviser, DecisionDraft, LoadedFacts, Standing } from './adviser.ts';
import type { ClusterView } from './cluster-view.ts';
import type { RouteSource } from './routing/definitions/route-source.ts';
import { isReviewing, type RouteTable } from './routing/definitions/route-table.ts';
import type { Demand } from './routing/demand.ts';
import {
  buildFirstDistribution,
  endWaiting,
  type Placement,
  planPlacement,
  restoreDemands,
  reviseDistribution,
} from './routing/distribution.ts';
import type { RouteLearner } from './routing/learning/route-learner.ts';
import { markUnfit, matchNodes, reviewsCommits } from './routing/match.ts';
import type { MeshView } from './routing/mesh-view.ts';
import { deriveNeeds, type TaskNeeds } from './routing/needs.ts';
import { type IsPublished, isPublishedBy, restoreOpinions, separateOpinions } from './routing/opinions.ts';
import { createSharingCheck } from './routing/partners.ts';
import { type RoutingResult, routeEvent } from './routing/routes.ts';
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
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly advisers: readonly Adviser[];
  /** Whether the policy shares an event with a general of another org. Absent: it shares nothing. */
  readonly share?: SharingPolicy;
}

/** Returns undefined if the policy does not name the org. */
export type SharingPolicy = (org: string, general: string, event: MeshEvent) => ShareDecision | undefined;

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

  /**
   * Makes the first decision about an event.
   * @param receivedAt wall clock; waiting for a general that nobody offers counts from here
   */
  decideFirst(event: MeshEvent, receivedAt: number, loaded?: LoadedFacts): DistributionRecord {
    const { routing, ...advice } = this.#collectAdvice(event, receivedAt, loaded);
    const isQuestion = this.#hasQuestion(routing);
    const placement = this.#place(routing.demands, event, isQuestion);
    this.#advanceCursors(placement);
    const at = timestamp(this.#parts.runtime);
    const waitsUntil = placement.waiting.length > 0 ? receivedAt + this.#options.waitingDeadlineMs : 0;
    const startsAt = Math.max(at, ...routing.demands.map((each) => getPlan(advice.alert, each)?.startsAt ?? at));
    const deadline = Math.max(startsAt + this.#options.deadlineMs, waitsUntil);
    const number = this.#parts.numbers.allocate(event.subject);
    const decision = {
      ...buildFirstDistribution({ event, routing, placement, number, at, deadline }),
      ...advice,
      ...(isQuestion && { isQuestion }),
      ...this.describeSet(),
    };
    for (const adviser of this.#parts.advisers) adviser.onDecided?.(decision);
    return decision;
  }

  #collectAdvice(event: MeshEvent, receivedAt: number, loaded?: LoadedFacts): Advice & Pick<DecisionDraft, 'routing'> {
    const standing = this.#describe(event, loaded);
    const draft = {
      event,
      receivedAt,
      standing,
      routing: this.#route(event, standing),
      table: this.#table,
      isPaused: this.#isPaused(event),
      isReviewer: (general: string) => this.#isReviewer(general),
      routeBy: (rules: readonly RouteRule[]) => this.#route(event, standing, rules),
    };
    const fields: Advice = {};
    for (const adviser of this.#parts.advisers) {
      const advice = adviser.decide?.(draft, loaded?.get(adviser));
      Object.assign(fields, advice);
      draft.routing = advice?.routing ?? draft.routing;
    }
    return { ...fields, routing: draft.routing };
  }

  #describe(event: MeshEvent, loaded?: LoadedFacts): Standing {
    const standing = { trust: getTrustLevel(event) };
    for (const adviser of this.#parts.advisers)
      Object.assign(standing, adviser.describe?.(event, loaded?.get(adviser)));
    return standing;
  }

  /** Decides about an event whose act another event already reported: nobody gets it. */
  decideDuplicate(event: MeshEvent): DistributionRecord {
    const routing = createSameActRouting(this.#describe(event).trust);
    const [at, number] = [timestamp(this.#parts.runtime), this.#parts.numbers.allocate(event.subject)];
    return buildFirstDistribution({ event, routing, placement: { slots: [], waiting: [] }, number, at, deadline: at });
  }

  revise(previous: DistributionRecord, event: MeshEvent, taken: ReadonlySet<SlotId>): DistributionRecord | undefined {
    const demands = restoreOpinions(
      restoreDemands(previous, event, this.#table.routes),
      previous.review?.generals ?? [],
      {
        view: this.buildOutlook(event),
        isPublished: this.#createPublishingCheck(event),
      },
    );
    const placement = this.#place(demands, event, previous.isQuestion);
    const at = timestamp(this.#parts.runtime);
    const times = { at, deadline: at + this.#options.deadlineMs };
    const next = reviseDistribution(previous, placement, taken, times);
    if (next !== undefined) this.#advanceCursors(placement);
    return next;
  }

  giveUpWaiting(previous: DistributionRecord, ended = previous.waiting): DistributionRecord {
    return endWaiting(previous, timestamp(this.#parts.runtime), ended);
  }

  /** @param model the model of a route's variant */
  needsOf(event: MeshEvent, general: string, model?: string): TaskNeeds {
    const { clusterView, tables } = this.#parts;
    const writesIssue = isProposalOutput(this.#table.generals.get(general)?.manifest.output);
    const terms = { clusterLabel: this.#options.clusterLabel, model, writesIssue };
    return deriveNeeds(event, general, { ...clusterView.describeGeneral(general), ...terms }, tables);
  }

  /** Dry run: returns what `decideFirst` would decide now, without changing any state. */
  test(event: MeshEvent): RouteTestView {
    const routing = this.#route(event, this.#describe(event));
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
    return defined === undefined ? reviewsCommits(general, this.#parts.clusterView) : isReviewing(defined);
  }

  #route(event: MeshEvent, standing: Standing, routes: readonly RouteRule[] = this.#table.routes): RoutingResult {
    const { unrouted } = this.#options;
    const { advisers, clusterView, learner } = this.#parts;
    if (this.#isPaused(event))
      return { trust: standing.trust, rules: [REPOSITORY_PAUSED], demands: [], repeated: [], priority: 'low' };
    const isReviewer = (general: string) => this.#isReviewer(general);
    const view = this.buildOutlook(event);
    // Specialists may leave a change to such a general.
    const canReadFirst = (general: string) => view.offerings(general).some(({ status }) => status !== 'inactive');
    const isShared = createSharingCheck(view);
    const routing = learner.route(event, routes, (rules) =>
      routeEvent(event, rules, unrouted, standing, { isReviewer, pull: standing.pull, isShared, canReadFirst }),
    );
    // Most replies are not for the mesh, so none waits for a general that no node offers.
    const demands = routing.demands.filter(
      (demand) =>
        !this.#isQuestion(demand) || matchNodes(event, demand.general, { isQuestion: true }, clusterView).length > 0,
    );
    const chosen = this.#resolveOneOf(demands, event);
    const isReview = getHeadToReview(event) !== undefined || standing.review === 'asked';
    const context = { view, subject: event.subject, isReviewer, isPublished: this.#createPublishingCheck(event) };
    const resolved = { ...routing, demands: isReview ? separateOpinions(chosen, context) : chosen };
    return advisers.reduce((result, adviser) => adviser.adjustRouting?.(result, event, view) ?? result, resolved);
  }

  #createPublishingCheck(event: MeshEvent): IsPublished {
    const { share, clusterView } = this.#parts;
    return (org, general) =>
      isPublishedBy(share?.(org, general, event), clusterView.listOffers(borrowedName(general, org)));
  }

  /** The general skips the retry of a review, because only a task that has ended can be retried after the pause. */
  #isPaused(event: MeshEvent): boolean {
    return isEventPaused(this.#table, event) && parseReviewRetry(event) === undefined;
  }

  #place(demands: readonly Demand[], event: MeshEvent, isQuestion?: boolean): Placement {
    const view = this.buildOutlook(event, isQuestion, demands);
    const [advised] = this.#parts.advisers.flatMap((adviser) => adviser.place?.(demands, event, view) ?? []);
    return advised ?? planPlacement(demands, event.subject, view);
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
      this.buildOutlook(event, this.#isQuestion(demand))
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

  /** Returns the nodes that could take the tasks of an event. */
  buildOutlook(event: MeshEvent, isQuestion = false, demands: readonly Demand[] = []): MeshView {
    const { clusterView, share } = this.#parts;
    const listOfferings = (general: string) => {
      const needs = this.needsOf(event, general, demands.find((each) => each.general === general)?.model);
      return matchNodes(event, general, { isQuestion, needs }, clusterView);
    };
    return {
      isShared: share && ((org, general) => share(org, general, event)?.allowed),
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
