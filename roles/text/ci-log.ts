import { stripTerminalCodes } from './terminal-codes.ts';

/** Longer lines are data, such as minified code. */
export const MAX_LOG_LINE_CHARS = 1_000;
/** The line that replaces a part of a log that is too large to keep. */
export const LOG_GAP = '[a part of the log was discarded because of its size]';

/** How test runners and compilers report a failure. The word "error" is not enough: passing tests print it too. */
const FAILURE_PATTERNS: readonly RegExp[] = [
  // Go
  /--- FAIL: /,
  /^(?:panic: |fatal error: |WARNING: DATA RACE|\S+\.go:\d+:\d+: )/,
  // pytest and unittest
  /^E {3}/,
  /^(?:FAILED|ERROR) \S+\.py\b|^(?:FAIL|ERROR): \w+ \([\w.]+\)/,
  // Rust, Gradle, GoogleTest
  /^thread '.*panicked at /,
  /^failures:$| FAILED$|^\[ {2}FAILED {2}\]/,
  // Maven
  /<<< (?:FAILURE|ERROR)!/,
  /^\[ERROR\] (?:Failures:|Errors:|Failed to execute goal|\S+:\[\d+,\d+\])|^\* What went wrong:/,
  // TAP, Node, Jest, Vitest, Mocha, RSpec, PHPUnit, .NET
  /^ *not ok \d(?!.*# (?:TODO|SKIP))/,
  /^ *(?:\u2716 |\u25cf (?!Console)|FAIL\s+\S)/,
  /^\u2716 failing tests:|^ *\d+ failing$|^Failures:$|^There w\w+ \d+ failures?:|^ *Failed \S+ \[/,
  /^ *[\w.]*Assertion(?:Failed)?Error\b/,
  // Compilers and linters
  /^error\[E\d+\]|[\d)]: (?:fatal )?error\b|\berror TS\d+:|^ +\d+:\d+ +error /,
  /^(?:##\[error\](?!Process completed)|::error\b)/,
];

/** Returns a number for the kind of failure that a line reports; undefined if it reports none. */
export function classifyFailure(line: string): number | undefined {
  const start = line.slice(0, MAX_LOG_LINE_CHARS);
  const kind = FAILURE_PATTERNS.findIndex((pattern) => pattern.test(start));
  return kind < 0 ? undefined : kind;
}

/** Removes colours, and the time that Actions puts before each line. */
export function stripLogDecoration(log: string): string {
  return stripTerminalCodes(log.replaceAll(/^\uFEFF?\d{4}-\d\d-\d\dT[\d:.]+Z /gm, '')).replaceAll('\r\n', '\n');
}
