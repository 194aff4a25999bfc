import { omitUndefined } from '#lib/omit-undefined.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { EventIdSchema } from '#protocols/ids.ts';
import type { Variant, Weighing } from '#protocols/records/experiment-records.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import { parseReviewRetry } from '../../../policy/review.ts';
import { getExposure } from '../../../replica/tables/exposures.ts';
import type { RouteSource } from '../definitions/route-source.ts';
import type { RoutingResult } from '../routes.ts';
import { TrackRecordCache, type TrackRecordCacheParts } from './track-record-cache.ts';
import { TrackRecords } from './track-records.ts';
import { chooseVariant, listVariants } from './variants.ts';
import { weighGenerals } from './weigh-generals.ts';

export interface RouteLearnerParts extends TrackRecordCacheParts {
  /** Returns the generals that were asked to review a subject. */
  readonly listReviewers: (subject: string) => readonly string[];
  /** Whether some node can take work of the general now. */
  readonly isAvailable: (general: string, model: string | undefined) => boolean;
}

/** A rule as it applies to one subject. */
interface ResolvedRule {
  readonly rule: RouteRule;
  readonly variant?: Variant;
  readonly weighing?: Weighing;
}

/** Turns routes with variants or with the strategy `learned` into plain ones, for the subject of an event. */
export class RouteLearner {
  readonly #routes: RouteSource;
  readonly #parts: RouteLearnerParts;
  /** Absent until a route weighs generals. */
  #cache: TrackRecordCache | undefined;
  #loading: Promise<void> | undefined;
  #unsubscribe = () => {};

  constructor({ routes }: { readonly routes: RouteSource }, parts: RouteLearnerParts) {
    this.#routes = routes;
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#unsubscribe = this.#routes.onChange(() => {
      const loading = this.#loadIfNeeded()?.catch((error: unknown) =>
        this.#parts.runtime.log.warn({ problem: errorMessage(error) }, 'cannot read the outcomes of findings'),
      );
      this.#loading ??= loading;
    });
    await this.#loadIfNeeded();
  }

  async stop(): Promise<void> {
    this.#unsubscribe();
    await Promise.all([this.#cache?.stop(), this.#loading]);
  }

  #loadIfNeeded(): Promise<void> | undefined {
    const { routes } = this.#routes.current();
    const isWeighing = [...routes, ...routes.flatMap(listVariants)].some(({ strategy }) => strategy === 'learned');
    if (!isWeighing || this.#cache !== undefined) return undefined;
    this.#cache = new TrackRecordCache(this.#parts);
    return this.#cache.start();
  }

  /** @param route applies plain rules to the event */
  route(
    event: MeshEvent,
    rules: readonly RouteRule[],
    route: (rules: readonly RouteRule[]) => RoutingResult,
  ): RoutingResult {
    if (!rules.some(({ strategy, variants }) => strategy === 'learned' || variants !== undefined)) return route(rules);
    const resolved = rules.map((rule) => this.#resolve(rule, event));
    const routing = route(resolved.map(({ rule }) => rule));
    const matched = resolved.filter(({ rule }) => routing.rules.includes(rule.name));
    const variants = matched.flatMap(({ variant }) => (variant ? [markOverridden(variant, routing)] : []));
    const weighings = matched.flatMap(({ weighing }) => weighing ?? []);
    const learning = { ...(variants.length > 0 && { variants }), ...(weighings.length > 0 && { weighings }) };
    return this.#continueVariant(event, rules, routing) ?? { ...routing, learning };
  }

  #resolve(route: RouteRule, event: MeshEvent): ResolvedRule {
    const chosen = chooseVariant(route, event.subject);
    if (chosen === undefined) return this.#weigh(route, event);
    const { weight: _, ...variant } = chosen;
    const { generals, strategy, model } = variant;
    return { ...this.#weigh({ ...route, generals, strategy, ...omitUndefined({ model }) }, event), variant };
  }

  #weigh(rule: RouteRule, event: MeshEvent): ResolvedRule {
    if (rule.strategy !== 'learned') return { rule };
    const weighing = weighGenerals(rule, event, {
      records: this.#cache?.records ?? new TrackRecords(),
      reviewers: this.#parts.listReviewers(event.subject),
      isAvailable: (general) => this.#parts.isAvailable(general, rule.model),
    });
    return { rule: { ...rule, generals: weighing.chosen }, weighing };
  }

  /** The retry of an incomplete review (W10) names its general and no route, but belongs to the same variant. */
  #continueVariant(event: MeshEvent, rules: readonly RouteRule[], routing: RoutingResult): RoutingResult | undefined {
    const [demand, ...others] = routing.demands;
    if (parseReviewRetry(event) === undefined || demand === undefined || others.length > 0) return undefined;
    const { data: cause } = EventIdSchema.safeParse(event.causationid);
    const variant = rules
      .map(({ name }) => cause && getExposure(name, event.subject, cause, this.#parts.tables)?.variant)
      .find((each) => each?.generals.includes(demand.general));
    if (variant === undefined) return undefined;
    const { route: rule, model } = variant;
    const demands = [{ ...demand, rule, ...omitUndefined({ model }) }];
    return { ...routing, demands, learning: { variants: [variant] } };
  }
}

function markOverridden(variant: Variant, { demands, repeated }: RoutingResult): Variant {
  const isTaken = (general: string) => demands.some((each) => each.general === general && each.rule !== variant.route);
  const isOverridden = repeated.some(({ rule, general }) => rule === variant.route && isTaken(general));
  return { ...variant, ...(isOverridden && { isOverridden }) };
}
