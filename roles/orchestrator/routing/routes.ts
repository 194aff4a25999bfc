import { omitUndefined } from '#lib/omit-undefined.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import type { Kind, MeshEvent, PullRequest, Trust } from '#protocols/events/event.ts';
import { hasTrait, resolveGeneralName } from '#protocols/generals.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { type Priority, PrioritySchema, StrategySchema } from '#protocols/work/dispatch.ts';
import type { ReviewerMode } from '#protocols/work/review-team.ts';
import { type FileRule, nameRules, type RouteRule } from '#protocols/work/route.ts';
import { type EventStanding, matchesRule, resolveCapabilities, toOpening } from '../../policy/definitions/rule.ts';
import { highestPriority } from '../../policy/priority.ts';
import { getTrustLevel } from '../../policy/trust.ts';
import { DEFAULT_ROUTES, ONE_REVIEWER_ROUTES, routeToNobody } from './default-routes.ts';
import type { Demand, ReviewContext } from './demand.ts';
import { type KeptHome, resolvePartners, selectOrgs } from './partners.ts';
import { assignTeam } from './review-team.ts';

/** A rule and its origin, for `mindmesh routes`. */
export interface Route extends RouteRule {
  readonly origin: 'default' | 'file';
  /** The Markdown file or `routes.yaml` that defines it. */
  readonly file?: string;
  /** The applied set that has this file. */
  readonly definitions?: SetStamp;
}

/**
 * Returns the configured and the built-in rules. Rules of the file come first, so that their strategy wins where a default names the same
 * general. A file rule replaces the default of the same name entirely; a rule without a name is called
 * `route-<position>`.
 */
export function mergeRoutes(
  file: readonly FileRule[],
  options: { readonly defaults?: boolean; readonly reviewers?: ReviewerMode } = {},
): Route[] {
  const named = nameRules(file);
  const replaced = new Set(named.map(({ name }) => name));
  const builtIn = options.reviewers === 'one' ? ONE_REVIEWER_ROUTES : DEFAULT_ROUTES;
  const defaults = options.defaults === false ? [] : builtIn.filter(({ name }) => !replaced.has(name));
  return [
    ...named.filter(({ enabled }) => enabled !== false).map(toRoute),
    ...defaults.map((rule) => ({ ...rule, origin: 'default' as const })),
  ];
}

export function toRoute(rule: FileRule & { readonly name: string }): Route {
  // Only a route that selects alerts by their labels follows incidents by default.
  const incidents = rule.incidents ?? (rule.match?.alertLabels && 'on');
  return {
    name: rule.name,
    match: rule.match ?? {},
    generals: (rule.generals ?? []).map(resolveGeneralName),
    strategy: rule.strategy ?? 'round_robin',
    priority: rule.priority ?? 'normal',
    schedule: rule.schedule,
    capabilities: rule.capabilities,
    orgs: rule.orgs,
    alsoAsk: rule.alsoAsk,
    variants: rule.variants,
    ...omitUndefined({
      except: rule.except,
      clusters: rule.clusters,
      everyHead: rule.everyHead,
      incidents,
    }),
    origin: 'file',
  };
}

const DEFAULT_REVIEW_CONTEXT: ReviewContext = { isReviewer: (general) => hasTrait(general, 'reviews-commits') };

export interface RoutingResult {
  readonly trust: Trust;
  /** Names of the rules that matched; `UNROUTED_RULE` if none did. */
  readonly rules: readonly string[];
  readonly demands: readonly Demand[];
  /** Generals that a later rule named again. The first rule counts. */
  readonly repeated: readonly { readonly general: string; readonly rule: string }[];
  readonly priority: Priority;
  /** Partners that a rule names, and that the policy does not share the event with. */
  readonly keptHome?: KeptHome;
  /** Set by `RouteLearner`. */
  readonly learning?: Pick<DistributionRecord, 'variants' | 'weighings'>;
}

export const UNROUTED_RULE = 'unrouted';
/** Rule for comments and reviews written by an agent: nobody gets them. */
const AGENT_TEXT_RULE = 'own-words';
/** Rule for events of `POST /distribute` whose caller chose the generals. */
const ASKED_RULE = 'asked';

/** @param standing default: the trust of the account that caused the event */
export function routeEvent(
  event: MeshEvent,
  rules: readonly RouteRule[],
  unrouted: string,
  standing: EventStanding = { trust: getTrustLevel(event) },
  reviewContext: ReviewContext = DEFAULT_REVIEW_CONTEXT,
): RoutingResult {
  const matching =
    matchCallerChoice(event) ??
    matchAgentText(event) ??
    rules
      .filter((rule) => matchesRule(rule, event, standing) || matchesNewHead(rule, event, standing))
      .flatMap((rule) => [rule, ...findImpliedRules(rule, event, rules, standing, reviewContext)]);
  // A rule for every head is also implied by the built-in route for new commits.
  const distinct = matching.filter(
    (rule, i) => !rule.everyHead || matching.findIndex(({ name }) => name === rule.name) === i,
  );
  const isRouted = distinct.some(({ isAdditional }) => !isAdditional);
  const chosen = isRouted ? distinct : [...distinct, createUnroutedRule(unrouted)];
  const demands = new Map<string, Demand>();
  const repeated: { general: string; rule: string }[] = [];
  const { rules: resolved, keptHome } = resolvePartners(chosen, reviewContext.isShared);
  for (const rule of resolved) {
    for (const general of rule.generals) {
      if (demands.has(general)) repeated.push({ general, rule: rule.name });
      else demands.set(general, { ...toDemand(general, rule, event), ...resolveIncidents(general, resolved) });
    }
  }
  const priority = highestPriority(chosen.map((rule) => rule.priority));
  return {
    trust: standing.trust,
    rules: chosen.map(({ name }) => name),
    demands: assignTeam([...demands.values()], resolved, event, reviewContext),
    repeated,
    priority,
    ...(keptHome.length > 0 && { keptHome }),
  };
}

/** A rule that wants every notification must not lose any because of another rule. */
function resolveIncidents(general: string, rules: readonly RouteRule[]): Pick<Demand, 'followsIncidents'> {
  const follows = rules.every(({ generals, incidents }) => incidents === 'on' || !generals.includes(general));
  return follows ? { followsIncidents: true } : {};
}

function toDemand(general: string, rule: RouteRule, event: MeshEvent): Demand {
  const asked = event.data.asked?.clusters;
  return {
    general,
    rule: rule.name,
    // `learned` chooses generals, not their nodes.
    strategy: rule.strategy === 'learned' ? 'load_balanced' : rule.strategy,
    model: rule.model,
    priority: rule.priority,
    capabilities: resolveCapabilities(rule, event),
    clusters: asked ?? rule.clusters,
    ...(asked === undefined && rule.clusters && { hasRuleClusters: true }),
    ...(event.data.asked?.team && { team: event.data.asked.team }),
    ...(rule.oneOf && { oneOf: true }),
    ...selectOrgs(general, rule),
  };
}

function matchesNewHead(rule: RouteRule, event: MeshEvent, { trust, review }: EventStanding): boolean {
  return rule.everyHead === true && review === 'changed' && matchesRule(rule, toOpening(event), { trust });
}

/** Returns the rules that apply together with a matching one. */
function findImpliedRules(
  rule: RouteRule,
  event: MeshEvent,
  rules: readonly RouteRule[],
  standing: EventStanding,
  { isReviewer, pull }: ReviewContext,
): readonly RouteRule[] {
  if (rule.asOpened) {
    // The signal for a specialist may first appear in a later push.
    const reviews = (general: string, { oneReviewer }: RouteRule) => oneReviewer === true || isReviewer(general);
    return findOpeningRules(event, rules, standing, pull, reviews);
  }
  if (!rule.oneReviewer || event.kind === 'pr_created') return [];
  // This event may be the first for its head, and the code reviewer can request only specialists that have a task.
  const isMissing = (general: string) => isReviewer(general) && !rule.generals.includes(general);
  return findOpeningRules(
    event,
    rules,
    standing,
    pull,
    (general, each) => each.oneReviewer === true && isMissing(general),
  );
}

/**
 * Returns the rules that would send the pull request to reviewers if it were opened in its current state, without their
 * other generals.
 */
function findOpeningRules(
  event: MeshEvent,
  rules: readonly RouteRule[],
  { trust }: EventStanding,
  pull: PullRequest | undefined,
  isWanted: (general: string, rule: RouteRule) => boolean,
): readonly RouteRule[] {
  const opening = toOpening(event, pull);
  return rules.flatMap((rule) => {
    const generals = matchesRule(rule, opening, { trust }) ? rule.generals.filter((each) => isWanted(each, rule)) : [];
    return generals.length === 0 ? [] : [{ ...rule, generals }];
  });
}

function createUnroutedRule(general: string): RouteRule {
  return { name: UNROUTED_RULE, match: {}, generals: [general], strategy: 'round_robin', priority: 'low' };
}

/** Kinds of event that carry text for people. */
const TEXT_KINDS: ReadonlySet<Kind> = new Set([
  'pr_commented',
  'issue_commented',
  'commit_commented',
  'review_submitted',
  'review_commented',
]);

/**
 * An agent's comment or review is for people: it must not trigger another agent (T6), and neither must editing or
 * removing it. The hidden marker in the text says how many hops it is away from a person's act.
 */
function matchAgentText({ kind, hops, data }: MeshEvent): RouteRule[] | undefined {
  const hasText = TEXT_KINDS.has(kind) || data.comment !== undefined || data.review !== undefined;
  if (hops === 0 || !hasText) return undefined;
  return [routeToNobody(AGENT_TEXT_RULE, {})];
}

/** Characters that are allowed in a slot id. */
const GENERAL_NAME = /^[a-z0-9][a-z0-9-]*$/;

/**
 * The caller of `POST /distribute` may choose generals, clusters and strategy. The event carries that choice, so that
 * any owner follows it.
 */
function matchCallerChoice({ data: { asked } }: MeshEvent): RouteRule[] | undefined {
  const generals = asked?.generals?.map(resolveGeneralName).filter((name) => GENERAL_NAME.test(name)) ?? [];
  if (asked === undefined || generals.length === 0) return undefined;
  const strategy = StrategySchema.safeParse(asked.strategy);
  const priority = PrioritySchema.safeParse(asked.priority);
  return [
    {
      name: ASKED_RULE,
      match: {},
      generals,
      strategy: strategy.success ? strategy.data : 'round_robin',
      priority: priority.success ? priority.data : 'normal',
    },
  ];
}
