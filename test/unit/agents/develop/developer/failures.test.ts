import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { extractFailures, findNewFailures } from '../../../../../agents/develop/developer/failures.ts';
import { compareWithBaseline } from '../../../../../agents/develop/developer/workbench.ts';
import { evaluateTestRun } from '../../../../../agents/repository/testing/report.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

interface Case {
  readonly before: string;
  /** The same tests fail in another run. */
  readonly again: string;
  /** Another test fails as well. */
  readonly worse: string;
}

const RUNNERS: Readonly<Record<string, Case>> = {
  node: {
    before: '✔ a (1.2ms)\n✖ sum (0.9ms)\nℹ fail 1\n\n✖ failing tests:\n\ntest at sum.test.js:5:1\n✖ sum (0.9ms)',
    again:
      '✔ a (3ms)\n✔ b (3ms)\n✖ sum (12.25ms)\nℹ fail 1\n\n✖ failing tests:\n\ntest at sum.test.js:7:1\n✖ sum (12.25ms)',
    worse: '✖ a (1.2ms)\n✖ sum (0.9ms)\nℹ fail 2',
  },
  TAP: { before: 'not ok 1 - sum', again: 'ok 1 - mean\nnot ok 2 - sum', worse: 'not ok 1 - mean\nnot ok 2 - sum' },
  jest: {
    before: '\u001b[31mFAIL\u001b[0m src/a.test.js (5.1 s)\n  ✕ sum (5 ms)',
    again: 'FAIL src/a.test.js\n  ✕ sum (1 ms)',
    worse: 'FAIL src/a.test.js\n  ✕ sum (1 ms)\n  ✕ mean (1 ms)',
  },
  mocha: { before: '  1) sum', again: '  2) sum', worse: '  1) mean\n  2) sum' },
  pytest: {
    before: 'FAILED test_a.py::test_sum - assert 1 == 2\n== 1 failed in 0.10s ==',
    again: 'FAILED test_a.py::test_sum - assert 1 == 2\n== 1 failed, 3 passed in 0.31s ==',
    worse: 'FAILED test_a.py::test_sum - assert 1 == 2\nFAILED test_b.py::test_mean - assert 1 == 2',
  },
  unittest: {
    before: 'FAIL: test_sum (a.A)\nERROR: test_b (a.A)\nFAILED (failures=1, errors=1)',
    again: 'FAIL: test_sum (a.A)\nFAILED (failures=1)',
    worse: 'FAIL: test_sum (a.A)\nERROR: test_mean (a.A)\nFAILED (failures=1, errors=1)',
  },
  go: {
    before: '--- FAIL: TestSum (0.00s)\nFAIL\nFAIL\texample.org/a\t0.003s',
    again: '--- FAIL: TestSum (0.01s)\nFAIL\nFAIL\texample.org/a\t0.012s',
    worse: '--- FAIL: TestSum (0.00s)\n--- FAIL: TestMean (0.00s)\nFAIL',
  },
  cargo: {
    before: 'test a::sum ... FAILED\ntest result: FAILED. 0 passed; 1 failed',
    again: 'test a::mean ... ok\ntest a::sum ... FAILED\ntest result: FAILED. 1 passed; 1 failed',
    worse: 'test a::mean ... FAILED\ntest a::sum ... FAILED',
  },
  'a runner that is not there': {
    before: 'sh: 1: vitest: not found',
    again: 'sh: 1: vitest: not found',
    worse: '/tmp/a/b.js:3\nSyntaxError: Unexpected token',
  },
};

suite('developer / failures', () => {
  for (const [runner, { before, again, worse }] of Object.entries(RUNNERS)) {
    test(`${runner}: known failures are recognised, and new ones reported`, () => {
      assert.deepEqual(findNewFailures(again, extractFailures(before)), []);
      assert.equal(
        findNewFailures(worse, extractFailures(before)).length,
        runner === 'a runner that is not there' ? 2 : 1,
      );
    });
  }

  const SUITE = { folder: '', argv: ['npm', 'test'], shown: 'npm test', because: 'package.json' };
  const why = 'the tests ended with 1';
  const ran = (output: string, exitCode = 1) => {
    const outcome = evaluateTestRun({ exitCode, output, timedOut: false }, maskSecrets);
    return { suite: SUITE, ...outcome, why, lacking: [] };
  };
  const whyWorse = (before: string, after: string, exitCodes: readonly [number, number] = [1, 1]) => {
    const { report, output } = ran(before, exitCodes[0]);
    const failures = report.end === 'passed' ? [] : extractFailures(output);
    const baseline = [{ folder: '', command: SUITE.shown, report, failures }];
    return compareWithBaseline([ran(after, exitCodes[1])], baseline).worse[0]?.why;
  };

  test('a change is not worse if only known failures occur; otherwise the new ones are listed', () => {
    assert.equal(whyWorse('not ok 1 - sum\n# tests 1\n# fail 1', 'not ok 3 - sum\n# tests 3\n# fail 1'), undefined);
    const worse = whyWorse(
      'not ok 1 - sum\n# tests 1\n# fail 1',
      'not ok 1 - mean\nnot ok 2 - sum\n# tests 2\n# fail 2',
    );
    assert.match(worse ?? '', /New failures:\nnot ok - mean\n$/);
    assert.equal(whyWorse('1 passed in 0.1s', '1 failed in 0.1s', [0, 1]), why);
  });

  test('a change after which no test runs is worse, unless none ran before it either', () => {
    const [one, none] = ['1 passed in 0.1s', 'no tests ran in 0.1s'];
    assert.match(whyWorse(one, none, [0, 5]) ?? '', /no test ran.* 1 ran/);
    assert.match(whyWorse(one, 'all is well', [0, 0]) ?? '', /reports no test count/);
    assert.equal(whyWorse(none, none, [5, 5]), undefined);
    assert.equal(whyWorse(none, '1 failed in 0.1s', [5, 1]), why);
  });

  test('a package missing before the change is ignored; one that only the change needs is not', () => {
    const missing = '/usr/bin/python3: No module named pytest';
    assert.equal(whyWorse(missing, missing), undefined);
    assert.equal(whyWorse('1 passed in 0.1s', "ModuleNotFoundError: No module named 'x'", [0, 1]), why);
  });
});
