import { sumBy } from '../../../../../lib/sum.ts';
import { count } from '../../parts/format.ts';
import { QueryResult } from '../../parts/query-result.tsx';
import { ReviewCard } from '../../parts/review-card.tsx';
import { buildHref } from '../../router.ts';
import { SCANNING, useQuery } from '../../use-query.ts';
import { useWaitingLists } from '../../use-waiting-lists.ts';

const REFRESH_MS = 15_000;
const MAX_SHOWN_REVIEWS = 3;
const SERIOUS = { type: 'pull-request', status: 'open', severity: 'high', unfixed: 'true' } as const;

/** Everything that needs attention. Shows the all-clear only when every list has loaded. */
export function Attention() {
  const status = useQuery('status', undefined, { everyMs: REFRESH_MS });
  const lists = useWaitingLists();
  const pulls = useQuery('subjects', { ...SERIOUS, limit: 200 }, SCANNING);
  const queries = [status, pulls, ...Object.values(lists)];
  const problem = queries.find((query) => query.problem)?.problem;
  const { concerns = [], unreported = [] } = status.answer ?? {};
  const errors = concerns.filter(({ level }) => level === 'error').length;
  // Reviews are counted by their list.
  const warnings = concerns.filter(({ level, about }) => level !== 'error' && about !== 'reviews').length;
  const reviews = lists['unfinished review'].answer ?? [];
  const items = [
    { view: 'health', name: 'error', number: errors, isCut: false },
    ...Object.entries(lists).map(([name, { answer = [], more }]) => ({
      view: 'waiting',
      name,
      number: answer.length,
      isCut: more !== undefined,
    })),
    {
      view: 'results',
      name: 'serious finding',
      number: sumBy(pulls.answer ?? [], ({ findings: { critical = 0, high = 0 } }) => critical + high),
      isCut: pulls.more !== undefined,
    },
    { view: 'health', name: 'warning', number: warnings, isCut: false },
    { view: 'health', name: 'unchecked node', number: unreported.length, isCut: false },
  ].filter(({ number }) => number > 0);
  const isKnown = items.length > 0 || queries.every(({ answer }) => answer !== undefined);
  return (
    <QueryResult asked={problem ? { problem } : isKnown ? { answer: items } : {}}>
      {() => (
        <>
          <p class={`card attention ${errors > 0 ? 'high' : items.length > 0 ? 'medium' : 'clear'}`}>
            <strong>
              {items.length > 0 ? 'Needs attention' : 'Nothing needs attention, and no node reports a problem.'}
            </strong>
            {items.map(({ view, name, number, isCut }) => (
              <a key={name} href={buildHref(view, '', view === 'results' ? SERIOUS : {})}>
                {isCut && 'at least '}
                {count(number, name)}
              </a>
            ))}
          </p>
          {reviews.slice(0, MAX_SHOWN_REVIEWS).map((review) => (
            <ReviewCard key={review.subject} review={review} />
          ))}
          {reviews.length > MAX_SHOWN_REVIEWS && (
            <p>
              <a href={buildHref('waiting')}>All unfinished reviews</a>
            </p>
          )}
        </>
      )}
    </QueryResult>
  );
}
