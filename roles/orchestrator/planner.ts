import type { RouteTestView } from '../../protocols/api/operator.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import type { SlotId } from '../../protocols/ids.ts';
import type { DistributionRecord } from '../../protocols/records/record.ts';
import { timestamp } from '../../protocols/time.ts';
import { type ReviewedHead, reviewCommandIn, reviewIn } from '../policy/review.ts';
import { trustOf } from '../policy/trust.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { ClusterView } from './cluster-view.ts';
import type { People } from './people.ts';
import { reviewedFor } from './reviews/review-once.ts';
import type { Reviews, ReviewsKnown } from './reviews/reviews.ts';
import {
  firstDistribution,
  nextDistribution,
  type Placement,
  place,
  wantsOf,
  withoutWaiting,
} from './routing/distribution.ts';
import type { Outlook } from './routing/outlook.ts';
import { type Routing, routeEvent, type Want } from './routing/routes.ts';
import type { Rule } from './routing/rule.ts';
import { sameActRouting } from './same-act.ts';
import type { SubjectNumbers } from './subject-numbers.ts';

export interface PlannerOptions {
  readonly rules: readonly Rule[];
  /** The general that gets events no rule matches. */
  readonly unrouted: string;
  readonly nearFirst?: boolean | undefined;
  /** How long to keep trying a slot. */
  readonly deadlineMs: number;
  /** How long to wait for a general that nobody offers. */
  readonly waitingDeadlineMs: number;
}

export interface PlannerParts {
  readonly clusterView: ClusterView;
  readonly numbers: SubjectNumbers;
  readonly runtime: Runtime;
  /** Knows the standing of an event's author and which developments begin. Absent: only the event itself counts. */
  readonly people?: Pick<People, 'development' | 'begins' | 'standingOf'>;
  /** Absent: nobody reviews. */
  readonly reviews?: Pick<Reviews, 'stepOf' | 'decided'>;
  /** Whether the policy shares an event with a general of another org. Absent: it shares nothing. */
  readonly isShared?: IsShared | undefined;
}

export type IsShared = (org: string, general: string, event: MeshEvent) => boolean;

const NOTHING_KNOWN: ReviewsKnown = { asks: [] };

/** Makes distribution records, but does not write them. */
export class Planner {
  readonly #options: PlannerOptions;
  readonly #parts: PlannerParts;
  readonly #cursors = new Map<string, number>();

  constructor(options: PlannerOptions, parts: PlannerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /**
   * Makes the first decision about an event.
   * @param receivedAt wall clock; waiting for a general that nobody offers counts from here
   * @param known result of `Reviews.look`, if the event needs it
   */
  first(event: MeshEvent, receivedAt: number, known = NOTHING_KNOWN): DistributionRecord {
    const textHash = this.#parts.people?.development(event);
    if (textHash !== undefined) this.#parts.people?.begins(event, textHash);
    const { routing, ...reviews } = this.#reviewedOnce(event, this.#route(event, textHash, known), known);
    const placement = place(routing.wants, event.subject, this.#outlook(event));
    this.#takeTurns(placement);
    const at = timestamp(this.#parts.runtime);
    const waitsUntil = placement.waiting.length > 0 ? receivedAt + this.#options.waitingDeadlineMs : 0;
    const deadline = Math.max(at + this.#options.deadlineMs, waitsUntil);
    const number = this.#parts.numbers.give(event.subject);
    const decided = {
      ...firstDistribution({ event, routing, placement, number, at, deadline }),
      ...(textHash !== undefined && { development: { textHash } }),
      ...reviews,
    };
    this.#parts.reviews?.decided(decided);
    return decided;
  }

  /** Decides about an event whose act another event already reported: nobody gets it. */
  sameAct(event: MeshEvent): DistributionRecord {
    const routing = sameActRouting(this.#parts.people?.standingOf(event).trust ?? trustOf(event));
    const [at, number] = [timestamp(this.#parts.runtime), this.#parts.numbers.give(event.subject)];
    return firstDistribution({ event, routing, placement: { slots: [], waiting: [] }, number, at, deadline: at });
  }

  again(previous: DistributionRecord, event: MeshEvent, taken: ReadonlySet<SlotId>): DistributionRecord | undefined {
    const wants = wantsOf(previous, event, this.#options.rules);
    const placement = place(wants, event.subject, this.#outlook(event));
    const at = timestamp(this.#parts.runtime);
    const times = { at, deadline: at + this.#options.deadlineMs };
    const next = nextDistribution(previous, placement, taken, times);
    if (next !== undefined) this.#takeTurns(placement);
    return next;
  }

  giveUpWaiting(previous: DistributionRecord, ended = previous.waiting): DistributionRecord {
    return withoutWaiting(previous, timestamp(this.#parts.runtime), ended);
  }

  /** Returns what `first` would decide now, without changing any state. */
  test(event: MeshEvent): RouteTestView {
    const routing = this.#route(event, this.#parts.people?.development(event));
    const placement = place(routing.wants, event.subject, this.#outlook(event));
    return {
      kind: event.kind,
      subject: event.subject,
      rules: [...routing.rules],
      strategy: [...new Set(routing.wants.map(({ strategy }) => strategy))].join(', '),
      slots: placement.slots.map(({ slot, candidates }) => ({ slot, candidates })),
      waiting: placement.waiting.map(({ general, cluster, reason }) => ({
        general: cluster === undefined ? general : `${general}@${cluster}`,
        reason,
      })),
    };
  }

  #route(event: MeshEvent, textHash?: string, { pull }: ReviewsKnown = NOTHING_KNOWN): Routing {
    const { rules, unrouted } = this.#options;
    const { people, reviews, clusterView } = this.#parts;
    const standing = {
      ...(people?.standingOf(event) ?? { trust: trustOf(event) }),
      ...(textHash !== undefined && { development: 'begins' as const }),
      review: reviews?.stepOf(event),
    };
    const isReviewer = (general: string) => clusterView.isReviewer(general);
    const routing = routeEvent(event, rules, unrouted, standing, { isReviewer, pull });
    return { ...routing, wants: this.#oneOfThem(routing.wants) };
  }

  /** Keeps one of the `oneOf` generals: an available one, preferably on a node that can write comments. */
  #oneOfThem(wants: readonly Want[]): readonly Want[] {
    const any = wants.filter(({ oneOf }) => oneOf);
    if (any.length === 0) return wants;
    const { clusterView } = this.#parts;
    const isThere = ({ general }: Want) => clusterView.offerings(general).some((each) => clusterView.canTake(each));
    const chosen =
      any.find((want) => isThere(want) && clusterView.canComment(want.general)) ?? any.find(isThere) ?? any[0];
    return wants.filter((want) => want === chosen || !want.oneOf);
  }

  /** Leaves out reviewers that review the same head for another event, or have done so. */
  #reviewedOnce(event: MeshEvent, routing: Routing, { asks, pull }: ReviewsKnown) {
    const wanted = reviewIn(event) ?? headOf(pull);
    if (this.#parts.reviews === undefined || wanted === undefined) return { routing };
    const command = reviewCommandIn(event);
    const isFull = command?.name === 'review' && command.isFull;
    const reviewing = routing.wants.filter(({ general }) => this.#parts.clusterView.isReviewer(general));
    const others = reviewing.flatMap(({ general, rule }) => {
      const eventId = isFull ? undefined : reviewedFor(general, wanted, asks, { isAgain: command !== undefined });
      return eventId === undefined ? [] : [{ general, rule, eventId }];
    });
    const isLeft = (name: string) => others.some(({ general }) => general === name);
    const generals = reviewing.map(({ general }) => general).filter((general) => !isLeft(general));
    return {
      routing: { ...routing, wants: routing.wants.filter(({ general }) => !isLeft(general)) },
      review: { base: wanted.base, head: wanted.head, generals, ...(isFull && { isFull }) },
      ...(others.length > 0 && { reviewedFor: others }),
    };
  }

  #outlook(event: MeshEvent): Outlook {
    const { clusterView, isShared } = this.#parts;
    return {
      isShared: isShared && ((org, general) => isShared(org, general, event)),
      org: clusterView.org,
      region: clusterView.region,
      nearFirst: this.#options.nearFirst,
      offerings: (general: string) => clusterView.offeringsFor(event.id, general),
      cursor: (general: string) => this.#cursors.get(general) ?? 0,
    };
  }

  #takeTurns({ slots }: Placement): void {
    for (const { general, strategy } of slots) {
      if (strategy === 'round_robin') this.#cursors.set(general, (this.#cursors.get(general) ?? 0) + 1);
    }
  }
}

function headOf(pull: ReviewsKnown['pull']): ReviewedHead | undefined {
  return pull && { base: pull.base.ref, head: pull.head.sha };
}
