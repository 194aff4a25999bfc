import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { packagesOf, TELL_IMPORTS } from '../../../support/tell-imports.ts';

const READER = resolve(import.meta.dirname, '../../../../daemon/node/reader-thread.ts');

test('reader thread / loads no packages: schemas would double its memory and its start', async () => {
  const { stderr } = await promisify(execFile)(process.execPath, ['--import', TELL_IMPORTS, READER]);
  assert.match(stderr, /roles\/aggregator\/github\/normalize\.ts/);
  assert.deepEqual([...packagesOf(stderr)], []);
});
