import type { Terminal } from './terminal.ts';

/** Time between two updates: short enough to see progress. */
const UPDATE_INTERVAL_MS = 200;

/** A progress line on standard error; silent if that is not a terminal. */
export interface Progress {
  update(done: number, total: number): void;
  end(): void;
}

/** @param what runs, e.g. `backup` @param unit of the count, e.g. `records` */
export function createProgress(
  { stderr, now }: Pick<Terminal, 'stderr' | 'now'>,
  what: string,
  unit: string,
): Progress {
  let updatedAt = Number.NEGATIVE_INFINITY;
  if (!stderr.isTTY) return { update: () => undefined, end: () => undefined };
  return {
    update: (done, total) => {
      if (now() - updatedAt < UPDATE_INTERVAL_MS) return;
      updatedAt = now();
      const percent = total === 0 ? 100 : Math.floor((100 * done) / total);
      stderr.write(`\r${what}: ${done} of ${total} ${unit}, ${percent} %\u001b[K`);
    },
    end: () => {
      if (updatedAt > Number.NEGATIVE_INFINITY) stderr.write('\r\u001b[K');
    },
  };
}
