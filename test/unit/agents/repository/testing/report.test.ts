import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { evaluateTestRun, findMissingDependency } from '../../../../../agents/repository/testing/report.ts';
import { formatTestReport, formatTestResults } from '../../../../../agents/repository/testing/summary.ts';
import { PROGRAM_NOTE } from '../../../../../roles/ports/code/workspace.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

/** Closing lines as the runners print them, with their exit code and the resulting text. */
const OUTPUTS: readonly (readonly [what: string, exitCode: number, output: string, told: string])[] = [
  [
    'node, spec',
    1,
    'ℹ tests 4\nℹ suites 1\nℹ pass 1\nℹ fail 1\nℹ cancelled 0\nℹ skipped 1\nℹ todo 1\nℹ duration_ms 271.859379\n\n✖ failing tests:\n',
    '**2 ran: 1 passed, 1 failed, 2 skipped**',
  ],
  [
    'rspec, a file that does not load',
    1,
    'An error occurred while loading ./a_spec.rb.\nLoadError:\n  cannot load such file -- idn\n0 examples, 0 failures, 1 error occurred outside of examples',
    '**tests could not start**: `LoadError: cannot load such file -- idn`',
  ],
  ['node, no file', 0, 'ℹ tests 0\nℹ suites 0\nℹ pass 0\nℹ fail 0\nℹ cancelled 0', '**no test ran**'],
  [
    'node, a file without tests that imitates closing lines',
    0,
    'ℹ tests 5\nℹ pass 5\n✔ a.test.mjs (312.802688ms)\nℹ tests 1\nℹ suites 0\nℹ pass 1\nℹ fail 0\nℹ cancelled 0\nℹ skipped 0\nℹ todo 0',
    '**no test ran** (5 ran: 5 passed, 0 failed)',
  ],
  [
    'node, TAP of a file without tests',
    0,
    'TAP version 13\n# Subtest: /work/a.test.mjs\nok 1 - /work/a.test.mjs\n  ---\n  duration_ms: 466.8\n  ...\n1..1\n# tests 1\n# suites 0\n# pass 1\n# fail 0',
    '**no test ran**',
  ],
  ['tape', 0, '1..1\n# tests 1\n# pass  1\n\n# ok', '1 ran: 1 passed, 0 failed'],
  [
    'pytest',
    1,
    'FsxXE.      [100%]\n1 failed, 1 passed, 1 skipped, 1 xfailed, 1 xpassed, 1 error in 0.16s',
    '**4 ran: 2 passed, 2 failed, 2 skipped**',
  ],
  ['pytest, with its bars', 0, '============== 1 passed in 0.03s ===============', '1 ran: 1 passed, 0 failed'],
  ['pytest, after a minute', 0, '===== 12 passed, 3 warnings in 75.10s (0:01:15) =====', '12 ran: 12 passed, 0 failed'],
  ['pytest without tests', 5, '============================ no tests ran in 0.04s =====', '**no test ran**'],
  [
    'pytest, an import that fails',
    2,
    "E   ImportError: cannot import name 'berth' from 'berth' (/work/berth.py)\nERROR tests/test_berth.py\n!!!!!! Interrupted: 1 error during collection !!!!!!\n1 error in 0.16s",
    "**tests could not start**: `ImportError: cannot import name 'berth' from 'berth' (/work/berth.py)`",
  ],
  [
    'pytest is not installed',
    1,
    '/usr/bin/python3: No module named pytest',
    '**tests could not run**: `pytest` is missing',
  ],
  [
    'unittest',
    1,
    'Ran 5 tests in 0.001s\n\nFAILED (failures=1, errors=1, skipped=1, expected failures=1)',
    '**3 ran: 1 passed, 2 failed, 2 skipped**',
  ],
  ['unittest without tests', 0, 'Ran 0 tests in 0.000s\n\nOK', '**no test ran**'],
  ['unittest of Python 3.12 without tests', 5, 'Ran 0 tests in 0.000s\n\nNO TESTS RAN', '**no test ran**'],
  [
    'jest',
    1,
    'Test Suites: 1 failed, 1 total\nTests:       1 failed, 1 skipped, 1 passed, 3 total\nSnapshots:   0 total',
    '**2 ran: 1 passed, 1 failed, 1 skipped**',
  ],
  ['jest without tests', 1, 'No tests found, exiting with code 1\nRun with `--passWithNoTests`', '**no test ran**'],
  [
    'vitest',
    1,
    ' Test Files  1 failed (1)\n      Tests  1 failed | 1 passed | 1 skipped (3)\n   Start at  07:50:28',
    '**2 ran: 1 passed, 1 failed, 1 skipped**',
  ],
  ['vitest without tests', 1, 'No test files found, exiting with code 1\n\nfilter: none', '**no test ran**'],
  ['mocha', 1, '  1 passing (8ms)\n  1 pending\n  1 failing\n', '**2 ran: 1 passed, 1 failed, 1 skipped**'],
  ['tap 16', 1, '  1 passing (404.055ms)\n  1 failing\n', '**2 ran: 1 passed, 1 failed**'],
  ['tap 21', 1, '# { total: 2, pass: 1, fail: 1 }\n', '**2 ran: 1 passed, 1 failed**'],
  ['ava', 0, '  2 tests passed\n  1 test skipped\n', '2 ran: 2 passed, 0 failed, 1 skipped'],
  ['bun', 1, ' 1 pass\n 1 skip\n 1 fail\n 2 expect() calls\n', '**2 ran: 1 passed, 1 failed, 1 skipped**'],
  ['tap 21, skipping', 0, '# { total: 2, pass: 1, skip: 1 }', '1 ran: 1 passed, 0 failed, 1 skipped'],
  ['playwright', 0, '  2 skipped\n  1 passed (1.2m)', '1 ran: 1 passed, 0 failed, 2 skipped'],
  ['deno', 0, 'ok | 1 passed (2 steps) | 0 failed | 2 ignored (5ms)', '1 ran: 1 passed, 0 failed, 2 skipped'],
  [
    'nextest',
    100,
    '     Summary [   0.004s] 3 tests run: 2 passed, 1 failed, 4 skipped',
    '**3 ran: 2 passed, 1 failed, 4 skipped**',
  ],
  ['phpunit, skipping', 0, 'Tests: 3, Assertions: 2, Skipped: 1.', '2 ran: 2 passed, 0 failed, 1 skipped'],
  [
    'minitest, skipping',
    0,
    '3 runs, 4 assertions, 0 failures, 0 errors, 1 skips',
    '2 ran: 2 passed, 0 failed, 1 skipped',
  ],
  ['ExUnit, skipping', 0, '3 tests, 0 failures, 1 skipped', '2 ran: 2 passed, 0 failed, 1 skipped'],
  [
    'dotnet, skipping',
    0,
    'Passed!  - Failed:     0, Passed:     2, Skipped:     1, Total:     3, Duration: 4 ms - a.dll (net9.0)',
    '2 ran: 2 passed, 0 failed, 1 skipped',
  ],
  ['mocha without tests', 1, '\nError: No test files found: "none"', '**no test ran**'],
  [
    'cargo, with documentation that has no tests',
    0,
    'running 3 tests\ntest result: ok. 2 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.00s\n\n   Doc-tests r\n\nrunning 0 tests\n\ntest result: ok. 0 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out; finished in 0.00s',
    '2 ran: 2 passed, 0 failed, 1 skipped',
  ],
  [
    'cargo, code that does not compile',
    101,
    'error[E0308]: mismatched types\nerror: could not compile `r` (lib) due to 1 previous error',
    '**tests could not start**: `error[E0308]: mismatched types`',
  ],
  [
    'maven, two modules',
    0,
    '[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 0.03 s - in ATest\n[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0\n[WARNING] Tests run: 3, Failures: 0, Errors: 0, Skipped: 1',
    '4 ran: 4 passed, 0 failed, 1 skipped',
  ],
  ['phpunit', 1, 'Tests: 3, Assertions: 3, Failures: 1.', '**3 ran: 2 passed, 1 failed**'],
  ['rspec', 0, '3 examples, 0 failures, 1 pending', '2 ran: 2 passed, 0 failed, 1 skipped'],
  ['minitest', 0, '3 runs, 4 assertions, 0 failures, 0 errors, 0 skips', '3 ran: 3 passed, 0 failed'],
  ['ExUnit', 0, '5 doctests, 3 tests, 0 failures', '8 ran: 8 passed, 0 failed'],
  [
    'dotnet',
    0,
    'Passed!  - Failed:     0, Passed:     3, Skipped:     0, Total:     3, Duration: 4 ms - a.dll (net9.0)',
    '3 ran: 3 passed, 0 failed',
  ],
  ['a shell without the runner', 127, 'sh: 1: vitest: not found', '**tests could not run**: `vitest` is missing'],
  ['something else', 0, 'done', '**not counted**: exit code 0, but the output does not say how many tests ran'],
  [
    'a coverage threshold',
    1,
    '3 passed in 0.10s\nFAIL Required coverage of 90% not reached',
    '3 ran: 3 passed, 0 failed, but **exit code 1**',
  ],
  [
    'a command that hides failures',
    0,
    '  1 passing (8ms)\n  1 failing\n',
    '**failed**, though the exit code is 0 (2 ran: 1 passed, 1 failed)',
  ],
];

const resultOf = (exitCode: number, output: string, reports?: string) => ({
  exitCode,
  output,
  timedOut: false,
  ...(reports !== undefined && { reports }),
});

suite('developer / test results', () => {
  for (const [what, exitCode, output, told] of OUTPUTS) {
    test(`${what}: ${told.slice(0, 70)}`, () =>
      assert.equal(
        formatTestReport(evaluateTestRun(resultOf(exitCode, output), maskSecrets).report, maskSecrets),
        told,
      ));
  }

  test('a run that exceeds a limit never passes', () => {
    const passed = { exitCode: null, output: '3 passed in 0.10s', timedOut: true };
    assert.equal(evaluateTestRun(passed, maskSecrets).report.end, 'late');
    assert.equal(evaluateTestRun({ ...passed, timedOut: false, over: 'memory' }, maskSecrets).report.end, 'over');
  });

  const HEAD = '<?xml version="1.0" encoding="utf-8"?>';
  const PYTEST = `${HEAD}<testsuites><testsuite name="pytest" errors="0" failures="0" skipped="1" tests="3" time="0.042"><testcase classname="a" name="b" /></testsuite></testsuites>`;
  test('a JUnit report takes precedence over the output', () => {
    const { report } = evaluateTestRun(resultOf(0, '900 passed in 0.01s', PYTEST), maskSecrets);
    assert.deepEqual(report, { end: 'passed', counts: { passed: 2, failed: 0, skipped: 1 }, exitCode: 0 });
    const none = PYTEST.replace('tests="3"', 'tests="0"').replace('skipped="1"', 'skipped="0"');
    assert.equal(evaluateTestRun(resultOf(0, '900 passed in 0.01s', none), maskSecrets).report.end, 'none');
  });

  test('reports are summed, without counting inner suites twice or anything that a test printed', () => {
    const printed = '<system-out><![CDATA[<testsuite tests="70">]]></system-out><!-- <testsuite tests="70"> -->';
    const outer = `<testsuite name="all" tests="4" failures="1"><testsuite name="one" tests="4" failures="1">${printed}</testsuite></testsuite>`;
    const { report } = evaluateTestRun(
      resultOf(1, '', `${PYTEST}\n${HEAD}${outer}${HEAD}<testsuite tests="2"/>`),
      maskSecrets,
    );
    assert.deepEqual(report.counts, { passed: 7, failed: 1, skipped: 1 });
  });

  test('Go tests are counted by their events, and the output leaves out passing tests', () => {
    const event = (fields: object) => JSON.stringify({ Time: '2026-12-21T07:48:17Z', ...fields });
    const of = (name: string, ...[action, text]: string[]) =>
      event({ Action: action, Package: 'example.org/g', Test: name, ...(text && { Output: text }) });
    const output = [
      ...[of('TestA', 'run'), of('TestA', 'output', '=== RUN   TestA\n'), of('TestA/one', 'pass')],
      ...[of('TestA', 'output', '--- FAIL: TestA (0.00s)\n'), of('TestA', 'fail')],
      ...[of('TestC', 'output', 'noise\n'), of('TestC', 'pass')],
      event({ Action: 'output', Package: 'example.org/g', Output: 'FAIL\texample.org/g\t0.039s\n' }),
      event({ Action: 'fail', Package: 'example.org/g' }),
    ].join('\n');
    const outcome = evaluateTestRun(resultOf(1, output), maskSecrets);
    assert.deepEqual(outcome.report, { end: 'failed', counts: { passed: 1, failed: 1, skipped: 0 }, exitCode: 1 });
    assert.equal(outcome.output, '--- FAIL: TestA (0.00s)\nFAIL\texample.org/g\t0.039s\n');
    const forged = [
      ...[of('TestForged', 'output', '--- PASS: TestForged (0.00s)\n'), of('TestForged', 'pass')],
      event({ Action: 'output', Package: 'example.org/g', Output: 'ok  \texample.org/g\t0.002s [no tests to run]\n' }),
      event({ Action: 'pass', Package: 'example.org/g' }),
    ].join('\n');
    assert.equal(evaluateTestRun(resultOf(0, forged), maskSecrets).report.end, 'none');
  });

  test('finds the missing program or package in messages of shells, interpreters and package managers', () => {
    const SAID = {
      'make: pytest: No such file or directory': 'pytest',
      '/usr/bin/env: ‘bash’: No such file or directory': 'bash',
      "E   ModuleNotFoundError: No module named 'requests.api'": 'requests.api',
      "Error: Cannot find module 'left-pad'": 'left-pad',
      "Error [ERR_MODULE_NOT_FOUND]: Cannot find package '@acme/a' imported from /work/a.js": '@acme/a',
      'a.go:2:8: no required module provides package github.com/google/uuid; to add it:': 'github.com/google/uuid',
      'go: go.mod requires go >= 1.30 (running go 1.26.8; GOTOOLCHAIN=local)': 'go >= 1.30',
      "Error: Cannot find module './sum.js'": undefined,
    };
    for (const [line, name] of Object.entries(SAID)) assert.equal(findMissingDependency(`a\n${line}\nb`), name, line);
  });

  test('megabytes that look like closing lines are parsed in linear time', () => {
    const evil = ['1 a, '.repeat(50_000), '<!--'.repeat(50_000), 'Tests: 1 a, '.repeat(50_000), '{"'.repeat(50_000)];
    const lines = Array.from({ length: 50_000 }, () => '1 failed, 1 failed, 1 failed in');
    const reports = '<testsuite tests="1"><![CDATA['.repeat(50_000);
    assert.equal(evaluateTestRun(resultOf(0, [...evil, ...lines].join('\n')), maskSecrets).report.end, 'uncounted');
    assert.equal(evaluateTestRun(resultOf(1, '', reports), maskSecrets).report.end, 'failed');
  });
});

suite('developer / test results in a pull request', () => {
  const passed = (count: number) => ({ end: 'passed', counts: { passed: count, failed: 0, skipped: 0 } }) as const;
  const run = { folder: '', command: 'npm test', before: passed(1), after: passed(2) };

  test('lists each command with its counts before and after the change', () => {
    assert.equal(
      formatTestResults([run, { ...run, folder: 'a|b' }], [], maskSecrets),
      [
        'These tests pass:\n\n| Tests | Before | With this change |\n|---|---|---|',
        '| `npm test` | 1 ran: 1 passed, 0 failed | 2 ran: 2 passed, 0 failed |',
        '| `npm test` in `a\\|b` | 1 ran: 1 passed, 0 failed | 2 ran: 2 passed, 0 failed |',
      ].join('\n'),
    );
  });

  const ENDS = [
    'failed',
    'none',
    'broken',
    'missing',
    'late',
    'over',
    'uncounted',
    'contradictory',
    'redefined',
    'left',
  ] as const;
  for (const end of ENDS) {
    test(`does not claim a pass if one command ended as "${end}"`, () => {
      const text = formatTestResults(
        [run, { ...run, after: { end, counts: { passed: 1, failed: 1, skipped: 0 } } }],
        ['x'],
        maskSecrets,
      );
      assert.doesNotMatch(text, /These tests pass/);
      assert.match(text, /Packages that could not be installed: `x`\.$/);
    });
  }

  test('names the commands that were left out, without denying that the others pass', () => {
    const text = formatTestResults(
      [run, { ...run, folder: 'b', before: { end: 'left' }, after: { end: 'left' } }],
      [],
      maskSecrets,
    );
    assert.match(text, /^\*\*Not everything .* was tested\.\*\*[\s\S]*in `b` \| \*\*not run/);
  });

  test('counts coloured results of members whose lines are mixed', () => {
    const lines = [
      'a test: ℹ tests 2',
      'b test: ℹ tests 3',
      'a test: ℹ pass 2',
      'b test: ℹ pass 3',
      'c test: \u001b[2m Tests \u001b[22m \u001b[32m4 passed\u001b[39m (4)',
    ];
    assert.deepEqual(evaluateTestRun(resultOf(0, lines.join('\n')), maskSecrets).report, { ...passed(9), exitCode: 0 });
  });

  test('without a test command, says so and how to set one', () => {
    assert.match(formatTestResults([], [], maskSecrets), /^\*\*No tests were run\*\*: .*`\.mindmesh\.yaml`/);
  });
});

test('developer / test report / counts are a lower bound if the sandbox truncated the output', () => {
  const result = { exitCode: 0, timedOut: false, output: '3 passed in 0.10s\n' };
  assert.equal(evaluateTestRun(result, maskSecrets).report.isPartial, undefined);
  assert.equal(evaluateTestRun({ ...result, isTruncated: true }, maskSecrets).report.isPartial, true);
});

test('developer / test report / a pull request names what the sandbox is missing, unless the change causes it', () => {
  const notes = ['The repository requires Node 20, but the tests ran on Node 26.'];
  const evaluate = (exitCode: number, output: string) =>
    evaluateTestRun({ exitCode, timedOut: false, output, notes }, maskSecrets).report;
  const [refused, passing] = [
    evaluate(1, 'Error: connect ECONNREFUSED 127.0.0.1:5432'),
    evaluate(0, '3 passed in 0.10s'),
  ];
  const format = (before: typeof refused, after: typeof refused) =>
    formatTestResults([{ folder: '', command: 'npm test', before, after }], [], maskSecrets);
  assert.match(format(refused, refused), /- The connection to 127.0.0.1:5432 was refused.*`tests`.*\n- .*Node 20/);
  assert.doesNotMatch(format(passing, refused), /was refused/);
  assert.doesNotMatch(format(passing, passing), /Node 20/);
});

test('developer / test report / a pull request names a replaced program also if its tests pass', () => {
  const notes = [`${PROGRAM_NOTE} /home/a/bin/cc, so it uses /usr/bin/cc as cc.`];
  const { report } = evaluateTestRun({ exitCode: 0, timedOut: false, output: '3 passed in 0.10s', notes }, maskSecrets);
  const text = formatTestResults(
    [{ folder: '', command: 'make test', before: report, after: report }],
    [],
    maskSecrets,
  );
  assert.match(text, /^These tests pass:.*About the test environment:.*as cc/s);
});
