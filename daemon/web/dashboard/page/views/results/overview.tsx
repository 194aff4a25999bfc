import type { IncidentLine } from '#protocols/api/incidents.ts';
import type { Overview as OverviewView, SubjectLine } from '#protocols/api/results.ts';
import { count } from '../../parts/format.ts';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { RangePicker, readScope, type Scope } from '../../parts/range-picker.tsx';
import { UnpricedNote } from '../../parts/unpriced-note.tsx';
import { buildHref } from '../../router.ts';
import { SCANNING, useQuery } from '../../use-query.ts';
import { IncidentRow, IncidentRows, MAX_LINES, useIncidents } from '../incident/incidents.tsx';
import { Attention } from './attention.tsx';
import { FigureCharts } from './figures.tsx';
import './results.css';
import { SubjectRow } from './subjects.tsx';

const LATEST = 8;
const OPEN_INCIDENTS = 8;
/** The day and the hour change without a message. */
const REFRESH_MS = 60_000;

/** The first view: is it working, what has it found, and what does it cost? */
export function Overview() {
  const { range, repository } = readScope();
  const open = useIncidents({ limit: MAX_LINES });
  const all = useIncidents({ all: 'true', limit: Math.min(MAX_LINES, (open.answer?.length ?? 0) + LATEST) });
  return (
    <>
      <h1>Overview</h1>
      <Attention incidents={open} isFiltered={repository !== ''} />
      {open.answer && <OpenIncidents incidents={open.answer} />}
      <RangePicker range={range} repository={repository} />
      <Range range={range} repository={repository} />
      {/* An incident has no repository. */}
      <Latest repository={repository} incidents={repository === '' ? all.answer : undefined} />
    </>
  );
}

function OpenIncidents({ incidents }: { readonly incidents: readonly IncidentLine[] }) {
  const open = incidents.slice(0, OPEN_INCIDENTS);
  const firing = incidents.filter(({ state }) => state === 'firing').length;
  if (open.length === 0) return null;
  return (
    <section class="open-incidents">
      <header class="headline">
        <h2>Incidents</h2>
        <a href={buildHref('incidents')}>All incidents</a>
      </header>
      <IncidentRows lines={open} />
      {firing > open.length && (
        <p>
          <a href={buildHref('incidents')}>{count(firing - open.length, 'more firing incident')}</a>
        </p>
      )}
    </section>
  );
}

interface LatestProps {
  readonly repository: string;
  readonly incidents?: readonly IncidentLine[];
}

/** The newest results, with one row for each incident that has ended. */
function Latest({ repository, incidents = [] }: LatestProps) {
  const { more: _, ...query } = useQuery('subjects', { limit: 2 * LATEST, repository, incidents: 'false' }, SCANNING);
  const rows = [
    ...mergeProposals(query.answer ?? []).map((line) => ({
      at: line.at,
      row: <SubjectRow key={line.subject} line={line} />,
    })),
    ...incidents.flatMap((line) =>
      line.endedAt === undefined ? [] : { at: line.endedAt, row: <IncidentRow key={line.id} line={line} /> },
    ),
  ];
  const latest = rows.sort((a, b) => b.at - a.at).slice(0, LATEST);
  return (
    <section class="latest">
      <header class="headline">
        <h2>Latest</h2>
        <a href={buildHref('results', '', { repository })}>All results</a>
      </header>
      <QueryResult asked={query}>
        {() =>
          latest.length > 0 ? (
            <ul class="rows subjects">{latest.map(({ row }) => row)}</ul>
          ) : repository === '' ? (
            <Empty title={incidents.length > 0 ? 'No other results yet.' : 'No results yet.'}>
              Connect a repository with <code>mindmesh init</code>, and open a pull request.
            </Empty>
          ) : (
            <Empty title="No results in this repository." />
          )
        }
      </QueryResult>
    </section>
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
