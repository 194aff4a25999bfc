import type { Overview as OverviewView, SubjectLine } from '#protocols/api/results.ts';
import { Choice } from '../../parts/filters.tsx';
import { sanitizeText } from '../../parts/format.ts';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { buildHref, route } from '../../router.ts';
import { SCANNING, useQuery } from '../../use-query.ts';
import { Attention } from './attention.tsx';
import { FigureCharts } from './figures.tsx';
import './results.css';
import { SubjectRows } from './subjects.tsx';

const RANGES = [
  ['hours', '24'],
  ['days', '3'],
  ['days', '7'],
  ['days', '30'],
  ['days', '90'],
] as const;
const LATEST = 8;
/** The day and the hour change without a message. */
const REFRESH_MS = 60_000;

interface RangeProps {
  readonly range: { readonly days?: string; readonly hours?: string };
  /** Empty: all. */
  readonly repository: string;
}

/** The first view: is it working, what has it found, and what does it cost? */
export function Overview() {
  const { days = '7', hours, repository = '' } = route.value.query;
  const range: RangeProps['range'] = hours === undefined ? { days } : { hours };
  const chosen = hours === undefined ? (['days', days] as const) : (['hours', hours] as const);
  // The address may name a range that is not offered.
  const ranges = RANGES.some(([unit, length]) => range[unit] === length) ? RANGES : [chosen, ...RANGES];
  const { more: _, ...latest } = useQuery('subjects', { limit: 2 * LATEST, repository }, SCANNING);
  const connected = useQuery('repositories', {}).answer?.repositories ?? [];
  const repositories = [...new Set([...connected.map(({ name }) => name), repository])].filter(Boolean);
  return (
    <>
      <h1>Overview</h1>
      <Attention isFiltered={repository !== ''} />
      <div class="headline range">
        <nav class="tabs" aria-label="Range">
          {ranges.map(([unit, length]) => (
            <a
              key={unit + length}
              href={buildHref('overview', '', { [unit]: length, repository })}
              aria-current={range[unit] === length ? 'page' : undefined}
            >
              {length} {length === '1' ? unit.slice(0, -1) : unit}
            </a>
          ))}
        </nav>
        {repositories.length > 0 && (
          <Choice label="All repositories" name="repository" choices={repositories} format={sanitizeText} />
        )}
      </div>
      <Range key={JSON.stringify([range, repository])} range={range} repository={repository} />
      <header class="headline">
        <h2>Latest</h2>
        <a href={buildHref('results', '', { repository })}>All results</a>
      </header>
      <QueryResult asked={latest}>
        {(lines) =>
          lines.length > 0 ? (
            <SubjectRows lines={mergeProposals(lines).slice(0, LATEST)} />
          ) : repository === '' ? (
            <Empty title="No results yet.">
              Connect a repository with <code>mindmesh init</code>, and open a pull request.
            </Empty>
          ) : (
            <Empty title="No results in this repository." />
          )
        }
      </QueryResult>
    </>
  );
}

/** A proposal is listed once: as its issue, with the state that the run of its automation has. */
function mergeProposals(lines: readonly SubjectLine[]): SubjectLine[] {
  return lines
    .filter(({ proposal }) => !lines.some(({ subject }) => subject === proposal))
    .map((line) => ({ ...line, state: (lines.find(({ proposal }) => proposal === line.subject) ?? line).state }));
}

function Range({ range, repository }: RangeProps) {
  return (
    <QueryResult asked={useQuery('overview', { ...range, repository }, { ...SCANNING, everyMs: REFRESH_MS })}>
      {(overview) => (
        <>
          <FigureCharts overview={overview} repository={repository} />
          <Caveats overview={overview} />
        </>
      )}
    </QueryResult>
  );
}

function Caveats({ overview: { hours, keptSince, isUnpriced } }: { readonly overview: OverviewView }) {
  return (
    <>
      {isUnpriced && (
        <p class="quiet">
          Amounts omit a model that is free or has no known price. Set its <code>prices</code> in{' '}
          <code>model.catalog</code>.
        </p>
      )}
      {keptSince !== undefined && (
        <p class="quiet">
          {hours ? 'No figure covers' : 'Only the cost covers'} the whole range: events are kept since{' '}
          {new Date(keptSince).toLocaleDateString('en', { dateStyle: 'medium', timeZone: 'UTC' })} (
          <code>node.retention</code>).
        </p>
      )}
    </>
  );
}
