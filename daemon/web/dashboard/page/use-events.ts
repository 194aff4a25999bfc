import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { EventLine } from '#protocols/api/operator.ts';
import { type ApiRequest, read } from './api.ts';
import { subscribe } from './live.ts';
import { isAboutEvents, type QueryState, useQuery } from './use-query.ts';

interface EventList {
  /** Newest first. */
  readonly lines: readonly EventLine[];
  readonly hasOlder: boolean;
}

const PAGE_SIZE = 200;

/** Live search of events. The node matches them, so each change fetches the first page again; older pages are kept. */
export function useEvents(filter: ApiRequest<'events'>): QueryState<readonly EventLine[]> {
  const request = { ...filter, limit: PAGE_SIZE };
  const first = useQuery('events', request, { changes: isAboutEvents });
  const [list, setList] = useState<EventList>();
  const loadingAfter = useRef<EventLine | undefined>(undefined);
  useLayoutEffect(() => {
    const { answer: lines, more } = first;
    if (lines !== undefined) setList((known) => withFirstPage(known, { lines, hasOlder: more !== undefined }));
  }, [first.answer]);
  useEffect(
    () =>
      subscribe((message) => {
        if (message.type === 'event') setList((known) => known && withState(known, message.event));
        if (message.type === 'gap') setList((known) => known && withoutOlderPages(known));
      }),
    [],
  );
  const more = async (last: EventLine) => {
    if (loadingAfter.current === last) return;
    loadingAfter.current = last;
    try {
      const { answer, next } = await read('events', { ...request, before: last.eventId });
      const append = ({ lines }: EventList) => ({ lines: [...lines, ...answer], hasOlder: next !== undefined });
      setList((known) => (known?.lines.at(-1)?.eventId === last.eventId ? append(known) : known));
    } catch {
      // "Show more" stays, and tries again.
      loadingAfter.current = undefined;
    }
  };
  const last = list?.hasOlder ? list.lines.at(-1) : undefined;
  return {
    ...(list && { answer: list.lines }),
    problem: first.problem,
    ...(last && { more: () => void more(last) }),
  };
}

/** Without an overlap, events may be missing in between, so the older ones are dropped. */
function withFirstPage(known: EventList | undefined, first: EventList): EventList {
  const end = known?.lines.findIndex(({ eventId }) => eventId === first.lines.at(-1)?.eventId) ?? -1;
  if (known === undefined || end === -1 || !first.hasOlder) return first;
  return { ...known, lines: [...first.lines, ...known.lines.slice(end + 1)] };
}

function withState(list: EventList, update: EventLine): EventList {
  const index = list.lines.findIndex(({ eventId }) => eventId === update.eventId);
  return index < PAGE_SIZE ? list : { ...list, lines: list.lines.with(index, { ...list.lines[index], ...update }) };
}

function withoutOlderPages(list: EventList): EventList {
  return list.lines.length > PAGE_SIZE ? { lines: list.lines.slice(0, PAGE_SIZE), hasOlder: true } : list;
}
