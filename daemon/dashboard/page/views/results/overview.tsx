import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { buildHref, route } from '../../router.ts';
import { SCANNING, useQuery } from '../../use-query.ts';
import { Attention } from './attention.tsx';
import { FigureCharts } from './figures.tsx';
import './results.css';
import { SubjectRows } from './subjects.tsx';

const RANGES = ['3', '7', '30', '90'];
const LATEST = 8;
/** The day changes without a message. */
const REFRESH_MS = 60_000;

/** The first view: is it working, what has it found, and what does it cost? */
export function Overview() {
  const { days = '7' } = route.value.query;
  const { more: _, ...latest } = useQuery('subjects', { limit: LATEST }, SCANNING);
  return (
    <>
      <header class="headline">
        <h1>Overview</h1>
        <nav class="tabs" aria-label="Range">
          {RANGES.map((each) => (
            <a
              key={each}
              href={buildHref('overview', '', { days: each })}
              aria-current={each === days ? 'page' : undefined}
            >
              {each} days
            </a>
          ))}
        </nav>
      </header>
      <Attention />
      <Range key={days} days={days} />
      <header class="headline">
        <h2>Latest</h2>
        <a href={buildHref('results')}>All results</a>
      </header>
      <QueryResult asked={latest}>
        {(lines) =>
          lines.length === 0 ? (
            <Empty title="No results yet.">
              Connect a repository with <code>mindmesh init</code>, and open a pull request.
            </Empty>
          ) : (
            <SubjectRows lines={lines} />
          )
        }
      </QueryResult>
    </>
  );
}

function Range({ days }: { readonly days: string }) {
  return (
    <QueryResult asked={useQuery('overview', { days }, { ...SCANNING, everyMs: REFRESH_MS })}>
      {(overview) => (
        <>
          <FigureCharts overview={overview} />
          {overview.keptSince !== undefined && (
            <p class="quiet">
              Only the cost covers the whole range: events are kept since{' '}
              {new Date(overview.keptSince).toLocaleDateString('en', { dateStyle: 'medium', timeZone: 'UTC' })} (
              <code>node.retention</code>).
            </p>
          )}
        </>
      )}
    </QueryResult>
  );
}
