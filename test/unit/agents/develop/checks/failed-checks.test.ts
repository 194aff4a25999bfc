import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortenFailedChecks } from '../../../../../agents/develop/checks/failed-checks.ts';
import { excerptLog, identifyFailures } from '../../../../../agents/develop/checks/log-excerpt.ts';
import { MAX_LOG_CHARS } from '../../../../../daemon/adapters/forges/shared/job-log-limit.ts';
import { sumBy } from '../../../../../lib/sum.ts';
import { LOG_GAP } from '../../../../../roles/text/ci-log.ts';
import { assertInPrompts, downloadLog, readFailedJobs } from '../../../../support/failed-jobs.ts';

const toWord = (i: number) => String(i).replaceAll(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));
/** No two lines are alike. */
const noise = (count: number) =>
  Array.from({ length: count }, (_, i) => `[ERROR] Error: ${toWord(i)} failed\n`).join('');
const goEvent = (Test: string, Output: string) =>
  `${JSON.stringify({ Action: 'output', Package: 'shop', Test, Output })}\n`;

// test/host/developer-ci-logs.test.ts runs the tools.
for (const [tool, output, expected] of [
  ['go test', '--- FAIL: TestTotal (0.00s)\n    cart_test.go:4: got 2, want 3', 'got 2, want 3'],
  [
    'go test -v',
    `=== RUN   TestCart/total\n    cart_test.go:4: got 2, want 3\n=== RUN   TestCart/error\n${noise(300)}    --- FAIL: TestCart/total (0.00s)`,
    'got 2, want 3',
  ],
  [
    'go test -json',
    `${goEvent('TestTotal', '    cart_test.go:4: got "2"\n')}${goEvent('TestRetry', noise(300))}${goEvent('TestTotal', '--- FAIL: TestTotal (0.00s)\n')}`,
    'got "2"',
  ],
  [
    'pytest',
    '>       assert 1 + 1 == 3\r\n\u001b[1m\u001b[31mE       assert (1 + 1) == 3\u001b[0m\r',
    '== 3\nE       assert (1 + 1) == 3',
  ],
  [
    'cargo',
    "thread 'total' (44) panicked at tests/cart.rs:1:22:\nassertion `left == right` failed\n  left: 2\n right: 3",
    'right: 3',
  ],
  [
    'Maven',
    '[\u001b[1;31mERROR\u001b[m] CartTest.total -- Time elapsed: 0.252 s <<< FAILURE!\njava.lang.AssertionError: expected:<3> but was:<2>',
    'but was:<2>',
  ],
  [
    'Node with TAP',
    'not ok 1 - total\n  ---\n  error: |-\n    Expected values to be strictly equal:\n    \n    2 !== 3',
    '2 !== 3',
  ],
  ['Node in a monorepo', 'packages/cart test: ✖ total (27.284318ms)\npackages/cart test:   2 !== 3', '2 !== 3'],
  ['tsc', `cart.ts(1,7): error TS2322: Type ${'a | '.repeat(9_000)}`, 'error TS2322'],
] as const) {
  test(`failed checks / a failure of ${tool} amid other errors is in the prompts`, async () => {
    const { text } = await readFailedJobs(
      [`${noise(300)}${output}\n${noise(5_000)}exit code 1`],
      'Summary\n'.repeat(500),
    );
    assertInPrompts(text, ['=== job0: failure', expected, 'exit code 1']);
  });
}

test('failed checks / of an unknown tool, a rare error is preferred to a frequent one', async () => {
  const retries = 'error: retry 1\n'.repeat(2_000);
  assertInPrompts((await readFailedJobs([`${retries}deploy: access denied\n${retries}`])).text, ['access denied']);
});

test('failed checks / a matrix shows each failure once, whatever the setup and timing of its jobs', async () => {
  const logs = [2, 2, 4, 2, 2, 5].map(
    (got, i) => `Runner ${i}\n${noise(50)}--- FAIL: TestTotal (0.${i}s)\n got ${got}\n${noise(900)}`,
  );
  const { text, caveats, readLog } = await readFailedJobs(logs);
  assert.deepEqual(text.match(/got \d|that of job\d/g), [
    'got 2',
    'that of job0',
    'got 4',
    'that of job0',
    'that of job0',
  ]);
  assertInPrompts(text, ['got 2', 'got 4', 'without details: job5']);
  assert.match(caveats.join(' '), /output of 1 failed check\. .* truncated/);
  assert.match((await readLog('job5')) ?? '', /got 5/);
  for (const maxChars of [50, 300, 1_000]) assert.ok(shortenFailedChecks(text, maxChars).length <= maxChars);
});

test('failed checks / an excerpt of an excerpt accounts for every line', () => {
  const lines = excerptLog(excerptLog(`${noise(500)}not ok 1\n${noise(500)}end`, 5_000), 500).split('\n');
  assert.equal(
    sumBy(lines, (line) => Number(/omitted: (\d+)/.exec(line)?.[1] ?? 1)),
    1_002,
  );
});

test('failed checks / the download of a huge log keeps whole lines of its start, its failures and its end', async () => {
  const line = `${'é '.repeat(500)}\n`;
  const filler = line.repeat((1.1 * MAX_LOG_CHARS.end) / line.length);
  const log = await downloadLog(
    `start\n${filler}\u001b[31mnot ok 1\n${filler}${'x'.repeat(MAX_LOG_CHARS.earlier)}\nend`,
  );
  assert.deepEqual(log.replaceAll(line, '').split('\n'), ['start', LOG_GAP, 'not ok 1', LOG_GAP, LOG_GAP, 'end']);
  assert.ok(log.length < MAX_LOG_CHARS.end + MAX_LOG_CHARS.earlier);
});

test('CI logs / a failure in no known format is kept, because it differs from the lines around it', () => {
  const noise = Array.from({ length: 1_500 }, (_, i) => `copied file ${i}`);
  for (const line of ['cp: cannot stat a.txt', 'run.sh: line 3: NAME: unbound variable', '< port = 80'])
    assert.ok(excerptLog([...noise, line, ...noise].join('\n'), 2_000).includes(line), line);
});

test('CI logs / a duration distinguishes failures only if it is part of their message', () => {
  const identify = (took: string, got: string) => identifyFailures(`--- FAIL: TestA (${took})\n  timeout was ${got}`);
  assert.equal(identify('0.1s', '30s'), identify('0.2s', '30s'));
  assert.notEqual(identify('0.1s', '30s'), identify('0.1s', '0s'));
});

test('failed checks / a log that is not available differs from an unknown job', async () => {
  const { readLog } = await readFailedJobs([undefined]);
  assert.deepEqual([await readLog('job0'), await readLog('job1')], ['', undefined]);
});
