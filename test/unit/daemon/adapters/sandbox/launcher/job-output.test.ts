import assert from 'node:assert/strict';
import { mkdtempDisposable, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { JobOutput } from '../../../../../../daemon/adapters/sandbox/launcher/job-output.ts';

const FOLLOW = { follow: true, signal: new AbortController().signal };

test('launcher / job output / that of a removed job is not found, so followers go on with the next attempt', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'mindmesh-output-'));
  const output = new JobOutput(join(dir.path, 'job'));
  await output.end();
  await rm(join(dir.path, 'job'));
  await assert.rejects(Array.fromAsync(output.read(FOLLOW)), { code: 'not-found' });
});
