import type { Overview as OverviewView, SubjectLine } from '#protocols/api/results.ts';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { RangePicker, readScope, type Scope } from '../../parts/range-picker.tsx';
import { UnpricedNote } from '../../parts/unpriced-note.tsx';
import { buildHref } from '../../router.ts';
import { SCANNING, useQuery } from '../../use-query.ts';
import { Attention } from './attention.tsx';
import { FigureCharts } from './figures.tsx';
import './results.css';
import { SubjectRows } from './subjects.tsx';

const LATEST = 8;
/** The day and the hour change without a message. */
const REFRESH_MS = 60_000;

/** The first view: is it working, what has it found, and what does it cost? */
export function Overview() {
  const { range, repository } = readScope();
  const { more: _, ...latest } = useQuery('subjects', { limit: 2 * LATEST, repository }, SCANNING);
  return (
    <>
      <h1>Overview</h1>
      <Attention isFiltered={repository !== ''} />
      <RangePicker range={range} repository={repository} />
      <Range range={range} repository={repository} />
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

function Range({ range, repository }: Scope) {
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
      {isUnpriced && <UnpricedNote />}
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
