import { createContext, Script } from 'node:vm';
import { asObject } from '#lib/json.ts';

/** The longest that a pattern blocks the event loop. An ordinary one needs a hundredth of it for a batch of lines. */
const TIMEOUT_MS = 200;

const RUN = new Script('search()');
let context: { search?: () => number[] } | undefined;

/**
 * Returns where each line matches, or -1; undefined if the pattern takes too long. V8 backtracks, and only the timeout
 * of a script interrupts that.
 */
export function searchLines(pattern: RegExp, lines: readonly string[]): number[] | undefined {
  context ??= createContext({});
  context.search = () => lines.map((line) => line.search(pattern));
  const start = process.threadCpuUsage();
  try {
    // The timeout also expires on a throttled node, so the pattern is judged by its CPU time.
    while (process.threadCpuUsage(start).user / 1000 < TIMEOUT_MS / 2) {
      try {
        return RUN.runInContext(context, { timeout: TIMEOUT_MS });
      } catch (error) {
        if (asObject(error).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined;
      }
    }
    return undefined;
  } finally {
    context.search = undefined;
  }
}
