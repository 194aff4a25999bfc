import { runWithTimeout } from '#lib/timeout.ts';
import { errorMessage, hasCode } from '#protocols/errors.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { SYSTEM_TIMERS } from '../adapters/network/timers.ts';

/** Part of a node that is started and stopped. Steps start in order and stop in reverse. */
export interface LifecycleStep {
  readonly name: string;
  start?(): Promise<void> | void;
  /** Must settle on its own: after its timeout, the next step stops without waiting for it. */
  stop?(): Promise<void> | void;
}

/** Shutdown timeout for all steps together (W8). Kubernetes kills the process after 30 s. */
const STOP_TIMEOUT_MS = 25_000;
/** Minimum timeout of a step, however long the earlier ones took: the store, which closes last, must sync within it. */
const MIN_STEP_TIMEOUT_MS = 1_000;

export interface Lifecycle {
  /** If a step fails, stops those that had started and throws its error. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export function createLifecycle(
  steps: readonly LifecycleStep[],
  log: Logger,
  { stopMs = STOP_TIMEOUT_MS } = {},
): Lifecycle {
  const started: LifecycleStep[] = [];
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
 * Combines steps into one. They start in order and stop concurrently, because they share one timeout and each may need
 * all of it.
 */
export function combineSteps(name: string, steps: readonly Omit<LifecycleStep, 'name'>[]): LifecycleStep {
  const started: Omit<LifecycleStep, 'name'>[] = [];
  return {
    name,
    start: async () => {
      for (const step of steps) {
        started.push(step);
        await step.start?.();
      }
    },
    stop: async () => {
      const results = await Promise.allSettled(started.map(async (step) => step.stop?.()));
      const failed = results.find((result) => result.status === 'rejected');
      if (failed) throw failed.reason;
    },
  };
}

async function stopAll(started: LifecycleStep[], log: Logger, stopMs: number): Promise<void> {
  const deadline = performance.now() + stopMs;
  for (const step of started.splice(0).reverse()) {
    try {
      const ms = Math.round(Math.max(MIN_STEP_TIMEOUT_MS, deadline - performance.now()));
      const late = () => new Error(`timed out after ${ms} ms`);
      await runWithTimeout(async () => step.stop?.(), { ms, late }, SYSTEM_TIMERS);
    } catch (error) {
      log.warn({ step: step.name, problem: errorMessage(error) }, 'stop failed; continuing the shutdown');
    }
  }
}

/** Exit code after a second signal, as shells report SIGINT. */
const EXIT_INTERRUPTED = 130;

/**
 * Repeated signals of one kind within this time count as one: npm forwards to its script a signal that the terminal has
 * already sent (if sh is bash; dash swallows it). A larger value would ignore a deliberate second Ctrl-C.
 */
const SIGNAL_DEBOUNCE_MS = 500;

/**
 * Resolves with the reason to shut down: the first SIGINT or SIGTERM, or the exit of the parent process that holds the
 * IPC channel. A second signal exits at once, which is safe: nothing that was acknowledged depends on a graceful
 * shutdown.
 */
export function waitForShutdownSignal({ debounceMs = SIGNAL_DEBOUNCE_MS } = {}): Promise<string> {
  return new Promise((resolve) => {
    let firstRequest: { readonly why: string; readonly at: number } | undefined;
    const isRepeat = (why: string) => why === firstRequest?.why && performance.now() - firstRequest.at < debounceMs;
    const requestShutdown = (why: string) => {
      if (isRepeat(why)) return;
      if (firstRequest && why !== 'parent gone') process.exit(EXIT_INTERRUPTED);
      firstRequest ??= { why, at: performance.now() };
      resolve(why);
    };
    process.on('SIGINT', () => requestShutdown('SIGINT'));
    process.on('SIGTERM', () => requestShutdown('SIGTERM'));
    if (process.connected) process.once('disconnect', () => requestShutdown('parent gone'));
    // The channel must not keep a stopped process alive.
    process.channel?.unref();
  });
}

/**
 * Logs an uncaught error and exits: it is a bug that leaves an unknown state, so the next boot starts from the disk. A
 * failed write ends up here too (L8), because everything that waits for the log throws its error.
 */
export function exitOnUncaught(log: Logger): void {
  const onUncaught = (error: unknown) => {
    const phrase =
      hasCode(error, 'store-write-failed') || hasCode(error, 'disk-full')
        ? 'the disk failed; exiting'
        : 'uncaught error; exiting';
    log.error({ problem: errorMessage(error), ...(error instanceof Error && { stack: error.stack }) }, phrase);
    process.exit(1);
  };
  process.on('uncaughtException', onUncaught);
  process.on('unhandledRejection', onUncaught);
}

/** Exits after the node has stopped: libp2p leaves timers that would keep the process alive for another second. */
export function scheduleExit(): void {
  setTimeout(() => process.exit()).unref();
}
