/** Test counts of one run, or the sum of several. */
export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export interface Counted extends Counts {
  /** One of the runs found no tests, whatever the others found. */
  readonly hasEmptyRun: boolean;
}

interface Runner {
  /** Matches the first line of a run's closing summary. */
  readonly opens: RegExp;
  /** Matches further lines of the same summary. */
  readonly goesOn?: RegExp;
  /** One command prints several summaries: one per crate, module or project. */
  readonly isOneOfMany?: true;
}

/** Closing summaries by runner. The tests use real ones. */
const RUNNERS: Readonly<Record<string, Runner>> = {
  // https://nodejs.org/api/test.html#test-reporters, and tape
  node: { opens: /^(?:ℹ|#) tests +\d+$/, goesOn: /^(?:ℹ|#) (?:pass|fail|cancelled|skipped|todo) +\d+$/ },
  // https://docs.pytest.org/en/stable/how-to/output.html
  pytest: {
    opens:
      /^(?:=+ )?(?:no tests ran|\d+ [a-z]+(?: [a-z]+)?(?:, \d+ [a-z]+(?: [a-z]+)?)*) in \d+(?:\.\d+)?s(?: \([\d:]+\))?(?: =+)?$/,
  },
  // https://docs.python.org/3/library/unittest.html#command-line-interface
  unittest: {
    opens: /^Ran \d+ tests? in \d+(?:\.\d+)?s$/,
    goesOn: /^(?:OK|FAILED|NO TESTS RAN)(?: \([a-z =,\d]+\))?$/,
  },
  // https://jestjs.io/docs/cli
  jest: { opens: /^Tests: +(?:\d+ [a-z]+, )*\d+ total$/ },
  // https://vitest.dev/guide/reporters
  vitest: { opens: /^ *Tests +\d+ [a-z]+(?: \| \d+ [a-z]+)* \(\d+\)$/ },
  // https://mochajs.org/#spec
  mocha: { opens: /^ *\d+ passing \(\d+\w+\)$/, goesOn: /^ *\d+ (?:pending|failing)$/ },
  // https://playwright.dev/docs/test-reporters#line-reporter
  playwright: { opens: /^ *\d+ passed \(\d+(?:\.\d+)?m?s\)$/ },
  // https://bun.com/docs/test
  bun: { opens: /^ *\d+ pass$/, goesOn: /^ *\d+ (?:fail|skip|todo)$/ },
  // https://docs.deno.com/runtime/fundamentals/testing/
  deno: { opens: /^(?:ok|FAILED) \| \d+ passed (?:\(\d+ steps?\) )?\| \d+ failed/ },
  // https://doc.rust-lang.org/cargo/commands/cargo-test.html
  cargo: {
    opens: /^test result: (?:ok|FAILED)\. \d+ passed; \d+ failed; \d+ ignored; \d+ measured; \d+ filtered out/,
    isOneOfMany: true,
  },
  // https://nexte.st/docs/reporting/
  nextest: { opens: /^ *Summary \[ *[\d.]+s\] \d+ tests? run: / },
  // https://maven.apache.org/surefire/maven-surefire-plugin/
  maven: { opens: /^(?:\[\w+\] )?Tests run: \d+, Failures: \d+, Errors: \d+, Skipped: \d+$/, isOneOfMany: true },
  // https://docs.phpunit.de/en/12.0/textui.html
  phpunit: { opens: /^(?:OK(?:, but [a-z ,]+!)? \(\d+ tests?, \d+ assertions?\)|Tests: \d+, Assertions: \d+.*\.)$/ },
  // https://rspec.info/documentation/
  rspec: { opens: /^\d+ examples?, \d+ failures?(?:, \d+ [a-z ]+)*$/ },
  // https://github.com/minitest/minitest
  minitest: { opens: /^\d+ (?:runs|tests), \d+ assertions, \d+ failures, \d+ errors, \d+ skips$/ },
  // https://hexdocs.pm/ex_unit/ExUnit.html
  exunit: { opens: /^(?:\d+ (?:doctests?|property|properties), )*\d+ tests?, \d+ failures?(?:, \d+ [a-z]+)*$/ },
  // https://learn.microsoft.com/dotnet/core/tools/dotnet-test
  dotnet: { opens: /^(?:Passed|Failed|Skipped)! +- Failed: +\d+, Passed: +\d+, Skipped: +\d+,/, isOneOfMany: true },
};

type Kind = keyof Counts | 'ran';

const KINDS: Readonly<Record<string, Kind>> = {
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

const NUMBER_FIRST = /(\d+) +([a-z]+(?: run)?)/g;
const WORD_FIRST = /([A-Za-z][A-Za-z ]*?)(?:[:=] *| +)(\d+)/g;
/** Longer lines are not closing lines. */
const LINE_CHARS = 300;
/** Node counts a file without tests as one test named after the file. */
const FILE_AS_TEST = /^(?:✔|ok \d+ -) \S+\.[cm]?[jt]sx?(?: \([\d.]+ms\))?$/;

interface Run {
  readonly runner: string;
  readonly counts: Record<Kind, number>;
}

/** Sums the results that test runners report in this output; undefined if no line reports any. */
export function countsIn(output: string): Counted | undefined {
  const runs: Run[] = [];
  let files = 0;
  for (const line of output.split('\n')) {
    const text = line.length > LINE_CHARS ? '' : line.trimEnd();
    if (text === '') continue;
    if (FILE_AS_TEST.test(text)) files += 1;
    const last = runs.at(-1);
    if (last !== undefined && RUNNERS[last.runner]?.goesOn?.test(text) === true) {
      add(text, last.counts);
      if (last.runner === 'node' && / pass +\d+$/.test(text)) files = withoutFiles(last.counts, files);
      continue;
    }
    const runner = Object.keys(RUNNERS).find((name) => RUNNERS[name]?.opens.test(text));
    if (runner === undefined) continue;
    const counts = { ran: 0, passed: 0, failed: 0, skipped: 0 };
    add(text, counts);
    runs.push({ runner, counts });
  }
  return runs.length === 0 ? undefined : sumOf(runs);
}

function withoutFiles(counts: Run['counts'], files: number): 0 {
  counts.passed = Math.max(0, counts.passed - files);
  counts.ran = Math.max(0, counts.ran - files);
  return 0;
}

function add(line: string, counts: Run['counts']): void {
  const isWordFirst = /[A-Za-z][:=] *\d|^(?:ℹ|#) /.test(line) && !/^Tests: +\d+ [a-z]/.test(line);
  const pairs = [...line.matchAll(isWordFirst ? WORD_FIRST : NUMBER_FIRST)].map(([, one = '', other = '']) =>
    isWordFirst ? ([one, other] as const) : ([other, one] as const),
  );
  for (const [word, number] of pairs) {
    const kind = KINDS[word.toLowerCase().trim()];
    if (kind !== undefined) counts[kind] += Number(number);
  }
}

function sumOf(runs: readonly Run[]): Counted {
  const each = runs.map(({ runner, counts: { ran, passed, failed, skipped } }) => ({
    // Some runners report only the total and the exceptions.
    runner,
    passed: passed > 0 ? passed : Math.max(0, ran - failed - skipped),
    failed,
    skipped,
  }));
  const total = (kind: keyof Counts) => each.reduce((sum, counts) => sum + counts[kind], 0);
  const isEmpty = ({ runner, passed, failed }: (typeof each)[number]) =>
    passed + failed === 0 && RUNNERS[runner]?.isOneOfMany !== true;
  return {
    passed: total('passed'),
    failed: total('failed'),
    skipped: total('skipped'),
    hasEmptyRun: each.some(isEmpty),
  };
}
