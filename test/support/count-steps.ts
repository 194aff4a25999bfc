import { Session } from 'node:inspector/promises';
import { setFlagsFromString } from 'node:v8';

/**
 * Counts how often the code blocks that each of `runs` passes through are entered. This measures cost without a clock,
 * so a busy machine does not affect it. A search within V8 itself (a regular expression, `indexOf`) counts as one step.
 *
 * Call it before the measured code has run in this process. V8 counts only the calls of a function that it compiled
 * earlier, but all its blocks once it has compiled it again, which may happen between two runs.
 */
export async function countSteps(runs: readonly (() => void)[]): Promise<number[]> {
  // Optimised code counts fewer steps, and V8 optimises in the background, at any moment.
  setFlagsFromString('--no-turbofan --no-maglev');
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
    const steps: number[] = [];
    for (const run of runs) {
      run();
      // Reading the counts resets them.
      const { result } = await session.post('Profiler.takePreciseCoverage');
      const ranges = result.flatMap(({ functions }) => functions).flatMap((each) => each.ranges);
      steps.push(ranges.reduce((sum, { count }) => sum + count, 0));
    }
    return steps;
  } finally {
    session.disconnect();
    setFlagsFromString('--turbofan --maglev');
  }
}
