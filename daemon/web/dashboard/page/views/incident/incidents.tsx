import { truncate } from '#lib/truncate.ts';
import type { IncidentLine } from '#protocols/api/incidents.ts';
import type { MAX_PAGE_ITEMS } from '#protocols/api/page.ts';
import { describeAlertCount, nameIncident } from '#protocols/display/alert-text.ts';
import type { ApiRequest } from '../../api.ts';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { SeverityTag } from '../../parts/severity.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';
import { buildHref } from '../../router.ts';
import { isAboutEvents, type QueryState, useQuery } from '../../use-query.ts';
import './incident.css';

const FIRST_LINES = 50;
/** Repeated here, because importing it would bundle the schemas. */
export const MAX_LINES: typeof MAX_PAGE_ITEMS = 1_000;
const MAX_TEXT_CHARS = 200;
/** An alert becomes unreported without a message. */
const REFRESH_MS = 60_000;
const PAUSE_MS = 2_000;

/** Fetches the incidents, the most severe first. With `all`, the ended ones follow. */
export function useIncidents(request: ApiRequest<'incidents'>): QueryState<readonly IncidentLine[]> {
  const options = { changes: isAboutEvents, everyMs: REFRESH_MS, pauseMs: PAUSE_MS, isSearch: true };
  return useQuery('incidents', request, options);
}

export function Incidents() {
  return (
    <>
      <h1>Incidents</h1>
      <QueryResult asked={useIncidents({ all: 'true', limit: FIRST_LINES })}>
        {(lines) =>
          lines.length === 0 ? (
            <Empty title="No incidents.">
              Alerts from Alertmanager or Grafana appear here, with their diagnosis, until their events expire.
            </Empty>
          ) : (
            <IncidentRows lines={lines} />
          )
        }
      </QueryResult>
    </>
  );
}

export function IncidentRows({ lines }: { readonly lines: readonly IncidentLine[] }) {
  return (
    <ul class="rows subjects incidents">
      {lines.map((line) => (
        <IncidentRow key={line.id} line={line} />
      ))}
    </ul>
  );
}

export function IncidentRow({ line }: { readonly line: IncidentLine }) {
  const { id, symptom, diagnosis, progress, startedAt, endedAt } = line;
  const cause = diagnosis ? `${diagnosis.label}: ${diagnosis.cause}` : progress;
  return (
    <li>
      <a class="row" href={buildHref('incidents', id)}>
        <span class="title">
          <Text>{nameIncident(line)}</Text>
        </span>
        <span>
          <IncidentTag line={line} />
        </span>
        <span class="about sentence">
          <Text>{[describeAlertCount(line), truncate(symptom, MAX_TEXT_CHARS)].filter(Boolean).join(' · ')}</Text>
        </span>
        <Ago at={endedAt ?? startedAt} />
        {cause && (
          <span class="about sentence whole">
            <Text>{truncate(cause.replaceAll('`', ''), MAX_TEXT_CHARS)}</Text>
          </span>
        )}
      </a>
    </li>
  );
}

export function IncidentTag({ line: { state, severity } }: { readonly line: IncidentLine }) {
  return state === 'firing' ? <SeverityTag is={severity} /> : <State is={state} />;
}
