import type { RouteSchedule } from './cron.ts';
import type { Priority, RouteStrategy } from './dispatch.ts';

/** One pattern, or several of which any may match. */
export type Patterns = string | readonly string[];

/** Conditions for an event. All that are given must match; an empty one matches every event. */
export interface RouteMatch {
  readonly kind?: Patterns;
  /** Glob over the event type, e.g. `com.github.check_suite.*`. Distinguishes events that share a kind. */
  readonly type?: Patterns;
  /** Glob over `owner/name`, ignoring case as GitHub does. */
  readonly repository?: Patterns;
  /** Glob over the labels. If the event adds a label, only that label counts. */
  readonly label?: Patterns;
  /** Glob over the event's branch, or the base branch of its pull request. */
  readonly branch?: Patterns;
  readonly trust?: Patterns;
  readonly severity?: Patterns;
  /** Matchers, all of which one of the alerts that have started must satisfy. */
  readonly alertLabels?: readonly string[];
  /** The event's step in a development by the mesh (protocols/work/dispatch.ts). */
  readonly development?: Patterns;
  /** Who reads replies to the event: `people`, `bot` or `nobody` (protocols/events/event.ts). */
  readonly readers?: Patterns;
  /** The event's step in the reviews of a pull request (protocols/work/dispatch.ts). */
  readonly review?: Patterns;
  /** `failed`: the event reports a failed CI run. */
  readonly ci?: Patterns;
  /** A new comment has the line `/mindmesh NAME`. Only `when.command` sets it. */
  readonly command?: string;
}

/** Which generals get an event. Every matching rule adds its own, each with its own strategy. */
export interface RouteRule {
  readonly name: string;
  readonly match: RouteMatch;
  /** The rule fires by itself, and matches no event. */
  readonly schedule?: RouteSchedule;
  /** An event that matches one of these does not match the rule. */
  readonly except?: readonly RouteMatch[];
  /** May be empty: the rule then sends the event to nobody, and the event does not count as unrouted. */
  readonly generals: readonly string[];
  readonly strategy: RouteStrategy;
  readonly priority: Priority;
  /** Capabilities that the capability strategy looks for. Default: the event's labels and its kind. */
  readonly capabilities?: readonly string[];
  /**
   * Orgs whose generals may do the work: `self`, and others. Generals of this org come first. Default: only `self`.
   */
  readonly orgs?: readonly string[];
  /** Partners whose generals get the event in addition, for a second opinion. */
  readonly alsoAsk?: readonly string[];
  /** Only nodes of these clusters get the work. Default: any cluster. A schedule has its own list. */
  readonly clusters?: readonly string[];
  /** A rule that matches a pull request when it is opened also matches each of its new heads. */
  readonly everyHead?: true;
  /** Whether incidents and the hourly limit bound the runs of its generals for alerts. */
  readonly incidents?: 'on' | 'off';
  /** A general's own rule. An event that no other rule matches still goes to the general for unrouted events. */
  readonly isAdditional?: true;
  /** Also sends the event to the reviewers that the pull request would get if it were opened now. */
  readonly asOpened?: true;
  /** The code reviewer reads first, and the specialists among `generals` only on a signal or on request. */
  readonly oneReviewer?: true;
  /** A broadcast of an alert that names its cluster goes only there. */
  readonly whereItFires?: true;
  /** Only one of `generals` gets the event: one that is available. */
  readonly oneOf?: true;
  /** The route's subjects are split between these variants. */
  readonly variants?: readonly VariantRule[];
  /** The only model that the generals ask. Set by a variant. */
  readonly model?: string;
}

/** Overrides the route for a share of its subjects. Absent fields are inherited from the route. */
interface VariantRule extends Partial<Pick<RouteRule, 'generals' | 'strategy' | 'model'>> {
  readonly name: string;
  /** Its share of the subjects, relative to the other weights. Default 1. */
  readonly weight?: number;
}

/** A rule as written in the configuration. */
export interface FileRule extends Partial<Omit<RouteRule, 'generals'>> {
  readonly generals?: readonly string[];
  /** `false` removes the default rule of this name. */
  readonly enabled?: boolean;
}

/** Denotes this org in the `orgs` of a rule. */
export const SELF = 'self';

export function nameRules(rules: readonly FileRule[], prefix = 'route'): (FileRule & { readonly name: string })[] {
  return rules.map((rule, i) => ({ ...rule, name: rule.name ?? `${prefix}-${i + 1}` }));
}
