import type { Source } from '#protocols/names.ts';

/** What the events of one forge mean, where their kind is not specific enough. */
export interface ForgeTable {
  /** Prefix of the ids of its verified deliveries, and the `forge` of its errors. */
  readonly source: Source;
  /** For messages. */
  readonly name: string;
  /** URL of its public instance. */
  readonly publicUrl: string;
  /** Prefix of all its event types. */
  readonly typePrefix: string;
  /** Type of the event for a pull request that was opened. */
  readonly openedType: string;
  /** Patterns over the event type without `typePrefix`. Tables are projected by them: a change needs a new version. */
  readonly meanings: Readonly<Record<EventMeaning, RegExp>>;
  /** Globs over the event type, for the built-in routes. */
  readonly routes: Readonly<Record<RouteTopic, readonly string[]>>;
}

/** Each is explained at its predicate in `forges.ts`. */
export type EventMeaning =
  | 'pullRequestChanged'
  | 'pullRequestEdited'
  | 'pullRequestProposed'
  | 'pullRequestResumed'
  | 'newHead'
  | 'push'
  | 'checkSuiteFinished'
  | 'commitStatus'
  | 'deploymentStatus'
  | 'threadChanged'
  | 'issueOnly'
  | 'repositoryRenamed'
  | 'writersOnly';

export type RouteTopic =
  /** Every event of the forge. Custom events may share their kinds, but are never housekeeping. */
  | 'all'
  /** Changes of an issue's assignees, position or relations, but not of its content. */
  | 'issueHousekeeping'
  /** Results that cover a whole pipeline. */
  | 'pipelines'
  /** State changes of one job of a pipeline. */
  | 'singleChecks'
  | 'deploymentStatuses'
  /** Changes that may give people more access, or that remove a protection. */
  | 'accessWidened'
  /** Closed alerts, and alerts that another event reports as well or that concern no repository of ours. */
  | 'redundantAlerts';
