import { useMemo } from 'preact/hooks';
import type { EventLine } from '../../../../protocols/api/operator.ts';
import { KINDS } from '../../../../protocols/event-words.ts';
import { shownState } from '../../../../protocols/incomplete.ts';
import { Answered, Empty } from '../parts/answered.tsx';
import { Choice, Search } from '../parts/filters.tsx';
import { LongList } from '../parts/long-list.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { count, kindWords } from '../parts/words.ts';
import { hrefOf, place } from '../place.ts';
import { useEvents } from '../use-events.ts';

const STATES = ['received', 'waiting', 'offered', 'accepted', 'running', 'failed', 'done', 'partly', 'dead'];

/** What came in, newest first. */
export function Events() {
  const { q = '', kind = '', repository = '', state = '' } = place.value.query;
  const { lines, problem, more } = useEvents({ kind, repository, state });
  const found = useMemo(() => lines?.filter((line) => fits(line, q.toLowerCase())), [lines, q]);
  return (
    <>
      <h1>Events</h1>
      <div class="filters">
        <Search label="Search title, subject, actor" />
        <Choice label="Any kind" name="kind" choices={KINDS} format={kindWords} />
        <Choice label="Any state" name="state" choices={STATES} format={shownState} />
        <Search label="Repository" name="repository" />
      </div>
      <Answered asked={{ ...(found && { answer: found }), ...(problem && { problem }), ...(more && { more }) }}>
        {(events) =>
          events.length === 0 ? (
            <NoEvents isFiltered={q + kind + repository + state !== ''} among={more && lines?.length} />
          ) : (
            <>
              <p class="quiet" role="status">
                {count(events.length, 'event')} loaded
              </p>
              <LongList items={events} keyOf={({ eventId }) => eventId} row={eventRow} more={more} />
            </>
          )
        }
      </Answered>
    </>
  );
}

function fits({ title = '', subject, actor, eventId }: EventLine, words: string): boolean {
  return words === '' || `${title} ${subject} ${actor} ${eventId}`.toLowerCase().includes(words);
}

function eventRow({ eventId, title = '', subject, kind, actor, state, incomplete, at }: EventLine) {
  return (
    <a class="row" href={hrefOf('events', eventId)}>
      <span class="title">
        <Text>{title || subject}</Text>
      </span>
      <State is={shownState(state, incomplete)} />
      <span class="about">
        {kindWords(kind)} · <Text>{subject}</Text>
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
