import { plural } from '#lib/plural.ts';
import type { SuiteRun } from '../develop/developer/workbench.ts';
import type { TestSuite } from '../repository/testing/suite.ts';
import type { RunTests } from './run-tests.ts';
import { countOf, exceedsLimit, explainNoResult } from './runs.ts';
import type { Version } from './versions.ts';

/** Limits a run of the existing tests. A slower suite objects to nothing. */
export const MAX_SUITE_MS = 180_000;

/** What the existing tests say about a version. */
export type ExistingTests =
  { readonly why: string; readonly run: SuiteRun } | { readonly why?: undefined; readonly isUnfinished: boolean };

export function describeBreakage(tests: number): string {
  return `it passes, but that breaks ${plural(tests, 'existing test')}`;
}

/**
 * Any behaviour can be "fixed". If existing tests require it, it is intended. The base is judged with its own tests:
 * those of the change require the change.
 */
export async function runExistingTests(
  { files, tests = new Map() }: Version,
  commands: readonly TestSuite[],
  runTests: RunTests,
): Promise<ExistingTests> {
  let isUnfinished = false;
  for (const command of commands) {
    const run = await runTests(command, new Map([...files, ...tests]), MAX_SUITE_MS);
    const { end } = run.report;
    if (end === 'passed') continue;
    isUnfinished ||= exceedsLimit(run);
    if (end === 'late' && countOf(run).failed === 0) break;
    const before = await runTests(command, tests, MAX_SUITE_MS);
    const more = countOf(run).failed - countOf(before).failed;
    if (more > 0) return { why: describeBreakage(more), run };
    const problem = end === 'late' || end === before.report.end ? undefined : explainNoResult(run);
    if (problem !== undefined) return { why: `it passes, but the existing suite ${problem}`, run };
  }
  return { isUnfinished };
}
