import { sumBy } from '#lib/sum.ts';

/** Test counts of one run, or the sum of several. */
export interface TestCounts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export interface TestTotals extends TestCounts {
  /** One of the runs found no tests, whatever the others found. */
  readonly hasEmptyRun: boolean;
}

interface SummaryFormat {
  /** Matches the first line of a run's closing summary. */
  readonly firstLine: RegExp;
  /** Matches further lines of the same summary. */
  readonly continuation?: RegExp;
  /** Matches a line of the same summary directly above the first one. */
  readonly preamble?: RegExp;
  /** One command prints several summaries: one per crate, module or project. */
  readonly isOneOfMany?: true;
}

/** Closing summaries by runner. The tests use real ones. */
const RUNNERS: Readonly<Record<string, SummaryFormat>> = {
  // https://nodejs.org/api/test.html#test-reporters, and tape
  node: { firstLine: /^(?:ℹ|#) tests +\d+$/, continuation: /^(?:ℹ|#) (?:pass|fail|cancelled|skipped|todo) +\d+$/ },
  // https://docs.pytest.org/en/stable/how-to/output.html
  pytest: {
    firstLine:
      /^(?:=+ )?(?:no tests ran|\d+ [a-z]+(?: [a-z]+)?(?:, \d+ [a-z]+(?: [a-z]+)?)*) in \d+(?:\.\d+)?s(?: \([\d:]+\))?(?: =+)?$/,
  },
  // https://docs.python.org/3/library/unittest.html#command-line-interface
  unittest: {
    firstLine: /^Ran \d+ tests? in \d+(?:\.\d+)?s$/,
    continuation: /^(?:OK|FAILED|NO TESTS RAN)(?: \([a-z =,\d]+\))?$/,
  },
  // https://jestjs.io/docs/cli
  jest: { firstLine: /^Tests: +(?:\d+ [a-z]+, )*\d+ total$/ },
  // https://vitest.dev/guide/reporters
  vitest: { firstLine: /^ *Tests +\d+ [a-z]+(?: \| \d+ [a-z]+)* \(\d+\)$/ },
  // https://mochajs.org/#spec, and tap before version 18
  mocha: { firstLine: /^ *\d+ passing \([\d.]+\w+\)$/, continuation: /^ *\d+ (?:pending|failing)$/ },
  // https://github.com/avajs/ava/blob/main/docs/05-command-line.md
  ava: { firstLine: /^ *\d+ tests? (?:passed|failed)$/, continuation: /^ *\d+ tests? (?:skipped|todo)$/ },
  // https://node-tap.org/tap-format/
  tap: { firstLine: /^# \{ total: \d+(?:, [a-z]+: \d+)* \}$/ },
  // https://playwright.dev/docs/test-reporters#line-reporter
  playwright: { firstLine: /^ *\d+ passed \(\d+(?:\.\d+)?(?:m?s|m|h)\)$/, preamble: /^ *\d+ skipped$/ },
  // https://bun.com/docs/test
  bun: { firstLine: /^ *\d+ pass$/, continuation: /^ *\d+ (?:fail|skip|todo)$/ },
  // https://docs.deno.com/runtime/fundamentals/testing/
  deno: { firstLine: /^(?:ok|FAILED) \| \d+ passed (?:\(\d+ steps?\) )?\| \d+ failed/ },
  // https://doc.rust-lang.org/cargo/commands/cargo-test.html
  cargo: {
    firstLine: /^test result: (?:ok|FAILED)\. \d+ passed; \d+ failed; \d+ ignored; \d+ measured; \d+ filtered out/,
    isOneOfMany: true,
  },
  // https://nexte.st/docs/reporting/
  nextest: { firstLine: /^ *Summary \[ *[\d.]+s\] \d+ tests? run: / },
  // https://maven.apache.org/surefire/maven-surefire-plugin/
  maven: { firstLine: /^(?:\[\w+\] )?Tests run: \d+, Failures: \d+, Errors: \d+, Skipped: \d+$/, isOneOfMany: true },
  // https://docs.phpunit.de/en/12.0/textui.html
  phpunit: {
    firstLine: /^(?:OK(?:, but [a-z ,]+!)? \(\d+ tests?, \d+ assertions?\)|Tests: \d+, Assertions: \d+.*\.)$/,
  },
  // https://rspec.info/documentation/
  rspec: { firstLine: /^\d+ examples?, \d+ failures?(?:, \d+ [a-z ]+)*$/ },
  // https://github.com/minitest/minitest
  minitest: { firstLine: /^\d+ (?:runs|tests), \d+ assertions, \d+ failures, \d+ errors, \d+ skips$/ },
  // https://hexdocs.pm/ex_unit/ExUnit.html
  exunit: { firstLine: /^(?:\d+ (?:doctests?|property|properties), )*\d+ tests?, \d+ failures?(?:, \d+ [a-z]+)*$/ },
  // https://learn.microsoft.com/dotnet/core/tools/dotnet-test
  dotnet: { firstLine: /^(?:Passed|Failed|Skipped)! +- Failed: +\d+, Passed: +\d+, Skipped: +\d+,/, isOneOfMany: true },
};

type CountKind = keyof TestCounts | 'ran';

const KIND_BY_LABEL: Readonly<Record<string, CountKind>> = {
  tests: 'ran',
  test: 'ran',
  'tests run': 'ran',
  total: 'ran',
  runs: 'ran',
  examples: 'ran',
  example: 'ran',
  doctests: 'ran',
  doctest: 'ran',
  property: 'ran',
  properties: 'ran',
  pass: 'passed',
  passed: 'passed',
  passing: 'passed',
  xpassed: 'passed',

  fail: 'failed',
  failed: 'failed',
  failing: 'failed',
  failures: 'failed',
  failure: 'failed',
  cancelled: 'failed',
  error: 'failed',
  errors: 'failed',
  'unexpected successes': 'failed',
  invalid: 'failed',
  skip: 'skipped',
  skips: 'skipped',
  skipped: 'skipped',
  todo: 'skipped',
  pending: 'skipped',
  ignored: 'skipped',
  xfailed: 'skipped',
  'expected failures': 'skipped',
  incomplete: 'skipped',
  excluded: 'skipped',
};

const NUMBER_FIRST = /(\d+) +(?:tests? (?=passed|failed|skipped|todo))?([a-z]+(?: run)?)/g;
const LABEL_FIRST = /([A-Za-z][A-Za-z ]*?)(?:[:=] *| +)(\d+)/g;
/** Longer lines are not summary lines. */
const MAX_LINE_CHARS = 300;
/** Node counts a file without tests as one test named after the file. */
const FILE_AS_TEST = /^(?:✔|ok \d+ -) \S+\.[cm]?[jt]sx?(?: \([\d.]+ms\))?$/;

interface RunSummary {
  readonly runner: string;
  readonly counts: Record<CountKind, number>;
}

/** Sums the results that test runners report in this output; undefined if no line reports any. */
export function parseTestCounts(output: string): TestTotals | undefined {
  const runs = parseSummaries(output);
  return runs.length === 0 ? undefined : sumRuns(runs);
}

/** Counts the summaries of runners that print exactly one. */
export function countSummaries(output: string): number {
  return parseSummaries(output).filter(({ runner }) => RUNNERS[runner]?.isOneOfMany !== true).length;
}

function parseSummaries(output: string): RunSummary[] {
  const runs: RunSummary[] = [];
  let files = 0;
  const lines = separateTasks(output);
  for (const [at, line] of lines.entries()) {
    const text = line.length > MAX_LINE_CHARS ? '' : line.trimEnd();
    if (text === '') continue;
    if (FILE_AS_TEST.test(text)) files += 1;
    const last = runs.at(-1);
    if (last !== undefined && RUNNERS[last.runner]?.continuation?.test(text) === true) {
      addCounts(text, last.counts);
      if (last.runner === 'node' && / pass +\d+$/.test(text)) files = subtractFileTests(last.counts, files);
      continue;
    }
    const runner = Object.keys(RUNNERS).find((name) => RUNNERS[name]?.firstLine.test(text));
    if (runner === undefined) continue;
    const counts = { ran: 0, passed: 0, failed: 0, skipped: 0 };
    addCounts(text, counts);
    const above = lines[at - 1]?.slice(0, MAX_LINE_CHARS).trimEnd() ?? '';
    if (RUNNERS[runner]?.preamble?.test(above) === true) addCounts(above, counts);
    runs.push({ runner, counts });
  }
  return runs;
}

/** The prefixes that pnpm, Turborepo and Yarn add to the output of parallel scripts. */
export const TASK_PREFIX = /^(?:[\w@./-]+ (?:pre|post)?test[\w:-]*: |[\w@./-]+:test[\w:-]*: |\[[a-z@][\w@./-]*\]: )/;

/** Returns the lines of each script together, without their prefix. */
function separateTasks(output: string): string[] {
  const byTask = Map.groupBy(output.split('\n'), (line) => TASK_PREFIX.exec(line.slice(0, MAX_LINE_CHARS))?.[0] ?? '');
  return [...byTask].flatMap(([prefix, lines]) => lines.map((line) => line.slice(prefix.length)));
}

function subtractFileTests(counts: RunSummary['counts'], files: number): 0 {
  counts.passed = Math.max(0, counts.passed - files);
  counts.ran = Math.max(0, counts.ran - files);
  return 0;
}

function addCounts(line: string, counts: RunSummary['counts']): void {
  const isLabelFirst = /[A-Za-z][:=] *\d|^(?:ℹ|#) /.test(line) && !/: +\d+ [a-z]+(?:,|$| \()/.test(line);
  const pairs = [...line.matchAll(isLabelFirst ? LABEL_FIRST : NUMBER_FIRST)].map(([, one = '', other = '']) =>
    isLabelFirst ? ([one, other] as const) : ([other, one] as const),
  );
  for (const [label, number] of pairs) {
    const kind = KIND_BY_LABEL[label.toLowerCase().trim()];
    if (kind !== undefined) counts[kind] += Number(number);
  }
}

function sumRuns(runs: readonly RunSummary[]): TestTotals {
  const perRun = runs.map(({ runner, counts: { ran, passed, failed, skipped } }) => ({
    // Some runners report only the total and the exceptions.
    runner,
    passed: passed > 0 ? passed : Math.max(0, ran - failed - skipped),
    failed,
    skipped,
  }));
  const total = (kind: keyof TestCounts) => sumBy(perRun, (counts) => counts[kind]);
  const isEmpty = ({ runner, passed, failed }: (typeof perRun)[number]) =>
    passed + failed === 0 && RUNNERS[runner]?.isOneOfMany !== true;
  return {
    passed: total('passed'),
    failed: total('failed'),
    skipped: total('skipped'),
    hasEmptyRun: perRun.some(isEmpty),
  };
}
