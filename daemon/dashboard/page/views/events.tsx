import { useMemo } from 'preact/hooks';
import type { EventLine } from '../../../../protocols/api/operator.ts';
import { KINDS } from '../../../../protocols/event-constants.ts';
import { toDisplayState } from '../../../../protocols/incomplete.ts';
import { Choice, Search } from '../parts/filters.tsx';
import { count, formatKind } from '../parts/format.ts';
import { LongList } from '../parts/long-list.tsx';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref, route } from '../router.ts';
import { useEvents } from '../use-events.ts';

const STATES = ['received', 'waiting', 'offered', 'accepted', 'running', 'failed', 'done', 'partly', 'dead'];

/** Received events, newest first. */
export function Events() {
  const { q = '', kind = '', repository = '', state = '' } = route.value.query;
  const { lines, problem, more } = useEvents({ kind, repository, state });
  const matches = useMemo(() => lines?.filter((line) => matchesSearch(line, q.toLowerCase())), [lines, q]);
  return (
    <>
      <h1>Events</h1>
      <div class="filters">
        <Search label="Search title, subject, actor" />
        <Choice label="Any kind" name="kind" choices={KINDS} format={formatKind} />
        <Choice label="Any state" name="state" choices={STATES} format={toDisplayState} />
        <Search label="Repository" name="repository" />
      </div>
      <QueryResult asked={{ ...(matches && { answer: matches }), ...(problem && { problem }), ...(more && { more }) }}>
        {(events) =>
          events.length === 0 ? (
            <NoEvents isFiltered={q + kind + repository + state !== ''} among={more && lines?.length} />
          ) : (
            <>
              <p class="quiet" role="status">
                {count(events.length, 'event')} loaded
              </p>
              <LongList items={events} keyOf={({ eventId }) => eventId} row={renderEventRow} more={more} />
            </>
          )
        }
      </QueryResult>
    </>
  );
}

function matchesSearch({ title = '', subject, actor, eventId }: EventLine, search: string): boolean {
  return search === '' || `${title} ${subject} ${actor} ${eventId}`.toLowerCase().includes(search);
}

function renderEventRow({ eventId, title = '', subject, kind, actor, state, incomplete, at }: EventLine) {
  return (
    <a class="row" href={buildHref('events', eventId)}>
      <span class="title">
        <Text>{title || subject}</Text>
      </span>
      <State is={toDisplayState(state, incomplete)} />
      <span class="about">
        {formatKind(kind)} · <Text>{subject}</Text>
        {actor && (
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

/** @param among how many events were searched, if there are older ones */
function NoEvents({ isFiltered, among }: { readonly isFiltered: boolean; readonly among: number | undefined }) {
  if (among !== undefined) return <Empty title={`No matches in the newest ${count(among, 'event')}.`} />;
  if (isFiltered) return <Empty title="No matching events.">Change or clear the filters above.</Empty>;
  return (
    <Empty title="No events yet.">
      Point a GitHub webhook at the aggregator, or send a sample: <code>mindmesh emit</code>
    </Empty>
  );
}
