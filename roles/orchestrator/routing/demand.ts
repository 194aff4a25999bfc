import type { PullRequest } from '#protocols/events/event.ts';
import type { Priority, Strategy } from '#protocols/work/dispatch.ts';
import type { ReviewTeam } from '#protocols/work/review-team.ts';
import type { IsShared } from './partners.ts';

/** A general that gets the event, and how its instance is chosen. */
export interface Demand {
  readonly general: string;
  readonly rule: string;
  readonly strategy: Strategy;
  readonly priority: Priority;
  readonly capabilities: readonly string[];
  /** Only nodes that have this model can do the work. */
  readonly model?: string;
  /** Restricts the choice to these clusters. Absent: any cluster. */
  readonly clusters?: readonly string[];
  /** The clusters are those of the rule, which may change while the task waits. */
  readonly hasRuleClusters?: true;
  /** Only one general of the rule gets the event: one that is available. */
  readonly oneOf?: true;
  /** Incidents and the hourly limit bound the general's runs for alerts. Every rule that names it must say so. */
  readonly followsIncidents?: true;
  /** Orgs whose generals may do the work. Absent: only this one. */
  readonly orgs?: readonly string[];
  /** Set for a second opinion: `general` is then that of this partner. */
  readonly partner?: string;
  /** Of a second opinion that the rule did not ask for as one: the general that the partner was to stand in for. */
  readonly besides?: string;
  /** Set if the general takes part in a review in which the code reviewer reads first. */
  readonly team?: ReviewTeam;
}

/** What is known about the pull request of an event, and about reviewers. */
export interface ReviewContext {
  readonly isReviewer: (general: string) => boolean;
  /** The pull request as an earlier event described it, where this event does not. */
  readonly pull?: PullRequest;
  /** Absent: the policy is not asked before the offer. */
  readonly isShared?: IsShared;
  /** Whether specialists can rely on this general to read first. Default: they can. */
  readonly canReadFirst?: (general: string) => boolean;
}
