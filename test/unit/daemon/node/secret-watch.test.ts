import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Secret } from '../../../../daemon/node/config/secret.ts';
import { SecretWatch } from '../../../../daemon/node/secret-watch.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';

const EMPTY = new MeshError('secret-unreadable', { name: 'x', file: '/x', problem: 'it is empty' });

function watched() {
  const file: { text: string | MeshError } = { text: 'old' };
  const secret = new Secret('old', '/x', async () => {
    if (file.text instanceof MeshError) throw file.text;
    return file.text;
  });
  const runtime = manualRuntime();
  const happened: string[] = [];
  const watch = new SecretWatch([new Secret('fixed', '$X'), secret], {
    runtime,
    learn: (value) => happened.push(`masks ${value}`),
    changed: () => happened.push(`uses ${secret.reveal()}`),
  });
  watch.start();
  const warnings = () => runtime.lines.filter(({ level }) => level === 'warn').length;
  return { file, secret, runtime, happened, watch, warnings };
}

test('node / secrets / a changed one is masked, then used, within five seconds', async () => {
  const { file, runtime, happened, watch } = watched();
  await runtime.advance(10_000);
  assert.deepEqual(happened, []);
  file.text = 'new';
  await runtime.advance(5_000);
  assert.deepEqual(happened, ['masks new', 'uses new']);
  watch.stop();
  file.text = 'newer';
  await runtime.advance(10_000);
  assert.equal(happened.length, 2);
});

test('node / secrets / an unusable one is reported once, unless it was only being written', async () => {
  const { file, secret, runtime, happened, warnings } = watched();
  file.text = EMPTY;
  await runtime.advance(5_000);
  file.text = 'new';
  await runtime.advance(5_000);
  assert.deepEqual([warnings(), secret.reveal()], [0, 'new']);
  file.text = EMPTY;
  await runtime.advance(20_000);
  assert.deepEqual([warnings(), secret.reveal()], [1, 'new']);
  file.text = 'last';
  await runtime.advance(5_000);
  assert.deepEqual(happened, ['masks new', 'uses new', 'masks last', 'uses last']);
});
