import { sumBy } from '#lib/sum.ts';
import type { TestReport, TestRun } from './report.ts';

/** Counts the tests that are skipped only with the change: new ones, or ones that it disables. */
export function countNewSkips(runs: readonly TestRun[]): number {
  return sumBy(runs, ({ before, after }) =>
    isCounted(before) ? Math.max(0, (after.counts?.skipped ?? 0) - (before.counts?.skipped ?? 0)) : 0,
  );
}

/** Whether any command ran more tests than without the change. */
export function hasRunMoreTests(runs: readonly TestRun[]): boolean {
  const countRun = ({ counts }: TestReport) => (counts?.passed ?? 0) + (counts?.failed ?? 0);
  return runs.some(({ before, after }) => countRun(after) > countRun(before));
}

function isCounted({ end }: TestReport): boolean {
  return end === 'passed' || end === 'failed' || end === 'none';
}
