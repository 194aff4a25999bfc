import { plural } from '#lib/plural.ts';
import { getAnswerer } from './answerer.ts';
import type { Incomplete, Result } from './result.ts';

/** Maximum number of retries of an incomplete review (W10). */
export const MAX_REVIEW_RETRIES = 3;

/** Why only a person can judge some files of a change. No retry helps. */
const UNJUDGED_CAUSES = {
  'fork-source': 'a lock file from a fork takes a package from an unexpected address',
  'fork-binary': 'a change from a fork has binary files, which no reviewer can read',
  'fork-excluded': 'a change from a fork has files that reviews.paths excludes',
  'fork-masked': 'a change from a fork adds values that are masked as keys',
  'fork-large': 'a change from a fork has files whose diff is too large or not available',
  'own-exclusion':
    'changed files are excluded by a pattern of reviews.paths, or a mistake in it, that only the change or its base commit has',
} as const;
export type UnjudgedCause = keyof typeof UNJUDGED_CAUSES;

export function isUnjudgedCause(cause = ''): cause is UnjudgedCause {
  return Object.hasOwn(UNJUDGED_CAUSES, cause);
}

/** Why work is incomplete, worded for the public: without costs or the error messages of services. */
const CAUSES = {
  model: 'the model was not available',
  answer: 'the model gave no usable answer',
  budget: 'the daily or monthly model budget is used up',
  'budget-size': 'the daily or monthly model budget is too small for this work',
  allowance: 'the daily allowance for external contributors is used up',
  size: 'the change is too large for the model or for the configured limits',
  diff: 'the diff could not be read',
  settings: '.mindmesh.yaml on the default branch could not be read, and it may exclude files',
  ...UNJUDGED_CAUSES,
  'no-model': 'no model is configured',
  failures: 'too many attempts failed',
  'shared-size': 'the change exceeds the size limit for sharing with a partner org',
  quota: 'the quota between the two organisations is used up for today',
  'quota-size': 'the quota between the two organisations is too small for this work',
} as const;
/** Why the developer implemented nothing, or only a part. Reviews never have these causes. */
const DEVELOPER_CAUSES = {
  'not-here': 'the change cannot be made in this repository',
  question: 'a question must be answered first',
  'no-change': 'the model changed nothing',
  protected: 'only a person may change some of the files',
} as const;
/** Why a question has no answer. */
const QUESTION_CAUSES = {
  limits: 'the agent reached one of its limits (budget.tokens or budget.turns)',
  declined: 'the agent is configured to take no questions at this trust level',
  refused: 'the command was refused',
} as const;
/** What the investigation of an alert could not see. */
const ALERT_CAUSES = {
  elsewhere: 'no agent was available in the cluster where the alert fired, so an agent in another cluster answered',
  uncovered: 'the alert also fired in a cluster where no agent was available',
  'no-tools': 'mindmesh has no tools to inspect the cluster or metrics',
  'text-only': 'the model got no cluster data or metrics from its tools, so it used only the alert’s text',
  pending: 'the model has not answered yet',
} as const;
/** Why a general's issue may not be up to date. */
const PROPOSAL_CAUSES = {
  proposal: 'the proposal could not be published',
  edited: 'a person edited the open issue, which the automation does not overwrite',
  unchecked: 'the automation could not check everything that its instructions require',
} as const;
/** Only shown on a check while its task waits. */
const ENDPOINT_CAUSES = { service: 'the service that does the review was not available' } as const;
/** Derived from people's orders, and never recorded. */
const ORDER_CAUSES = { cancelled: 'a person cancelled the work' } as const;
export type AlertCause = keyof typeof ALERT_CAUSES;
export type IncompleteCause = keyof typeof CAUSES;
/** Causes that only occur in the tasks of a mesh, and never in `mindmesh review`. */
export type PartnerCause = Extract<IncompleteCause, 'allowance' | 'shared-size' | 'quota' | 'quota-size'>;
export type DeveloperCause = keyof typeof DEVELOPER_CAUSES;
const ALL_CAUSES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ...CAUSES,
    ...DEVELOPER_CAUSES,
    ...ALERT_CAUSES,
    ...QUESTION_CAUSES,
    ...PROPOSAL_CAUSES,
    ...ENDPOINT_CAUSES,
    ...ORDER_CAUSES,
  }),
);

/** Continues a sentence after "because". A newer version may record causes that this one does not know. */
export function formatCause({ cause }: Pick<Incomplete, 'cause'>): string {
  return ALL_CAUSES.get(cause) ?? 'of an error';
}

/**
 * Returns the limit of the general's own budget that ended a task. `problem` or `degraded` names it. The cause stays
 * `answer` or `size`, by which nodes of every release decide on a retry.
 */
export function findReachedLimit(problem: string | undefined): string | undefined {
  return /\((budget\.(?:seconds|turns|tokens))\)/.exec(problem ?? '')?.[1];
}

type Ending = Pick<Result, 'incomplete' | 'engine'> & Partial<Pick<Result, 'general' | 'cluster'>>;

/** True if the node that investigated an alert could not see a cluster where it fires. */
export function isFromStandIn({ incomplete }: Ending): boolean {
  return ['elsewhere', 'uncovered', 'no-tools'].includes(incomplete?.cause ?? '');
}

/** True if the cluster for which a stand-in answered has investigated the alert itself. */
function isReplaced(result: Ending, results: readonly Ending[]): boolean {
  const isFollowUp = ({ general, cluster, incomplete, ...by }: Ending) =>
    general === result.general &&
    getAnswerer(by).judges &&
    incomplete === undefined &&
    (cluster === result.cluster || result.incomplete?.cause !== 'no-tools');
  return isFromStandIn(result) && results.some(isFollowUp);
}

/** Returns the combined state of an event's results; undefined if all are complete. */
export function combineIncompleteStates(all: readonly Ending[]): Incomplete['state'] | undefined {
  const results = all.filter((each) => !isReplaced(each, all));
  if (results.every(({ incomplete }) => incomplete === undefined)) return undefined;
  // A general for which the change has no relevant files is complete, but has read nothing.
  const isRead = results.some(({ incomplete, ...by }) =>
    incomplete ? incomplete.state === 'partial' : getAnswerer(by).judges,
  );
  return isRead ? 'partial' : 'not-done';
}

/** Returns the display state of a task or an event: `done` only if its results are complete. */
export function toDisplayState(state: string, incomplete?: Incomplete['state']): string {
  if (state === 'partly') return 'partly failed';
  if (state !== 'done' || incomplete === undefined) return state;
  return incomplete === 'partial' ? 'partial' : 'not done';
}

/** Display state of a task whose general skipped the change without a model call. */
export const NOT_NEEDED = 'not needed';

export function toTaskDisplayState(state: string, result?: Pick<Result, 'incomplete' | 'passed'>): string {
  return state === 'done' && result?.passed !== undefined
    ? NOT_NEEDED
    : toDisplayState(state, result?.incomplete?.state);
}

/** Returns `3 of 12 files: a, b, and 1 more`; empty if no file is known to be unread. */
export function formatUnreadFiles(
  { unread }: Pick<Incomplete, 'unread'>,
  quote: (path: string) => string = String,
): string {
  if (unread === undefined || unread.files === 0) return '';
  const { files, of, paths } = unread;
  const more = files > paths.length ? [`and ${files - paths.length} more`] : [];
  return `${files} of ${plural(of, 'file')}: ${[...paths.map((path) => quote(path)), ...more].join(', ')}`;
}
