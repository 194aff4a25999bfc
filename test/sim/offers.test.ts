import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommitGroup } from '../../roles/ports/store/disk.ts';
import { eventAbout, meshOf } from '../fakes/sim-orchestration.ts';

test('offers / no general gets a task until the owner has synced the distribution (W3)', async (t) => {
  const mesh = await meshOf({ gen1: 'prod-us' });
  const { disk } = mesh.node('orc');
  const commit = disk.commit.bind(disk);
  const sync = Promise.withResolvers<void>();
  t.mock.method(disk, 'commit', (group: CommitGroup) => sync.promise.then(() => commit(group)));
  const id = await mesh.emit(eventAbout('acme/app#1'));
  await mesh.advance(3_000);
  assert.deepEqual(mesh.executions(id), []);
  sync.resolve();
  await mesh.advance(3_000);
  assert.deepEqual(mesh.executions(id), ['gen1 triage-general']);
});
