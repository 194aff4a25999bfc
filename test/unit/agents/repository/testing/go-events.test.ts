import assert from 'node:assert/strict';
import { test } from 'node:test';
import { evaluateTestRun } from '../../../../../agents/repository/testing/report.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

/** What `go test -json ./...` prints, without times. */
const BUILD_FAILURE = [
  { ImportPath: 'example.org/depth', Action: 'build-output', Output: '# example.org/depth\n' },
  { ImportPath: 'example.org/depth', Action: 'build-output', Output: './depth.go:3:37: undefined: fathom\n' },
  { ImportPath: 'example.org/depth', Action: 'build-fail' },
  { Action: 'start', Package: 'example.org/depth' },
  { Action: 'output', Package: 'example.org/depth', Output: 'FAIL\texample.org/depth [build failed]\n' },
  { Action: 'fail', Package: 'example.org/depth', FailedBuild: 'example.org/depth' },
];

test('developer / Go / code that does not compile is broken, with the message of the compiler', () => {
  const output = BUILD_FAILURE.map((event) => JSON.stringify(event)).join('\n');
  assert.deepEqual(evaluateTestRun({ exitCode: 1, timedOut: false, output }, maskSecrets).report, {
    end: 'broken',
    detail: './depth.go:3:37: undefined: fathom',
    exitCode: 1,
  });
});

test('developer / Go / a skipped subtest is counted, although its test passes', () => {
  const ends = { 'TestA/one': 'pass', 'TestA/two': 'skip', TestA: 'pass', TestB: 'skip' };
  const output = Object.entries(ends)
    .map(([name, action]) => JSON.stringify({ Action: action, Package: 'example.org/depth', Test: name }))
    .join('\n');
  const { counts } = evaluateTestRun({ exitCode: 0, timedOut: false, output }, maskSecrets).report;
  assert.deepEqual(counts, { passed: 1, failed: 0, skipped: 2 });
});
