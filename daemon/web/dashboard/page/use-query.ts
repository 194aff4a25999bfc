import { useEffect, useState } from 'preact/hooks';
import type { LiveMessage } from '#protocols/api/live.ts';
import { ApiError, type ApiRequest, type ApiResponse, type EndpointName, read } from './api.ts';
import { subscribe } from './live.ts';
import { cancelUpdate, updateWhenFree } from './pointer.ts';
import { visit } from './visit.ts';

export interface QueryState<T> {
  /** The latest response to this request. It is kept during a refetch, and if that fails. */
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
  /** Keeps the previous request's response while the next one loads. Only for filters below an unchanged heading. */
  readonly isSearch?: boolean;
}

const DEFAULT_PAUSE_MS = 500;
const RETRY_MS = 5_000;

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
  { changes, everyMs, pauseMs = DEFAULT_PAUSE_MS, when = true, isSearch = false }: QueryOptions = {},
): QueryState<ApiResponse<N>> {
  // The request is a new object on each render, so its JSON is compared.
  const key = JSON.stringify([name, request, when]);
  const [loaded, setLoaded] = useState<{ key: string; query: QueryState<ApiResponse<N>> }>({ key, query: {} });
  const [wanted, setWanted] = useState({ key, pages: visit.pages[name] ?? 1 });
  const pages = wanted.key === key ? wanted.pages : 1;
  useEffect(() => {
    if (!when) return undefined;
    if (pages > 1) visit.pages[name] = pages;
    const controller = new AbortController();
    let state: 'idle' | 'busy' | 'due' = 'idle';
    let retry: ReturnType<typeof setTimeout> | undefined;
    let shown: string | undefined;
    const show = (query: QueryState<ApiResponse<N>>) => {
      const json = JSON.stringify(query.answer);
      const update = () => {
        shown = json;
        setLoaded({ key, query });
      };
      cancelUpdate(controller);
      // The person asked for the first response, and an equal one moves nothing.
      if (shown === undefined || shown === json) update();
      else updateWhenFree(controller, update);
    };
    const refetch = async () => {
      if (state !== 'idle') {
        state = 'due';
        return;
      }
      state = 'busy';
      clearTimeout(retry);
      try {
        const { answer, next } = await read(name, request, { pages, signal: controller.signal });
        const more = next === undefined ? undefined : () => setWanted({ key, pages: pages + 1 });
        if (!controller.signal.aborted) show({ answer, more });
      } catch (error) {
        if (controller.signal.aborted) return;
        setLoaded((last) => ({ key, query: { ...(last.key === key && last.query), problem: error as Error } }));
        if (!(error instanceof ApiError) || error.status === 0 || error.status >= 500)
          retry = setTimeout(refetch, RETRY_MS);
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
      cancelUpdate(controller);
      unsubscribe();
      clearInterval(timer);
      clearTimeout(retry);
    };
  }, [key, pages]);
  return loaded.key === key ? loaded.query : { answer: isSearch ? loaded.query.answer : undefined };
}
