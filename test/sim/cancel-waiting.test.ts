import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildSlotId, type EventId } from '../../protocols/ids.ts';
import { withVersion } from '../../protocols/records/version.ts';
import { buildOrderRecords } from '../../roles/policy/session-order.ts';
import { selectTasksForOrder } from '../../roles/replica/queries/session-orders.ts';
import type { SimMesh } from '../fakes/sim-mesh.ts';
import { eventAbout, meshOf, only, TRIAGE } from '../fakes/sim-orchestration.ts';

const DEVELOPER = buildSlotId('developer-general');

/** Returns an event that waits for two generals, after a node that does not own it has cancelled some slots. */
async function cancelWaiting(slots: readonly string[]): Promise<{ readonly mesh: SimMesh; readonly id: EventId }> {
  const mesh = await meshOf({}, only({ generals: ['triage', 'developer'] }));
  await mesh.addDesk();
  const id = await mesh.emit(eventAbout('acme/app#7'));
  await mesh.until('both wait', async () => (await mesh.story(id)).distribution?.waiting.length === 2);
  for (const task of selectTasksForOrder(await mesh.story(id), 'cancel').filter(({ slot }) => slots.includes(slot))) {
    for (const record of buildOrderRecords(task, { order: 'cancel', by: 'ada', at: 1 }))
      await mesh.append('desk', withVersion(record));
  }
  return { mesh, id };
}

test('mesh / cancel / ends an event whose generals nobody offers, without dead letters', async () => {
  const { mesh, id } = await cancelWaiting([TRIAGE, DEVELOPER]);
  const { tasks } = await mesh.settle(id, 5_000);
  const cancelled = { at: 1, reason: 'cancelled by ada', dropped: true };
  assert.deepEqual(
    tasks.map(({ dead }) => dead),
    [cancelled, cancelled],
  );
});

test('mesh / cancel / a general that comes later gets only what was not cancelled', async () => {
  const { mesh, id } = await cancelWaiting([DEVELOPER]);
  await mesh.until('one waits', async () => (await mesh.story(id)).distribution?.waiting.length === 1, 5_000);
  await mesh.add('gen', { roles: ['general'], offers: ['triage-general', 'developer-general'] });
  const { tasks } = await mesh.settle(id);
  assert.deepEqual(Object.fromEntries(tasks.map(({ slot, state }) => [slot, state])), {
    [TRIAGE]: 'done',
    [DEVELOPER]: 'dead',
  });
  assert.equal(mesh.executions(id).length, 1);
});
