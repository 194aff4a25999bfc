import type { Clock } from './clock.ts';

/** While a turn of the event loop lasts, a node answers no webhook, probe or peer. */
const MAX_TURN_MS = 20;

interface EventLoop extends Pick<Clock, 'monotonic'> {
  /** Calls `run` when pending input has been handled. */
  soon(run: () => void): void;
}

let loop: EventLoop | undefined;
/** Shared by all loops, so that many of them together take no longer than one. */
let turn: { readonly startedAt: number; readonly ended: Promise<void> } | undefined;

/** Only a real process calls this. Elsewhere nothing yields, so the speed of a machine cannot change a simulation. */
export function enableYielding(eventLoop: EventLoop): void {
  loop = eventLoop;
}

/** Returns a promise for the next turn of the event loop if this one has lasted too long. */
export function yieldIfDue(): Promise<void> | undefined {
  if (loop === undefined) return undefined;
  if (turn === undefined) {
    const { promise, resolve } = Promise.withResolvers<void>();
    turn = { startedAt: loop.monotonic(), ended: promise };
    loop.soon(() => {
      turn = undefined;
      resolve();
    });
  }
  return loop.monotonic() - turn.startedAt > MAX_TURN_MS ? turn.ended : undefined;
}

/** Like `flatMap`, for the files or lines of a change or a repository, which may be too many for one turn. */
export async function flatMapInTurns<T, R>(
  items: Iterable<T>,
  map: (item: T) => readonly R[] | Promise<readonly R[]>,
): Promise<R[]> {
  const results: R[] = [];
  for (const item of items) {
    // Awaiting every item would cost more than most of them do.
    for (let due = yieldIfDue(); due !== undefined; due = yieldIfDue()) await due;
    const mapped = map(item);
    for (const each of mapped instanceof Promise ? await mapped : mapped) results.push(each);
  }
  return results;
}

export function filterInTurns<T>(items: Iterable<T>, isWanted: (item: T) => boolean): Promise<T[]> {
  return flatMapInTurns(items, (item) => (isWanted(item) ? [item] : []));
}
