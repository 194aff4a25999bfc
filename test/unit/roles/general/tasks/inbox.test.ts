import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { Inbox } from '../../../../../roles/general/tasks/inbox.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { acceptedRecord, eventId, eventRecord, SLOT, settledRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

for (const isSettled of [true, false]) {
  test(`general / inbox / a task of ${isSettled ? 'a settled' : 'an open'} event is handed back if its acceptance is gone`, async () => {
    const { replica, disk, peer, runtime } = await startedNode('general');
    const accepted = await replica.append(acceptedRecord(1));
    await replica.append(eventRecord(1));
    if (isSettled) await replica.append(settledRecord(1));
    const inbox = new Inbox({ self: peer }, { journal: replica, tables: replica.tables, runtime });
    assert.equal((await inbox.load()).length, 1);
    await replica.floors.cut((await disk.headAt(accepted, accepted.seq + 1)) ?? assert.fail('no head'), () => []);
    assert.deepEqual(await inbox.load(), []);
    assert.deepEqual(await replica.tables.range('inbox'), []);
  });
}

test('general / inbox / another task of that event still waits for the event', async () => {
  const { replica, disk, peer, runtime } = await startedNode('general');
  const gone = await replica.append(acceptedRecord(1));
  const other = { eventId: eventId(1), slot: buildSlotId('other-general') };
  await replica.append(acceptedRecord(1, { slot: other.slot, event: undefined }));
  await replica.floors.cut((await disk.headAt(gone, gone.seq + 1)) ?? assert.fail('no head'), () => []);
  const inbox = new Inbox({ self: peer }, { journal: replica, tables: replica.tables, runtime });
  assert.equal(await inbox.find(other), undefined);
  assert.equal(await inbox.find({ ...other, slot: SLOT }), undefined);
  assert.deepEqual(inbox.takeEventless(other.eventId), [other]);
});

test('general / inbox / a task keeps the trust of its offer across a restart, before the decision has arrived', async () => {
  const { replica, peer, runtime } = await startedNode('general');
  const openInbox = () => new Inbox({ self: peer }, { journal: replica, tables: replica.tables, runtime });
  const event = pullRequestEvent({}, { authorassociation: 'NONE' });
  await replica.append({ at: 0, type: 'event', event });
  await openInbox().accept({
    ...{ eventId: event.id, slot: SLOT, general: SLOT, subject: event.subject, number: 0, priority: 'normal' },
    ...{ owner: peer, begun: 0, spent: 0, event: { ...event, authorassociation: 'COLLABORATOR' } },
  });
  assert.equal((await openInbox().load())[0]?.event.authorassociation, 'COLLABORATOR');
});
