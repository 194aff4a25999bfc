import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { goldenOf, RELEASES } from '../../scripts/rigs/surface/releases.ts';
import { startReadOnlyNode } from './old-node.ts';
import { askAll, type Told } from './told.ts';

/** The daemon may have to be built first, on a busy machine. */
const BUILD_MS = 300_000;

/** Old and new wording of text that a node formats for each response. Stored text never changes. */
const REWORDED = [
  ['nothing that waits now', 'no pending request'],
  ['It was understood as:', 'The product owner’s interpretation:'],
] as const;

const CASES = RELEASES.flatMap((release) => ['data directory', 'backup'].map((kept) => ({ release, kept })));

for (const { release, kept } of CASES) {
  test(`surface / ${kept} / this build opens that of ${release} and reports everything that it reported`, {
    timeout: BUILD_MS,
  }, async (t) => {
    const read = (name: string) => gunzipSync(readFileSync(join(goldenOf(release), name)));
    const json = REWORDED.reduce((text, [old, now]) => text.replaceAll(old, now), read('data-dir.json.gz').toString());
    const { since, told } = JSON.parse(json) as { since: string; told: Told };
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-old-data-'));
    let stop = async () => {};
    t.after(async () => {
      await stop();
      await rm(dir, { recursive: true, force: true });
    });
    const launcher = await releasedDaemon();
    const offline = (...args: readonly string[]) =>
      execFileSync(launcher.command, [...launcher.args, ...args, '--data-dir', join(dir, 'data'), '-o', 'json'], {
        cwd: dir,
        encoding: 'utf8',
      });
    if (kept === 'backup') offline('restore', join(goldenOf(release), 'backup.gz'));
    else execFileSync('tar', ['x', '-C', dir], { input: read('data-dir.tar.gz') });
    assert.deepEqual(JSON.parse(offline('check')).problems, []);
    const { child, socket } = await startReadOnlyNode(dir, launcher);
    stop = async () => {
      child.signal('SIGTERM');
      await child.exited;
    };
    const now = await askAll(socket, since);
    assert.deepEqual(Object.keys(now).sort(), Object.keys(told).sort());
    for (const [path, answer] of Object.entries(told)) {
      assert.partialDeepStrictEqual(now[path], answer, path);
    }
  });
}
