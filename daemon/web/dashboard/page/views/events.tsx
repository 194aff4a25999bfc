import type { EventLine } from '#protocols/api/operator.ts';
import { splitFindings } from '#protocols/display/event-findings.ts';
import { labelEvent } from '#protocols/display/event-text.ts';
import { KINDS } from '#protocols/events/event-constants.ts';
import { toDisplayState } from '#protocols/work/incomplete.ts';
import type { ApiRequest } from '../api.ts';
import { Choice } from '../parts/filters.tsx';
import { count, formatEventState, formatKind } from '../parts/format.ts';
import { LongList } from '../parts/long-list.tsx';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { SearchForm, useSearchRequest } from '../parts/search-form.tsx';
import { SeverityTag, WorstFindings } from '../parts/severity.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref } from '../router.ts';
import { useEvents } from '../use-events.ts';
import { isAboutEvents, useQuery } from '../use-query.ts';

const STATES = ['received', 'waiting', 'offered', 'accepted', 'running', 'failed', 'done', 'partly', 'dead'];

/** Received events, newest first. */
export function Events() {
  const request = useSearchRequest();
  return (
    <>
      <SearchForm>
        <Choice label="Any kind" name="kind" choices={KINDS} format={formatKind} />
        <Choice label="Any state" name="state" choices={STATES} format={toDisplayState} />
      </SearchForm>
      <EventList key={JSON.stringify(request)} request={request} />
    </>
  );
}

function EventList({ request }: { readonly request: ApiRequest<'events'> }) {
  const query = useEvents(request);
  return (
    <QueryResult asked={query} empty={<NoEvents />}>
      {(events) => (
        <>
          <p class="quiet" role="status">
            {count(events.length, 'event')} loaded
          </p>
          <LongList items={events} keyOf={({ eventId }) => eventId} row={renderEventRow} more={query.more} />
        </>
      )}
    </QueryResult>
  );
}

function renderEventRow(line: EventLine) {
  const { eventId, title = '', subject, kind, actor, state, incomplete, at, findings, severity } = line;
  const label = labelEvent(line);
  const { open, closed } = splitFindings(line);
  return (
    <a class="row" href={buildHref('events', eventId)}>
      <span class="title">
        <Text>{title || subject}</Text>
      </span>
      <span>
        {severity ? <SeverityTag is={severity} /> : <WorstFindings counts={open} />}{' '}
        {closed.length > 0 && <small class="quiet">{closed.join(', ')} </small>}
        {(state !== 'done' || incomplete || !findings) && <State is={formatEventState(line)} />}
      </span>
      <span class="about">
        {label ?? formatKind(kind)} · <Text>{subject}</Text>
        {actor && (label === undefined || line.command !== undefined) && (
          <>
            {' · '}
            <Text>{actor}</Text>
          </>
        )}
      </span>
      <Ago at={at} />
    </a>
  );
}

function NoEvents() {
  const { answer: status } = useQuery('status', undefined, { changes: isAboutEvents });
  if (status?.events.total !== 0)
    return <Empty title="No matching events.">Change the filters above, or show routine events.</Empty>;
  return (
    <Empty title="No events yet.">
      Point a GitHub webhook at the aggregator, or send a sample: <code>mindmesh emit</code>
    </Empty>
  );
}
