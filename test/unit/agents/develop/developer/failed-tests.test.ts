import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { extractFailures } from '../../../../../agents/develop/developer/failures.ts';
import { compareWithBaseline } from '../../../../../agents/develop/developer/workbench.ts';
import { evaluateTestRun } from '../../../../../agents/repository/testing/report.ts';
import { formatTestResults } from '../../../../../agents/repository/testing/summary.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const SUITE = { folder: '', argv: ['make', 'test'], shown: 'make test', because: 'Makefile' };

/** Returns the items below the table of a pull request. */
function listNamed(after: string, before = after): string[] {
  const run = (output: string) => evaluateTestRun({ exitCode: 1, output, timedOut: false }, maskSecrets);
  const { report, output } = run(before);
  const baseline = { folder: '', command: SUITE.shown, report, failures: extractFailures(output) };
  const { tests } = compareWithBaseline([{ suite: SUITE, ...run(after), why: '', lacking: [] }], [baseline]);
  const lines = formatTestResults(tests, [], maskSecrets).split('\n');
  return lines.flatMap((line) => (line.startsWith('- ') ? line.slice(2) : []));
}

const toTap = (...names: string[]) =>
  `${names.map((name, at) => `not ok ${at + 1} - ${name}\n`).join('')}# tests ${names.length}\n# fail ${names.length}`;

const RUNNERS: Readonly<Record<string, readonly [output: string, name: string]>> = {
  node: [
    '▶ api\n  ✖ GET /a/b waits 5 s (1.2ms)\n✖ api (2ms)\nℹ tests 1\nℹ fail 1\n\n✖ failing tests:\n\n✖ GET /a/b waits 5 s (1.2ms)',
    'GET /a/b waits 5 s',
  ],
  TAP: ['not ok 1 - later # TODO\nnot ok 2 - sum\n# tests 2\n# fail 1', 'sum'],
  jest: ['FAIL src/a.test.js\n  ● Console\n  ● math › sum\nTests: 1 failed, 1 total', 'math › sum'],
  vitest: ['   × sum 4ms\n FAIL  a.test.js > math > sum\n Tests  1 failed (1)', 'a.test.js > math > sum'],
  mocha: ['  math\n    1) sum\n  0 passing (4ms)\n  1 failing\n\n  1) math\n       sum:', 'sum'],
  pytest: ['ERROR no database\nFAILED a.py::test_sum[1] - assert "data"\n1 failed in 0.1s', 'a.py::test_sum[1]'],
  unittest: ['FAIL: test_sum (a.A.test_sum)\nRan 1 test in 0.1s\nFAILED (failures=1)', 'test_sum (a.A.test_sum)'],
  cargo: [
    'test a::sum ... FAILED\ntest result: FAILED. 0 passed; 1 failed; 0 ignored; 0 measured; 0 filtered out',
    'a::sum',
  ],
  rspec: ['  1) Math sums\n1 example, 1 failure\nrspec ./a_spec.rb:3 # Math sums', 'Math sums'],
};

suite('developer / failing tests', () => {
  for (const [runner, [output, name]] of Object.entries(RUNNERS))
    test(`${runner}: the test is named once, without its message`, () => {
      assert.deepEqual(listNamed(output), [`\`${name}\``]);
    });

  test('five are named, those that fail only with the change first, and the others are counted', () => {
    const old = [...'abcdef'];
    assert.deepEqual(listNamed(toTap(...old, 'new'), toTap(...old)), [
      '`new`',
      '`a`',
      '`b`',
      '`c`',
      '`d`',
      'and 2 more',
    ]);
  });

  test('an output without names gets no list', () => {
    assert.deepEqual(listNamed('ERROR: cannot connect\n1 failed in 0.1s'), []);
  });

  test('a name stays short code, closes no issue and shows no key', () => {
    const key = `ghp_${'a1B2'.repeat(9)}`;
    const [marked = '', closing = '', secret = '', long = ''] = listNamed(
      toTap('a` @ada <img src=x> `b', 'fixes #7', key, 'long '.repeat(100)),
    );
    assert.match(marked, /^(`{2,}).*img.*\1$/);
    assert.doesNotMatch(closing, /fixes #7/);
    assert.ok(!secret.includes(key), secret);
    assert.ok(long.startsWith('`long') && long.length <= 152, long);
  });
});
