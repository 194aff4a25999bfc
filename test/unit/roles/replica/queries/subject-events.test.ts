import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadOpenSubjectEventIds } from '../../../../../roles/replica/queries/subject-events.ts';
import { eventId, eventRecord, settledRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

test('replica / subject events / the open events of a subject are found without reading those of others', async (t) => {
  const { replica, disk } = await startedNode('a');
  const about = (number: number, subject: string) => replica.append(eventRecord(number, {}, { subject }));
  await Promise.all([about(0, 'acme/app#1'), about(1, 'acme/app#1'), replica.append(settledRecord(0))]);
  const get = t.mock.method(disk, 'get');
  const countReads = async () => {
    get.mock.resetCalls();
    assert.deepEqual(await loadOpenSubjectEventIds('acme/app#1', disk), [eventId(1)]);
    return get.mock.callCount();
  };
  const alone = await countReads();
  await Promise.all(Array.from({ length: 20 }, (_, i) => about(2 + i, `acme/app#1${i}`)));
  assert.equal(await countReads(), alone);
});
