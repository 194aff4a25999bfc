import { useCallback, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { EventLine } from '../../../protocols/api/operator.ts';
import { read } from './api.ts';
import { subscribe } from './live.ts';

export interface EventFilter {
  readonly kind: string;
  readonly repository: string;
  readonly state: string;
}

interface EventListState {
  /** Newest first. Undefined until the first response. */
  readonly lines?: readonly EventLine[];
  readonly problem?: Error;
  /** The cursor of older events, if there are any. */
  readonly next?: string;
}

const PAGE_SIZE = 200;

/** Live list of events; older ones are loaded on demand. */
export function useEvents({ kind, repository, state }: EventFilter): EventListState & { readonly more?: () => void } {
  const [loaded, setLoaded] = useState<EventListState>({});
  const isLoading = useRef(false);
  /** The newest request, with the updates that came since it was sent: its response may be older than they are. */
  const pending = useRef<Map<string, EventLine> | undefined>(undefined);
  const isWanted = useCallback(
    (line: EventLine) =>
      (kind === '' || line.kind === kind) &&
      (state === '' || line.state === state) &&
      (repository === '' || line.repository === repository),
    [kind, repository, state],
  );
  const load = useCallback(
    async (cursor?: string) => {
      isLoading.current = true;
      const updates = new Map<string, EventLine>();
      pending.current = updates;
      const params = { kind, repository, state, limit: PAGE_SIZE, cursor };
      const query = Object.fromEntries(Object.entries(params).filter(([, value]) => value !== ''));
      try {
        const { answer: page, ...rest } = await read('events', query);
        if (pending.current !== updates) return;
        setLoaded(({ lines = [] }) => ({
          lines: mergeUpdates(cursor === undefined ? page : [...lines, ...page], updates, isWanted),
          ...rest,
        }));
      } catch (problem) {
        if (pending.current !== updates) return;
        setLoaded((previous) => ({ ...previous, problem: problem as Error }));
      }
      pending.current = undefined;
    },
    [kind, repository, state],
  );
  useEffect(() => {
    void load();
    const buffered = new Map<string, EventLine>();
    let frame = 0;
    const merge = () => {
      frame = 0;
      const updates = new Map(buffered);
      buffered.clear();
      setLoaded(({ lines, ...rest }) => ({ ...rest, ...(lines && { lines: mergeUpdates(lines, updates, isWanted) }) }));
    };
    const unsubscribe = subscribe((message) => {
      if (message.type === 'gap') void load();
      if (message.type !== 'event') return;
      buffered.set(message.event.eventId, message.event);
      pending.current?.set(message.event.eventId, message.event);
      // Batches updates per frame: each would otherwise render the list again.
      frame ||= requestAnimationFrame(merge);
    });
    return () => {
      unsubscribe();
      cancelAnimationFrame(frame);
    };
  }, [load]);
  const { next, problem } = loaded;
  // Only after the response is rendered: until then `more` still has the cursor that was just used.
  useLayoutEffect(() => {
    isLoading.current = false;
  }, [next, problem, loaded.lines?.at(-1)]);
  const more = useCallback(() => {
    if (!isLoading.current) void load(next);
  }, [load, next]);
  return { ...loaded, ...(next !== undefined && { more }) };
}

function mergeUpdates(
  lines: readonly EventLine[],
  updates: Map<string, EventLine>,
  isWanted: (line: EventLine) => boolean,
): readonly EventLine[] {
  const retained = lines.flatMap((line) => {
    const next = updates.get(line.eventId);
    if (next === undefined) return [line];
    updates.delete(line.eventId);
    return isWanted(next) ? [next] : [];
  });
  // Updates of events older than the loaded range are ignored.
  const oldest = lines.at(-1)?.at ?? 0;
  const added = [...updates.values()].filter((line) => isWanted(line) && line.at >= oldest);
  return [...added.sort((a, b) => b.at - a.at), ...retained];
}
