import { sumBy } from '#lib/sum.ts';
import type { IncidentLine } from '#protocols/api/incidents.ts';
import type { SubjectLine } from '#protocols/api/results.ts';
import { countSerious, hasUnknownSerious } from '#protocols/display/results-text.ts';
import { SERIOUS_PLACES } from '#protocols/display/statuses.ts';
import { count } from '../../parts/format.ts';
import { QueryResult } from '../../parts/query-result.tsx';
import { ReviewCard } from '../../parts/review-card.tsx';
import { SERIOUS } from '../../parts/severity.tsx';
import { buildHref } from '../../router.ts';
import { type QueryState, SCANNING, useQuery } from '../../use-query.ts';
import { useWaitingLists } from '../../use-waiting-lists.ts';

const REFRESH_MS = 15_000;
const MAX_SHOWN_REVIEWS = 3;
const SERIOUS_STATUSES = SERIOUS_PLACES.map(([status]) => status).join();
const FIRING = { type: 'alert', status: 'firing' } as const;

interface Item {
  readonly href: string;
  readonly name: string;
  /** Follows the name. */
  readonly place?: string;
  readonly number: number;
  readonly isCut?: boolean;
}

interface AttentionProps {
  readonly incidents: QueryState<readonly IncidentLine[]>;
  readonly isFiltered: boolean;
}

/** Everything that needs attention. Shows the all-clear only when every list has loaded. */
export function Attention({ incidents, isFiltered }: AttentionProps) {
  const status = useQuery('status', undefined, { everyMs: REFRESH_MS });
  const lists = useWaitingLists();
  const pulls = useQuery('subjects', { ...SERIOUS, status: SERIOUS_STATUSES, limit: 1_000 }, SCANNING);
  const firing = (incidents.answer ?? []).filter(({ state }) => state === 'firing');
  const critical = firing.filter(({ severity }) => severity === 'critical').length;
  const alerts = useQuery('subjects', { ...FIRING, limit: 200 }, SCANNING);
  // These start no incident. Prometheus keeps one firing all the time, so that its absence is noticed.
  const quiet = countFiring((alerts.answer ?? []).filter(({ severity }) => severity === 'info' || severity === 'low'));
  const queries = [status, incidents, alerts, pulls, ...Object.values(lists)];
  const problem = queries.find((query) => query.problem)?.problem;
  const { concerns = [], unreported = [] } = status.answer ?? {};
  const errors = concerns.filter(({ level }) => level === 'error').length;
  // Reviews are counted by their list.
  const warnings = concerns.filter(({ level, about }) => level !== 'error' && about !== 'reviews').length;
  const reviews = lists['unfinished review'].answer ?? [];
  const health = buildHref('health');
  const all: readonly Item[] = [
    {
      href: buildHref('incidents'),
      name: 'firing incident',
      place: critical > 0 ? ` (${critical} critical)` : '',
      number: firing.length,
      isCut: incidents.more !== undefined,
    },
    { href: health, name: 'error', number: errors },
    ...Object.entries(lists).map(([name, { answer = [], more }]) => ({
      href: buildHref('waiting'),
      name,
      number: answer.length,
      isCut: more !== undefined,
    })),
    ...listSeriousFindings(pulls.answer ?? [], pulls.more !== undefined),
    { href: health, name: 'warning', number: warnings },
    { href: health, name: 'unchecked node', number: unreported.length },
  ];
  const items = all.filter(({ number }) => number > 0);
  const heading = isFiltered ? 'Needs attention, in all repositories' : 'Needs attention';
  const calm = quiet > 0 ? 'No node reports a problem.' : 'Nothing needs attention, and no node reports a problem.';
  const isUrgent = errors > 0 || critical > 0;
  const isKnown = items.length > 0 || queries.every(({ answer }) => answer !== undefined);
  return (
    <QueryResult asked={problem ? { problem } : isKnown ? { answer: items } : {}}>
      {() => (
        <>
          <p class={`card attention ${isUrgent ? 'high' : items.length > 0 ? 'medium' : 'clear'}`}>
            <strong>{items.length > 0 ? heading : calm}</strong>
            {items.map(({ href, name, place = '', number, isCut }) => (
              <a key={name + place} href={href}>
                {isCut && 'at least '}
                {count(number, name)}
                {place}
              </a>
            ))}
            {quiet > 0 && <a href={buildHref('results', '', FIRING)}>{count(quiet, 'firing alert')} of low severity</a>}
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

function countFiring(groups: readonly SubjectLine[]): number {
  return sumBy(groups, ({ firing = 1 }) => firing);
}

/** Counts the open findings of high or critical severity by the status of their pull requests. */
function listSeriousFindings(pulls: readonly SubjectLine[], isCut: boolean): Item[] {
  const known = SERIOUS_PLACES.map(([status, place]) => ({
    href: buildHref('results', '', { ...SERIOUS, status }),
    name: 'serious finding',
    place: ` ${place}`,
    number: sumBy(pulls, (line) => (line.status === status ? countSerious(line.findings) : 0)),
    isCut,
  }));
  const [href, number] = [buildHref('results', '', SERIOUS), pulls.filter(hasUnknownSerious).length];
  return [...known, { href, name: 'pull request', place: ' with unknown findings', number, isCut }];
}
