import { useCallback, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { read } from './api.ts';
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
  /** The cursor of older events, if there are any. */
  readonly next?: string;
}

const PAGE = 200;

/** Events as they come, with older ones on demand. */
export function useEvents({ kind, repository, state }: EventFilter): Loaded & { readonly more?: () => void } {
  const [loaded, setLoaded] = useState<Loaded>({});
  const isAsking = useRef(false);
  const load = useCallback(
    async (cursor?: string) => {
      isAsking.current = true;
      const asked = { kind, repository, state, limit: PAGE, cursor };
      const query = Object.fromEntries(Object.entries(asked).filter(([, value]) => value !== ''));
      try {
        const { answer: page, ...rest } = await read('events', query);
        setLoaded(({ lines = [] }) => ({ lines: cursor === undefined ? page : [...lines, ...page], ...rest }));
      } catch (problem) {
        setLoaded((before) => ({ ...before, problem: problem as Error }));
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
  const { next, problem } = loaded;
  // Only once the answer is drawn: until then `more` still has the cursor that was just used.
  useLayoutEffect(() => {
    isAsking.current = false;
  }, [next, problem, loaded.lines?.at(-1)]);
  const more = useCallback(() => {
    if (!isAsking.current) void load(next);
  }, [load, next]);
  return { ...loaded, ...(next !== undefined && { more }) };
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
