import { formatShortDuration } from './output/humanize.ts';
import { defuseCommands, sanitize } from './output/sanitize.ts';
import type { Terminal } from './terminal.ts';

/** Time between two updates: short enough to see progress. */
const UPDATE_INTERVAL_MS = 200;

/** A progress line on standard error; silent if that is not a terminal. */
export interface Progress {
  update(done: number, total: number): void;
  end(): void;
}

/** @param what the operation, e.g. `backup` @param unit what is counted, e.g. `records` */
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

/** Reports an unknown number of steps on standard error. Their texts may be untrusted. */
export interface StepProgress {
  step(text: string): void;
  end(): void;
}

/** Writes a line for each step. A terminal also gets a running clock below them. */
export function createStepProgress({ stderr, now }: Pick<Terminal, 'stderr' | 'now'>): StepProgress {
  const toLine = (text: string) => `${defuseCommands(sanitize(text))}\n`;
  if (!stderr.isTTY) return { step: (text) => stderr.write(toLine(text)), end: () => undefined };
  const startedAt = now();
  const clear = '\r\u001b[K';
  const timer = setInterval(() => stderr.write(`${clear}… ${formatShortDuration(now() - startedAt)}`), 1_000);
  let hasSteps = false;
  return {
    step: (text) => {
      hasSteps = true;
      stderr.write(`${clear}${toLine(text)}`);
    },
    end: () => {
      clearInterval(timer);
      stderr.write(hasSteps ? `${clear}\n` : clear);
    },
  };
}
