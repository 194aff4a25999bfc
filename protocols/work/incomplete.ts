import type { Incomplete, Result } from './result.ts';

/** Maximum number of retries of an incomplete review (W10). */
export const MAX_REVIEW_RETRIES = 3;

/** Why work is incomplete, worded for the public: without costs or the error messages of services. */
const CAUSES = {
  model: 'the model was not available',
  answer: 'the model gave no usable answer',
  budget: 'the budget of the day or the month is used up',
  size: 'the change is too large for the model or for the limits of this general',
  diff: 'the diff could not be read',
  settings: '.mindmesh.yaml on the default branch could not be read, and it may exclude files',
  'no-model': 'no model is configured',
  failures: 'it failed too often',
  'shared-size': 'the change is larger than what is sent to a partner',
  quota: 'the quota between the two organisations is used up for the day',
  'quota-size': 'the quota between the two organisations is too small for this task',
} as const;
/** Why a developer built nothing. No review has these causes. */
const DEVELOPER_CAUSES = {
  'not-here': 'the change cannot be made in this repository',
  question: 'a question must be answered first',
  'no-change': 'the model changed nothing',
} as const;
/** Why a question has no answer. */
const QUESTION_CAUSES = {
  limits: 'its tokens or turns were used up',
  declined: 'the manifest of this general leaves such askers out',
} as const;
/** What the investigation of an alert could not see. */
const ALERT_CAUSES = {
  elsewhere: 'no general of the cluster where the alert fires was available, so one of another cluster answered',
  'no-tools': 'the node has no tools that see its cluster or its metrics',
  'text-only': 'no tool showed the model the cluster or its metrics, so it judged the alert by its text',
} as const;
export type AlertCause = keyof typeof ALERT_CAUSES;
export type IncompleteCause = keyof typeof CAUSES;
/** Causes that only work for or at another org has. */
export type PartnerCause = Extract<IncompleteCause, 'shared-size' | 'quota' | 'quota-size'>;
export type DeveloperCause = keyof typeof DEVELOPER_CAUSES;
const ALL_CAUSES: ReadonlyMap<string, string> = new Map(
  Object.entries({ ...CAUSES, ...DEVELOPER_CAUSES, ...ALERT_CAUSES, ...QUESTION_CAUSES }),
);

/** Continues a sentence after "because". A later build may know more causes. */
export function formatCause({ cause }: Pick<Incomplete, 'cause'>): string {
  return ALL_CAUSES.get(cause) ?? 'of an error';
}

/** Returns the combined state of an event's results; undefined if all are complete. */
export function combineIncompleteStates(
  results: readonly Pick<Result, 'incomplete'>[],
): Incomplete['state'] | undefined {
  if (results.every(({ incomplete }) => incomplete === undefined)) return undefined;
  return results.every(({ incomplete }) => incomplete?.state === 'not-done') ? 'not-done' : 'partial';
}

/** Returns the display state of a task or an event: `done` only if its results are complete. */
export function toDisplayState(state: string, incomplete?: Incomplete['state']): string {
  if (state === 'partly') return 'partly failed';
  if (state !== 'done' || incomplete === undefined) return state;
  return incomplete === 'partial' ? 'partial' : 'not done';
}

/** Returns `3 of 12 files: a, b, and 1 more`; empty if no file is known to be unread. */
export function formatUnreadFiles(
  { unread }: Pick<Incomplete, 'unread'>,
  quote: (path: string) => string = String,
): string {
  if (unread === undefined || unread.files === 0) return '';
  const { files, of, paths } = unread;
  const more = files > paths.length ? [`and ${files - paths.length} more`] : [];
  return `${files} of ${of} ${of === 1 ? 'file' : 'files'}: ${[...paths.map((path) => quote(path)), ...more].join(', ')}`;
}
