import { useEffect, useState } from 'preact/hooks';
import type { LiveMessage } from '#protocols/api/live.ts';
import { type ApiRequest, type ApiResponse, type EndpointName, read } from './api.ts';
import { subscribe } from './live.ts';

export interface QueryState<T> {
  /** The latest response. It is kept during a refetch, and if that fails. */
  readonly answer?: T;
  readonly problem?: Error;
  /** Appends the next page; present only for a truncated list. */
  readonly more?: () => void;
}

export interface QueryOptions {
  /** Refetches when it returns true. Default: when the node reports that this list has changed. */
  readonly changes?: (message: LiveMessage) => boolean;
  /** Also polls at this interval, for data that changes without a message. */
  readonly everyMs?: number;
  /** Minimum time between two requests. */
  readonly pauseMs?: number;
  /** Disables the query if false. */
  readonly when?: boolean;
}

const DEFAULT_PAUSE_MS = 500;

/** For queries that may scan all events: a page that stays open must not slow down a busy node. */
export const SCANNING: QueryOptions = { changes: isAboutEvents, pauseMs: 5_000 };

/** Whether an event, its tasks, their effects or the verdicts on their findings have changed. */
export function isAboutEvents(message: LiveMessage): boolean {
  return (
    message.type === 'event' ||
    (message.type === 'changed' && message.lists.some((list) => ['tasks', 'effects', 'audit'].includes(list)))
  );
}

/** Fetches an endpoint, and refetches whenever its data changes. */
export function useQuery<N extends EndpointName>(
  name: N,
  request?: ApiRequest<N>,
  { changes, everyMs, pauseMs = DEFAULT_PAUSE_MS, when = true }: QueryOptions = {},
): QueryState<ApiResponse<N>> {
  const [query, setQuery] = useState<QueryState<ApiResponse<N>>>({});
  const [pages, setPages] = useState(1);
  useEffect(() => {
    if (!when) return undefined;
    const controller = new AbortController();
    let state: 'idle' | 'busy' | 'due' = 'idle';
    const refetch = async () => {
      if (state !== 'idle') {
        state = 'due';
        return;
      }
      state = 'busy';
      try {
        const { answer, next } = await read(name, request, { pages, signal: controller.signal });
        if (!controller.signal.aborted)
          setQuery({ answer, ...(next !== undefined && { more: () => setPages(pages + 1) }) });
      } catch (error) {
        if (!controller.signal.aborted) setQuery((previous) => ({ ...previous, problem: error as Error }));
      }
      setTimeout(() => {
        const isDue = state === 'due';
        state = 'idle';
        if (isDue && !controller.signal.aborted) void refetch();
      }, pauseMs);
    };
    void refetch();
    const shouldRefetch =
      changes ?? ((message) => message.type === 'changed' && message.lists.some((list) => list === name));
    const unsubscribe = subscribe((message) => {
      if (message.type === 'gap' || shouldRefetch(message)) void refetch();
    });
    const timer = everyMs === undefined ? undefined : setInterval(refetch, everyMs);
    return () => {
      controller.abort();
      unsubscribe();
      clearInterval(timer);
    };
    // The request is a new object on each render, so its JSON is compared.
  }, [name, JSON.stringify(request), when, pages]);
  return query;
}
