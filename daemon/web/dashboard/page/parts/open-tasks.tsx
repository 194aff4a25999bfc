import type { TaskLine } from '#protocols/api/work.ts';
import { buildEventHref } from '../router.ts';
import { useQuery } from '../use-query.ts';
import { count } from './format.ts';
import { LongList } from './long-list.tsx';
import { Name } from './name.tsx';
import { OfflineNote } from './offline-note.tsx';
import { Empty, QueryResult } from './query-result.tsx';
import { State } from './state.tsx';
import { Text } from './text.tsx';
import { Ago, Due } from './time.tsx';

/** All open tasks, or those of one general or node. */
export function OpenTasks({ general, peer }: { readonly general?: string; readonly peer?: string }) {
  const query = useQuery('tasks', { limit: 1_000, general });
  const tasks = (query.answer ?? []).filter(({ node }) => peer === undefined || node === peer);
  return (
    <QueryResult asked={query}>
      {() =>
        tasks.length === 0 ? (
          <Empty title={query.more ? 'No match among the oldest open tasks.' : 'No open tasks.'}>
            Tasks are created when events arrive.
          </Empty>
        ) : (
          <>
            <p class="quiet">{count(tasks.length, 'open task')}, oldest event first</p>
            <LongList items={tasks} keyOf={({ eventId, slot }) => `${eventId} ${slot}`} row={renderTaskRow} />
          </>
        )
      }
    </QueryResult>
  );
}

function renderTaskRow(line: TaskLine) {
  const { eventId, slot, subject, state, hold, since, nodeName, note, offline, nextAttemptAt } = line;
  return (
    <a class="row" href={buildEventHref(eventId)}>
      <span class="title named">
        <Name>{subject}</Name>
      </span>
      <State is={hold ?? state} />
      <span class="about">
        {slot} ·{' '}
        {offline ? (
          <OfflineNote holder={offline} />
        ) : (
          <Text>{note ?? (nodeName ? `on ${nodeName}` : 'unassigned')}</Text>
        )}
        {nextAttemptAt !== undefined && (
          <>
            {' · next attempt '}
            <Due at={nextAttemptAt} />
          </>
        )}
      </span>
      <Ago at={since} />
    </a>
  );
}
