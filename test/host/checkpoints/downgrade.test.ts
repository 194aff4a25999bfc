import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { recordTasks, writeRecordings } from './recording.ts';
import { RECORDED_RELEASES, runInRelease } from './release.ts';

const recordings = await recordTasks();

for (const release of RECORDED_RELEASES) {
  test(`host / checkpoints / ${release} finishes or restarts a task from every checkpoint of this version`, async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'mindmesh-recordings-'));
    t.after(() => rm(folder, { recursive: true }));
    const file = join(folder, 'checkpoints.json.gz');
    writeRecordings(file, recordings);
    const all = Object.entries(recordings).flatMap(([name, { checkpoints }]) =>
      checkpoints.map(({ step }) => `${name} ${step}\n`),
    );
    assert.equal(await runInRelease(release, 'finish', file), all.join(''));
  });
}
