import { hasCode, messageOf } from '../../protocols/errors.ts';
import type { Logger } from '../../roles/ports/runtime.ts';

/** Part of a node that is started and stopped. Steps start in order and stop in reverse. */
export interface Step {
  readonly name: string;
  start?(): Promise<void> | void;
  /** Must settle on its own: once its time is over, the next step stops without waiting for it. */
  stop?(): Promise<void> | void;
}

/** Time for all steps together (W8). Kubernetes kills the process after 30 s. */
const STOP_MS = 25_000;
/** Least time of one step, however long the steps before it took: the store, which closes last, must sync within it. */
const LEAST_STOP_MS = 1_000;

export interface Lifecycle {
  /** If a step fails, stops those that had started and throws its error. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export function createLifecycle(steps: readonly Step[], log: Logger, { stopMs = STOP_MS } = {}): Lifecycle {
  const started: Step[] = [];
  let stopping: Promise<void> | undefined;
  const stop = () => {
    stopping ??= stopAll(started, log, stopMs);
    return stopping;
  };
  return {
    stop,
    start: async () => {
      for (const step of steps) {
        try {
          started.push(step);
          await step.start?.();
        } catch (error) {
          log.debug({ step: step.name }, 'start failed');
          await stop();
          throw error;
        }
      }
    },
  };
}

/**
 * Combines steps into one. They start in order and stop at the same time, because each may need the whole time and they
 * share one budget.
 */
export function together(name: string, steps: readonly Omit<Step, 'name'>[]): Step {
  const started: Omit<Step, 'name'>[] = [];
  return {
    name,
    start: async () => {
      for (const step of steps) {
        started.push(step);
        await step.start?.();
      }
    },
    stop: async () => {
      const ends = await Promise.allSettled(started.map(async (step) => step.stop?.()));
      const failed = ends.find((end) => end.status === 'rejected');
      if (failed) throw failed.reason;
    },
  };
}

async function stopAll(started: Step[], log: Logger, stopMs: number): Promise<void> {
  const end = performance.now() + stopMs;
  for (const step of started.splice(0).reverse()) {
    try {
      await withDeadline(step.stop?.(), Math.max(LEAST_STOP_MS, end - performance.now()));
    } catch (error) {
      log.warn({ step: step.name, problem: messageOf(error) }, 'stop failed');
    }
  }
}

async function withDeadline(work: Promise<void> | void, ms: number): Promise<void> {
  if (work === undefined) return;
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`it took longer than ${Math.round(ms)} ms`)), ms);
  });
  await Promise.race([work, late]).finally(() => clearTimeout(timer));
}

/** Exit code after a second signal, as shells report SIGINT. */
const EXIT_INTERRUPTED = 130;

/**
 * Signals of one kind within this time count as one. npm forwards to its script a signal that the terminal has already
 * sent to it (if sh is bash; dash swallows it). With a larger value, people in a hurry press Ctrl-C more often.
 */
const ONE_ASKING_MS = 500;

/**
 * Resolves with the reason to stop: the first SIGINT or SIGTERM, or the end of the parent process that holds the other
 * end of the channel. A second signal exits at once, which is safe: nothing that was acknowledged depends on an orderly
 * end.
 */
export function untilAskedToLeave({ oneAskingMs = ONE_ASKING_MS } = {}): Promise<string> {
  return new Promise((resolve) => {
    let asked: { readonly why: string; readonly at: number } | undefined;
    const isRepeat = (why: string) => why === asked?.why && performance.now() - asked.at < oneAskingMs;
    const ask = (why: string) => {
      if (isRepeat(why)) return;
      if (asked && why !== 'parent gone') process.exit(EXIT_INTERRUPTED);
      asked ??= { why, at: performance.now() };
      resolve(why);
    };
    process.on('SIGINT', () => ask('SIGINT'));
    process.on('SIGTERM', () => ask('SIGTERM'));
    if (process.connected) process.once('disconnect', () => ask('parent gone'));
    // The channel must not keep a stopped process alive.
    process.channel?.unref();
  });
}

/**
 * Logs an uncaught error and ends the process: it is a bug that leaves an unknown state, so the next boot starts from
 * the disk. A failed write ends here too (L8), because everything that waits for the log throws its error.
 */
export function endOnUncaught(log: Logger): void {
  const end = (error: unknown) => {
    const phrase = hasCode(error, 'store-write-failed') || hasCode(error, 'disk-full') ? 'the disk failed' : 'uncaught';
    log.error({ problem: messageOf(error), ...(error instanceof Error && { stack: error.stack }) }, phrase);
    process.exit(1);
  };
  process.on('uncaughtException', end);
  process.on('unhandledRejection', end);
}

/** Ends the process of a node that has stopped: libp2p leaves timers that would keep it for another second. */
export function endSoon(): void {
  setTimeout(() => process.exit()).unref();
}
