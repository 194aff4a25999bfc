import { useEffect, useState } from 'preact/hooks';
import type { LiveMessage } from '../../../protocols/api/live.ts';
import { type Answer, type EndpointName, type Request, read } from './api.ts';
import { follow } from './live.ts';

export interface Asked<T> {
  /** The latest answer. It stays while a new one is on its way, and if that fails. */
  readonly answer?: T;
  readonly problem?: Error;
  /** Adds the next page to the answer; absent unless that is a list that was cut. */
  readonly more?: () => void;
}

export interface AskOptions {
  /** Asks again when it returns true. Default: when the node says that this answer has changed. */
  readonly changes?: (message: LiveMessage) => boolean;
  /** Also asks again after this time, for answers that change without a message. */
  readonly everyMs?: number;
  /** Asks nothing if false. */
  readonly when?: boolean;
}

/** Shortest time between two questions, however much happens. */
const LEAST_MS = 500;

/** Asks an endpoint, and again whenever its answer has changed. */
export function useAnswer<N extends EndpointName>(
  name: N,
  request?: Request<N>,
  { changes, everyMs, when = true }: AskOptions = {},
): Asked<Answer<N>> {
  const [asked, setAsked] = useState<Asked<Answer<N>>>({});
  const [pages, setPages] = useState(1);
  useEffect(() => {
    if (!when) return undefined;
    const end = new AbortController();
    let state: 'idle' | 'busy' | 'due' = 'idle';
    const ask = async () => {
      if (state !== 'idle') {
        state = 'due';
        return;
      }
      state = 'busy';
      try {
        const { answer, next } = await read(name, request, { pages, signal: end.signal });
        if (!end.signal.aborted) setAsked({ answer, ...(next !== undefined && { more: () => setPages(pages + 1) }) });
      } catch (error) {
        if (!end.signal.aborted) setAsked((before) => ({ ...before, problem: error as Error }));
      }
      setTimeout(() => {
        const isDue = state === 'due';
        state = 'idle';
        if (isDue && !end.signal.aborted) void ask();
      }, LEAST_MS);
    };
    void ask();
    const isNews = changes ?? ((message) => message.type === 'changed' && message.lists.some((list) => list === name));
    const unfollow = follow((message) => {
      if (message.type === 'gap' || isNews(message)) void ask();
    });
    const timer = everyMs === undefined ? undefined : setInterval(ask, everyMs);
    return () => {
      end.abort();
      unfollow();
      clearInterval(timer);
    };
    // A request is a new object each time, but its text is not.
  }, [name, JSON.stringify(request), when, pages]);
  return asked;
}
