import assert from 'node:assert/strict';
import {
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import {
  MAX_RESULT_BYTES,
  MAX_RESULT_FILES,
  ResultDirectory,
} from '../../../../../daemon/commands/review/reuse/result-directory.ts';
import { computeDigest } from '../../../../../protocols/ids.ts';

const [FIRST = '', SECOND = ''] = ['first', 'second'].map((each) => computeDigest([each]));

function setUp(t: TestContext) {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-results-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const problems: string[] = [];
  const open = (secret = 'key') =>
    new ResultDirectory({ dir, secrets: [secret], onProblem: (line) => problems.push(line) });
  return { dir, problems, open, toFile: (fingerprint: string) => join(dir, `review-${fingerprint}.json`) };
}

test('result directory / ignores a foreign, renamed, linked, truncated or oversized file, and says why', (t) => {
  const { problems, open, toFile } = setUp(t);
  open().write(FIRST, 'result');
  assert.deepEqual(
    [open().read(FIRST, z.string()), open().read(SECOND, z.string()), problems],
    ['result', undefined, []],
  );
  const assertIgnored = (fingerprint: string, reason: RegExp, secret?: string) => {
    assert.equal(open(secret).read(fingerprint, z.string()), undefined);
    assert.match(problems.pop() ?? '', reason);
  };
  assertIgnored(FIRST, /another API key/, 'other');
  renameSync(toFile(FIRST), toFile(SECOND));
  assertIgnored(SECOND, /modified/);
  symlinkSync(toFile(SECOND), toFile(FIRST));
  assertIgnored(FIRST, /not a regular file/);
  truncateSync(toFile(SECOND), 20);
  assertIgnored(SECOND, /damaged/);
  truncateSync(toFile(SECOND), MAX_RESULT_BYTES + 1);
  assertIgnored(SECOND, /larger than/);
});

test('result directory / keeps the newest results within its limits, and leaves other files alone', (t) => {
  const { dir, problems, open, toFile } = setUp(t);
  writeFileSync(join(dir, 'review.json'), '[]');
  open().write(FIRST, 'oldest');
  utimesSync(toFile(FIRST), 1, 1);
  for (let i = 0; i < MAX_RESULT_FILES; i++) open().write(computeDigest([`${i}`]), 'newer');
  open().write(SECOND, 'x'.repeat(MAX_RESULT_BYTES));
  assert.match(problems.join(), /^Cannot save the result in .*: it is larger than/);
  assert.equal(open().read(FIRST, z.string()), undefined);
  assert.equal(readdirSync(dir).length, MAX_RESULT_FILES + 1);
  assert.ok(readdirSync(dir).includes('review.json'));
});
