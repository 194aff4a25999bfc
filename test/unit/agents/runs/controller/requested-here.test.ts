import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isRequestedHere } from '../../../../../agents/runs/controller/requested-here.ts';
import { buildEventId, type EventId } from '../../../../../protocols/ids.ts';
import { deriveRunId } from '../../../../../protocols/work/run.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { eventRecord, runRequestedRecord, SLOT } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

test('runs / requested here / a run counts if a task of this node asked for it', async () => {
  const { replica, disk: tables, peer: self } = await startedNode('me');
  const add = async (number: number, eventId: EventId) => {
    await replica.append(eventRecord(number, {}, { id: eventId, correlationid: eventId }));
    await replica.append(runRequestedRecord(number, { eventId }));
    return deriveRunId(eventId, SLOT);
  };
  const byTask = await add(1, buildEventId('run', 'task'));
  const byWebhook = await add(2, buildEventId('github', 'delivery'));
  assert.equal(await isRequestedHere(byTask, { self, tables }), true);
  assert.equal(await isRequestedHere(byWebhook, { self, tables }), false, 'a webhook');
  assert.equal(await isRequestedHere(byTask, { self: peerNamed('other'), tables }), false, 'a task of another node');
  assert.equal(
    await isRequestedHere(deriveRunId(buildEventId('run', 'none'), SLOT), { self, tables }),
    false,
    'no run',
  );
});
