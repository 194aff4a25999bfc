import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { compareSnapshots } from '../../../bench/soak/heap-growth.ts';

const PROGRAM = `
  const { writeHeapSnapshot } = require('node:v8');
  class Leaked { next = globalThis.kept; }
  class Collected {}
  writeHeapSnapshot('before');
  for (let i = 0; i < 5000; i++) [globalThis.kept, globalThis.last] = [new Leaked(), new Collected()];
  globalThis.last = undefined;
  writeHeapSnapshot('after');
`;

test('bench / soak / snapshots show the objects that a process kept, and not its garbage', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-heap-'));
  t.after(() => rm(dir, { recursive: true }));
  // A compilation in the background may still refer to garbage.
  await promisify(execFile)(process.execPath, ['--jitless', '--eval', PROGRAM], { cwd: dir });
  const { kinds } = await compareSnapshots(join(dir, 'before'), join(dir, 'after'));
  assert.equal(kinds.find(({ kind }) => kind === 'Leaked')?.count, 5_000);
  assert.ok((kinds.find(({ kind }) => kind === 'Collected')?.count ?? 0) <= 1);
});
