import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { withTemporaryDirectory } from '../../../../../daemon/commands/review/temporary-directory.ts';

test('review command / removes the directories of killed commands, and no others', async () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), 'temporary-'));
  const running = await withTemporaryDirectory(parent.path, async (dir) => basename(dir));
  const { pid } = spawnSync('true');
  const killed = running.replace(`-${process.pid}-`, `-${pid}-`);
  const kept = [running, `mindmesh-review-0a1b2c3d-${pid}-inOtherContainer`, 'mindmesh-review-older'];
  for (const name of [killed, ...kept]) mkdirSync(join(parent.path, name, 'git'), { recursive: true });
  await withTemporaryDirectory(parent.path, async () => undefined);
  assert.deepEqual(readdirSync(parent.path).sort(), kept.sort());
});
