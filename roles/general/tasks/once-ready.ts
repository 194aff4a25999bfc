import type { Runtime } from '../../ports/runtime.ts';

const POLL_MS = 100;

/** Calls back as soon as the condition holds, now or later. Returns a function that stops waiting. */
export function onceReady(isReady: () => boolean, runtime: Pick<Runtime, 'after'>, ready: () => void): () => void {
  let cancel = () => {};
  const poll = () => {
    if (isReady()) ready();
    else cancel = runtime.after(POLL_MS, poll);
  };
  poll();
  return () => cancel();
}
