import { type Priority, PrioritySchema, type Strategy, StrategySchema } from '../../../protocols/dispatch.ts';
import type { Kind, MeshEvent, PullRequest, Trust } from '../../../protocols/event.ts';
import { generalName, isShippedReviewer } from '../../../protocols/generals.ts';
import { openedTypeOf } from '../../policy/forges/forges.ts';
import { mostUrgent } from '../../policy/priority.ts';
import { trustOf } from '../../policy/trust.ts';
import { DEFAULT_ROUTES } from './default-routes.ts';
import { capabilitiesOf, fitsRule, type Rule, type Standing } from './rule.ts';

/** A rule and its origin, for `mindmesh routes`. */
export interface Route extends Rule {
  readonly origin: 'default' | 'file';
}

/** A rule as written in the configuration. */
export interface FileRule extends Partial<Omit<Rule, 'generals'>> {
  readonly generals?: readonly string[];
  /** `false` removes the default rule of this name. */
  readonly enabled?: boolean;
}

/**
 * Returns the rules in force. Rules of the file come first, so that their strategy wins where a default names the same
 * general. A file rule replaces the default of the same name entirely; a rule without a name is called
 * `route-<position>`.
 */
export function mergeRoutes(file: readonly FileRule[], options: { readonly defaults?: boolean } = {}): Route[] {
  const named = file.map((rule, i) => ({ ...rule, name: rule.name ?? `route-${i + 1}` }));
  const replaced = new Set(named.map(({ name }) => name));
  const defaults = options.defaults === false ? [] : DEFAULT_ROUTES.filter(({ name }) => !replaced.has(name));
  return [
    ...named.filter(({ enabled }) => enabled !== false).map(routeOfFile),
    ...defaults.map((rule) => ({ ...rule, origin: 'default' as const })),
  ];
}

function routeOfFile(rule: FileRule & { readonly name: string }): Route {
  return {
    name: rule.name,
    match: rule.match ?? {},
    generals: (rule.generals ?? []).map(generalName),
    strategy: rule.strategy ?? 'round_robin',
    priority: rule.priority ?? 'normal',
    ...(rule.capabilities && { capabilities: rule.capabilities }),
    ...(rule.orgs && { orgs: rule.orgs }),
    origin: 'file',
  };
}

/** A general that gets the event, and how its instance is chosen. */
export interface Want {
  readonly general: string;
  readonly rule: string;
  readonly strategy: Strategy;
  readonly priority: Priority;
  readonly capabilities: readonly string[];
  /** Restricts the choice to these clusters. Absent: any cluster. */
  readonly clusters?: readonly string[];
  /** Only one general of the rule gets the event: one that is available. */
  readonly oneOf?: true;
  /** Orgs whose generals may do the work. Absent: only this one. */
  readonly orgs?: readonly string[];
}

/** What is known about the pull request of an event, and about reviewers. */
export interface Reviewing {
  readonly isReviewer: (general: string) => boolean;
  /** The pull request as an earlier event described it, where this event does not. */
  readonly pull?: PullRequest | undefined;
}

const SHIPPED: Reviewing = { isReviewer: isShippedReviewer };

export interface Routing {
  readonly trust: Trust;
  /** Names of the rules that matched; `UNROUTED_RULE` if none did. */
  readonly rules: readonly string[];
  readonly wants: readonly Want[];
  /** Generals that a later rule named again. The first rule counts. */
  readonly repeated: readonly { readonly general: string; readonly rule: string }[];
  readonly priority: Priority;
}

export const UNROUTED_RULE = 'unrouted';
/** Rule for comments and reviews written by an agent: nobody gets them. */
const OWN_WORDS_RULE = 'own-words';
/** Rule for events of `POST /distribute` whose caller chose the generals. */
const ASKED_RULE = 'asked';

/** @param standing default: the trust of the account that caused the event */
export function routeEvent(
  event: MeshEvent,
  rules: readonly Rule[],
  unrouted: string,
  standing: Standing = { trust: trustOf(event) },
  reviewing: Reviewing = SHIPPED,
): Routing {
  const matching =
    askedRule(event) ??
    ownWordsRule(event) ??
    rules
      .filter((rule) => fitsRule(rule, event, standing))
      .flatMap((rule) => (rule.asOpened ? [rule, ...openingRules(event, rules, standing, reviewing)] : [rule]));
  const chosen = matching.length > 0 ? matching : [unroutedRule(unrouted)];
  const wants = new Map<string, Want>();
  const repeated: { general: string; rule: string }[] = [];
  for (const rule of chosen) {
    for (const general of rule.generals) {
      if (wants.has(general)) repeated.push({ general, rule: rule.name });
      else wants.set(general, wantOf(general, rule, event));
    }
  }
  const priority = mostUrgent(chosen.map((rule) => rule.priority));
  return {
    trust: standing.trust,
    rules: chosen.map(({ name }) => name),
    wants: [...wants.values()],
    repeated,
    priority,
  };
}

function wantOf(general: string, rule: Rule, event: MeshEvent): Want {
  const clusters = event.data.asked?.clusters;
  return {
    general,
    rule: rule.name,
    strategy: rule.strategy,
    priority: rule.priority,
    capabilities: capabilitiesOf(rule, event),
    ...(clusters && { clusters }),
    ...(rule.oneOf && { oneOf: true }),
    ...(rule.orgs && { orgs: rule.orgs }),
  };
}

/**
 * Returns the rules that would send the pull request to reviewers if it were opened in its current state, without their
 * other generals.
 */
function openingRules(
  event: MeshEvent,
  rules: readonly Rule[],
  { trust }: Standing,
  { isReviewer, pull }: Reviewing,
): readonly Rule[] {
  const { label: _label, ...data } = event.data;
  const pullRequest = data.pullRequest ?? pull;
  const opening: MeshEvent = {
    ...event,
    kind: 'pr_created',
    type: openedTypeOf(event),
    data: { ...data, action: 'opened', ...(pullRequest && { pullRequest }) },
  };
  return rules.flatMap((rule) => {
    const generals = fitsRule(rule, opening, { trust }) ? rule.generals.filter(isReviewer) : [];
    return generals.length === 0 ? [] : [{ ...rule, generals }];
  });
}

function unroutedRule(general: string): Rule {
  return { name: UNROUTED_RULE, match: {}, generals: [general], strategy: 'round_robin', priority: 'low' };
}

/** Kinds of event that carry text for people. */
const SAID: ReadonlySet<Kind> = new Set([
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
function ownWordsRule({ kind, hops, data }: MeshEvent): Rule[] | undefined {
  const isSaid = SAID.has(kind) || data.comment !== undefined || data.review !== undefined;
  if (hops === 0 || !isSaid) return undefined;
  return [{ name: OWN_WORDS_RULE, match: {}, generals: [], strategy: 'round_robin', priority: 'low' }];
}

/** Characters that are allowed in a slot id. */
const GENERAL_NAME = /^[a-z0-9][a-z0-9-]*$/;

/**
 * The caller of `POST /distribute` may choose generals, clusters and strategy. The event carries that choice, so that
 * any owner follows it.
 */
function askedRule({ data: { asked } }: MeshEvent): Rule[] | undefined {
  const generals = asked?.generals?.map(generalName).filter((name) => GENERAL_NAME.test(name)) ?? [];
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
