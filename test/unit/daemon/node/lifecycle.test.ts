import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { combineSteps, createLifecycle } from '../../../../daemon/node/lifecycle.ts';
import { silentLogger } from '../../../fakes/runtime-lite.ts';
import { waitFor } from '../../../support/wait-for.ts';

const SCRIPT = fileURLToPath(new URL('../../../support/leaving-child.ts', import.meta.url));
const AN_HOUR = 3_600_000;

/** @param debounceMs within which two signals of a kind count as one */
function leaving(t: TestContext, debounceMs: number) {
  const child = spawn(process.execPath, [SCRIPT, String(debounceMs)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  const said: string[] = [];
  child.stdout.setEncoding('utf8').on('data', (text: string) => said.push(...text.trimEnd().split('\n')));
  const heard = (word: string, times = 1) =>
    waitFor(`${times} × ${word}`, () => said.filter((each) => each === word).length >= times);
  return { child, said, heard, ended: once(child, 'exit') };
}

test('lifecycle / leave / a second signal exits at once', async (t) => {
  const { child, heard, ended } = leaving(t, 0);
  await heard('ready');
  child.kill('SIGINT');
  await heard('leaving');
  child.kill('SIGINT');
  assert.deepEqual(await ended, [130, null]);
});

test('lifecycle / leave / a repeat of the same signal, as npm forwards it, does not count as a second one', async (t) => {
  const { child, heard, ended, said } = leaving(t, AN_HOUR);
  await heard('ready');
  child.kill('SIGINT');
  await heard('leaving');
  child.kill('SIGINT');
  await heard('SIGINT', 2);
  child.kill('SIGTERM');
  assert.deepEqual(await ended, [130, null]);
  assert.ok(!said.includes('SIGTERM'));
});

test('lifecycle / stop / a step that uses up the time leaves enough for the steps after it', async () => {
  const stopped: string[] = [];
  const steps = [
    { name: 'store', stop: () => new Promise<void>((done) => setImmediate(() => done(void stopped.push('store')))) },
    { name: 'stuck', stop: () => new Promise<void>(() => {}) },
  ];
  const lifecycle = createLifecycle(steps, silentLogger, { stopMs: 0 });
  await lifecycle.start();
  await lifecycle.stop();
  assert.deepEqual(stopped, ['store']);
});

test('lifecycle / together / steps start in order and stop at the same time, even if one fails', async () => {
  const said: string[] = [];
  const all = Promise.withResolvers<void>();
  const server = (name: string) => ({
    start: () => void said.push(`${name} starts`),
    stop: () => {
      said.push(`${name} stops`);
      // Nobody ends before the last one was asked to.
      if (name === 'c') all.resolve();
      return all.promise.then(() => void said.push(`${name} ended`));
    },
  });
  const broken = { stop: () => Promise.reject(new Error('broken')) };
  const step = combineSteps('http', [server('a'), broken, server('b'), server('c')]);
  await step.start?.();
  await assert.rejects(async () => step.stop?.(), /broken/);
  const starts = ['a starts', 'b starts', 'c starts'];
  assert.deepEqual(said, [...starts, 'a stops', 'b stops', 'c stops', 'a ended', 'b ended', 'c ended']);
});

test('lifecycle / together / a step that never started is not stopped', async () => {
  const stopped: string[] = [];
  const steps = ['a', 'b', 'c'].map((name) => ({
    start: () => (name === 'b' ? Promise.reject(new Error('port in use')) : undefined),
    stop: () => void stopped.push(name),
  }));
  const lifecycle = createLifecycle([combineSteps('http', steps)], silentLogger);
  await assert.rejects(lifecycle.start(), /port in use/);
  assert.deepEqual(stopped, ['a', 'b']);
});
