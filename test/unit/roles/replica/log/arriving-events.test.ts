import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Inbox } from '../../../../../roles/general/tasks/inbox.ts';
import { loadFacts } from '../../../../../roles/replica/queries/event-histories.ts';
import { eventId, eventRecord, SLOT } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

for (const isArriving of [true, false]) {
  const id = isArriving ? 'has no copy of an event that is being synced' : 'has a copy of an event that is missing';
  test(`replica / arriving events / an acceptance ${id}, and the task survives a crash`, async () => {
    const [owner, general] = [await startedNode('owner'), await startedNode('general')];
    const record = eventRecord(1);
    const batch = await owner.replica.readBatch(await owner.replica.append(record), 0);
    const inboxOf = ({ replica, peer, runtime }: typeof general) =>
      new Inbox({ self: peer }, { journal: replica, tables: replica.tables, runtime });
    const { replica } = general;
    const applied = isArriving && replica.apply(batch ?? assert.fail(), owner.peer);
    await inboxOf(general).accept({
      eventId: eventId(1),
      slot: SLOT,
      general: 'security-general',
      subject: 'acme/app#7',
      number: 1,
      priority: 'normal',
      owner: owner.peer,
      event: record.event,
      begun: 0,
      spent: 0,
    });
    const [accepted] = await loadFacts(
      eventId(1),
      { journal: replica, tables: replica.tables },
      { types: ['accepted'] },
    );
    assert.equal(accepted !== undefined && 'event' in accepted.record, !isArriving);
    const again = await startedNode('general', { disk: general.disk.crash() });
    assert.deepEqual((await inboxOf(again).load())[0]?.event, record.event);
    await applied;
    assert.equal(replica.isArriving(eventId(1)), false);
  });
}
