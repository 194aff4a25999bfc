import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { cacheByStamp, computeFileStamp } from '../../../../../daemon/node/config/file-stamp.ts';
import { waitFor } from '../../../../support/wait-for.ts';

const LATER = Date.now() + 3_600_000;

function newFile(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-stamp-'));
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, 'secret'), 'one');
  return join(dir, 'secret');
}

for (const [id, change] of Object.entries<(file: string) => void>({
  'written with the same length': (file) => writeFileSync(file, 'two'),
  'opened to others': (file) => chmodSync(file, 0o666),
  removed: (file) => rmSync(file),
  replaced: (file) => {
    writeFileSync(`${file}.new`, 'two');
    renameSync(`${file}.new`, file);
  },
})) {
  test(`config / stamp / changes when a file is ${id}`, async (t) => {
    const file = newFile(t);
    const before = computeFileStamp([file], LATER);
    assert.equal(computeFileStamp([file], LATER), before);
    await waitFor('the clock of files to move on', () => statSync(newFile(t)).ctimeMs > statSync(file).ctimeMs);
    change(file);
    assert.notEqual(computeFileStamp([file], LATER), before);
  });
}

test('config / stamp / a file that has just changed has none, and no stamp lasts more than 30 s', (t) => {
  const file = newFile(t);
  assert.equal(computeFileStamp([file], statSync(file).ctimeMs + 100), undefined);
  assert.notEqual(computeFileStamp([file], LATER), computeFileStamp([file], LATER + 30_000));
});

test('config / stamp / a reader reads again after a change, without a stamp and after a failure', async () => {
  const stamps = ['a', 'a', 'b', undefined, undefined, 'fails', 'b', 'b'];
  let stamp: string | undefined;
  let reads = 0;
  const read = cacheByStamp(
    () => stamp,
    async () => (stamp === 'fails' ? Promise.reject(new Error('unreadable')) : ++reads),
  );
  const results = [];
  for (stamp of stamps) results.push(await read().catch(() => 'failed'));
  assert.deepEqual(results, [1, 1, 2, 3, 4, 'failed', 5, 5]);
});
