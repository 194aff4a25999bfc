import { truncate } from '#lib/truncate.ts';
import { TASK_PREFIX } from '../../repository/testing/runner-summaries.ts';
import { findNewFailures, listFailureLines } from './failures.ts';

export const MAX_NAMED_TESTS = 5;
export const MAX_TEST_NAME_CHARS = 150;

/**
 * Where the line of a failure has the name of its test. Many runners print a test in two of these forms, so only the
 * first form that occurs counts. No form includes the message, which may quote data.
 */
const NAME_FORMS: readonly RegExp[] = [
  // Vitest
  /^FAIL +(\S+ > .+)/,
  // Go, Node, Jest, Bun
  /^(?:--- FAIL:|[✖✗✘×✕]|\(fail\)) (.+)/,
  // TAP
  /^not ok \d+ (?:- )?(?!.*# TODO)(.+)/,
  // pytest
  /^(?:FAILED|ERROR) (\S+::.+?)(?: - .*)?$/,
  // unittest
  /^(?:FAIL|ERROR): (\w+ \([\w.]+\))/,
  // Cargo
  /^test (.+) \.\.\. FAILED$/,
  // Maven, Gradle, and their reports
  /^(?:\[ERROR\] )?(\S+) .*<<< (?:FAILURE|ERROR)!$/,
  /^(\S.* > .*) FAILED$/,
  /^FAILED (\S+):/,
  // RSpec
  /^rspec \S+ # (.+)/,
  // Jest with several files, Mocha, PHPUnit
  /^● (?!Console$)(.+)/,
  /^\d+\) (.+)/,
];
/** Above this line, Node also marks the suites of failed tests. */
const NODE_HEADING = '✖ failing tests:';
const DURATION = / [([]?\d+(?:\.\d+)? ?m?s[)\]]?$/;
const MAX_LINE_CHARS = 1_000;

/**
 * Returns the names of the first tests that failed, starting with those that did not fail before. They are untrusted.
 * @param count how many failed, according to the runner
 * @param known the failures without the change
 */
export function nameFailedTests(output: string, count: number, known: readonly string[] = []): string[] {
  const lines = listFailureLines(output.split(NODE_HEADING).at(-1) ?? '')
    .map((line) => ({ line, isKnown: findNewFailures(line, known).length === 0 }))
    .sort((a, b) => Number(a.isKnown) - Number(b.isKnown))
    .map(({ line }) => line.slice(0, MAX_LINE_CHARS).replace(TASK_PREFIX, '').trim().replace(DURATION, ''));
  const form = NAME_FORMS.find((each) => lines.some((line) => each.test(line)));
  const names = new Set(lines.flatMap((line) => form?.exec(line)?.[1] ?? []));
  return [...names].slice(0, Math.min(count, MAX_NAMED_TESTS)).map((name) => truncate(name, MAX_TEST_NAME_CHARS));
}
