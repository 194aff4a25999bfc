import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FailingWork } from '../../../../operator/health/failing-work.ts';
import { Follower } from '../../../../roles/background/follower.ts';
import { BACKOFF_CAP_MS } from '../../../../roles/policy/backoff.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';

class Recorder extends Follower {
  readonly done: string[] = [];
  broken = '';

  onCommit() {}
  protected async catchUp() {}

  add(key: string, delayMs?: number) {
    const work = async () => {
      if (key === this.broken) throw new Error('broken');
      this.done.push(key);
    };
    this.schedule(key, work, delayMs);
  }
}

async function startRecorder() {
  const runtime = manualRuntime();
  const failing = new FailingWork(runtime);
  const follower = new Recorder('cannot record', { ...runtime, log: failing.watch(runtime.log) });
  await follower.start();
  return { runtime, follower, listProblems: () => failing.concerns((text) => text).map(({ problem }) => problem) };
}

test('follower / a key runs once, after its newest delay, and not after a stop', async () => {
  const { runtime, follower } = await startRecorder();
  for (const [key, ms] of [
    ['a', 10],
    ['b', 20],
    ['a', 30],
    ['c', 0],
    ['c', 0],
    ['d', 100],
  ] as const)
    follower.add(key, ms);
  await runtime.advance(50);
  await follower.stop();
  follower.add('e');
  await runtime.advance(100);
  assert.deepEqual(follower.done, ['c', 'b', 'a']);
});

test('follower / work that fails holds up no other, shows in status, and is repeated until it succeeds', async () => {
  const { runtime, follower, listProblems } = await startRecorder();
  follower.broken = 'a';
  for (const key of ['a', 'b']) follower.add(key);
  await runtime.advance(BACKOFF_CAP_MS);
  assert.match(listProblems().join(), /cannot record; will retry \(a\): broken/);
  follower.broken = '';
  await runtime.advance(3 * BACKOFF_CAP_MS);
  assert.deepEqual([follower.done, listProblems()], [['b', 'a'], []]);
});
