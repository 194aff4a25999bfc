import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import type { EventLine } from '../../../protocols/operator.ts';
import { call } from './api.ts';
import { follow } from './live.ts';

export interface EventFilter {
  readonly kind: string;
  readonly repository: string;
  readonly state: string;
}

interface Loaded {
  /** Newest first. Undefined until the first answer. */
  readonly lines?: readonly EventLine[];
  readonly problem?: Error;
}

const PAGE = 200;

/** Events as they come, with older ones on demand. */
export function useEvents({ kind, repository, state }: EventFilter): Loaded & { readonly more: () => void } {
  const [loaded, setLoaded] = useState<Loaded>({});
  const oldest = useRef<EventLine | 'none' | 'asked'>('asked');
  const load = useCallback(
    async (before?: EventLine) => {
      oldest.current = 'asked';
      const asked = { kind, repository, state, limit: PAGE, ...(before && { before: before.eventId }) };
      const query = Object.fromEntries(Object.entries(asked).filter(([, value]) => value !== ''));
      try {
        const page = await call('events', query);
        oldest.current = page.length < PAGE ? 'none' : (page.at(-1) ?? 'none');
        setLoaded(({ lines = [] }) => ({ lines: before === undefined ? page : [...lines, ...page] }));
      } catch (problem) {
        setLoaded(({ lines }) => ({ ...(lines && { lines }), problem: problem as Error }));
      }
    },
    [kind, repository, state],
  );
  useEffect(() => {
    void load();
    const isWanted = (line: EventLine) =>
      (kind === '' || line.kind === kind) &&
      (state === '' || line.state === state) &&
      (repository === '' || line.repository === repository);
    const fresh = new Map<string, EventLine>();
    let frame = 0;
    const merge = () => {
      frame = 0;
      const news = new Map(fresh);
      fresh.clear();
      setLoaded(({ lines, ...rest }) => ({ ...rest, ...(lines && { lines: merged(lines, news, isWanted) }) }));
    };
    const unfollow = follow((message) => {
      if (message.type === 'gap') void load();
      if (message.type !== 'event') return;
      fresh.set(message.event.eventId, message.event);
      // Many may come at once, and each would draw the list anew.
      frame ||= requestAnimationFrame(merge);
    });
    return () => {
      unfollow();
      cancelAnimationFrame(frame);
    };
  }, [load]);
  const more = useCallback(() => {
    const { current } = oldest;
    if (typeof current === 'object') void load(current);
  }, [load]);
  return { ...loaded, more };
}

function merged(
  lines: readonly EventLine[],
  news: Map<string, EventLine>,
  isWanted: (line: EventLine) => boolean,
): readonly EventLine[] {
  const kept = lines.flatMap((line) => {
    const next = news.get(line.eventId);
    if (next === undefined) return [line];
    news.delete(line.eventId);
    return isWanted(next) ? [next] : [];
  });
  // A state of an event that is older than the list says nothing about its end.
  const oldest = lines.at(-1)?.at ?? 0;
  const first = [...news.values()].filter((line) => isWanted(line) && line.at >= oldest);
  return [...first.sort((a, b) => b.at - a.at), ...kept];
}
