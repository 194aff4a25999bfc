import { count } from '../../parts/format.ts';
import { QueryResult } from '../../parts/query-result.tsx';
import { buildHref } from '../../router.ts';
import { SCANNING, useQuery } from '../../use-query.ts';
import { useWaitingLists } from '../../use-waiting-lists.ts';

const REFRESH_MS = 15_000;
const SERIOUS = { type: 'pull-request', status: 'open', severity: 'high', unfixed: 'true' } as const;

/** What needs a person. It says "nothing" only once every list has answered. */
export function Attention() {
  const status = useQuery('status', undefined, { everyMs: REFRESH_MS });
  const lists = useWaitingLists();
  const pulls = useQuery('subjects', { ...SERIOUS, limit: 200 }, SCANNING);
  const queries = [status, pulls, ...Object.values(lists)];
  const problem = queries.find((query) => query.problem)?.problem;
  const { concerns = [], unreported = [] } = status.answer ?? {};
  const errors = concerns.filter(({ level }) => level === 'error').length;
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
      number: (pulls.answer ?? []).reduce((sum, { findings: { critical = 0, high = 0 } }) => sum + critical + high, 0),
      isCut: pulls.more !== undefined,
    },
    { view: 'health', name: 'warning', number: concerns.length - errors, isCut: false },
    { view: 'health', name: 'unchecked node', number: unreported.length, isCut: false },
  ].filter(({ number }) => number > 0);
  const isKnown = items.length > 0 || queries.every(({ answer }) => answer !== undefined);
  return (
    <QueryResult asked={problem ? { problem } : isKnown ? { answer: items } : {}}>
      {() => (
        <p class={`card attention ${errors > 0 ? 'high' : items.length > 0 ? 'medium' : 'clear'}`}>
          <strong>
            {items.length > 0 ? 'Needs a person' : 'Nothing waits for a person, and no node reports a problem.'}
          </strong>
          {items.map(({ view, name, number, isCut }) => (
            <a key={name} href={buildHref(view, '', view === 'results' ? SERIOUS : {})}>
              {isCut && 'at least '}
              {count(number, name)}
            </a>
          ))}
        </p>
      )}
    </QueryResult>
  );
}
