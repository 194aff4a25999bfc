import type { Concern } from '#protocols/api/operator.ts';
import type { ReviewView } from '#protocols/api/review-view.ts';
import { formatNames } from '#roles/policy/format-names.ts';
import { isStalled, mayResume, suggestFix, suggestsRetry } from '../../reviews/review-view.ts';
import { type ConcernFacts, warning, withSubject } from './concern.ts';
import { formatTime } from './work.ts';

const MAX_NAMES = 5;

type StalledGeneral = ReviewView['generals'][number] & { readonly subject: string };

/** Reviews that are stalled for the same reason are one concern: a model outage stalls them all. */
export function checkStalledReviews({ stalledReviews }: Pick<ConcernFacts, 'stalledReviews'>): Concern[] {
  const { items = [], cut = false } = stalledReviews ?? {};
  const stalled = items.flatMap(({ subject, generals }) =>
    generals.filter(isStalled).map((general) => ({ ...general, subject })),
  );
  const groups = Map.groupBy(stalled, ({ state, why, canRetry }) => [state, why, canRetry].join('\n'));
  const concerns = [...groups.values()].flatMap(describeGroup);
  if (!cut) return concerns;
  const problem =
    'there are too many open pull requests to check all reviews, so this list and `mindmesh tasks` are incomplete';
  return [
    ...concerns,
    warning('work', problem, 'Run `mindmesh explain OWNER/NAME#NUMBER` to check the review of one pull request.'),
  ];
}

function describeGroup(group: readonly StalledGeneral[]): Concern[] {
  const [first] = group;
  if (first === undefined) return [];
  const subjects = [...new Set(group.map(({ subject }) => subject))];
  const isOne = subjects.length === 1;
  const failed = mayResume(first) ? 'failed' : 'failed permanently';
  const verb = first.state === 'pending' ? `${isOne ? 'is' : 'are'} pending` : failed;
  const generals = formatNames([...new Set(group.map(({ general }) => general))]);
  const times = group.flatMap(({ nextAttemptAt }) => nextAttemptAt ?? []);
  const next = times.length === 0 ? '' : `; next attempt by ${formatTime(Math.min(...times))}`;
  const problem = `the ${isOne ? 'review' : 'reviews'} of ${formatNames(subjects, MAX_NAMES)} ${verb} (${generals}): ${first.why}${next}`;
  const state = first.state === 'pending' ? '' : ' --state given-up';
  const all = subjects.length > MAX_NAMES ? ` Run \`mindmesh tasks${state}\` to list all.` : '';
  const fix = suggestFix(first, isOne ? first.subject : 'OWNER/NAME#NUMBER') + all;
  const remedy = isOne && suggestsRetry(first) ? { action: 'retry-review', target: first.subject } : undefined;
  // The same before and after the last retry, so that the chat does not close a problem when it gets worse.
  const id = first.reason === 'dead' || first.reason === 'unavailable' ? 'failed' : (first.cause ?? first.reason ?? '');
  return [withSubject(id, warning('reviews', problem, fix, remedy))];
}

/** Repositories with the same fix are one concern. Skips those that already have a polling error. */
export function checkReconciliation({
  unreconciled = [],
  polls = [],
}: Pick<ConcernFacts, 'unreconciled' | 'polls'>): Concern[] {
  const unpolled = new Set(polls.map(({ repository }) => repository));
  const own = unreconciled.filter(({ repository }) => !unpolled.has(repository));
  return [...Map.groupBy(own, ({ fix }) => fix)].map(([fix, failed]) => {
    const names = formatNames(failed.map(({ repository }) => repository));
    return warning('ingest', `${names}: ${failed[0]?.problem}`, fix);
  });
}
