import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordDebouncer } from '../../../../../agents/review/publishing/record-debouncer.ts';
import { actionRecord } from '../../../../fakes/agent-records.ts';
import { ManualClock, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { doneRecord, eventRecord, settledRecord, startedRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

async function begun() {
  const clock = new ManualClock();
  const runtime = manualRuntime({ clock });
  const { replica } = await startedNode('a', { runtime });
  const start = clock.now;
  const delivered: string[] = [];
  const debouncer = new RecordDebouncer(
    {
      isRelevant: ({ type }) => type !== 'started' && type !== 'card',
      onRecords: (records) => delivered.push(`${clock.now - start} ${records.map(({ type }) => type).join()}`),
    },
    { journal: replica, runtime },
  );
  return { clock, replica, delivered, debouncer };
}

test('review / debounce / the records of an event arrive together, and delay no other record', async () => {
  const { clock, replica, delivered } = await begun();
  await replica.append(doneRecord(1));
  await clock.advance(100);
  await replica.append(eventRecord(2));
  await clock.advance(100);
  await replica.append(actionRecord(1));
  await clock.advance(100);
  await replica.append(settledRecord(1));
  await replica.append(startedRecord(2));
  await clock.advance(1_000);
  assert.deepEqual(delivered, ['500 event', '600 action', '700 done,settled']);
});

test('review / debounce / delivers nothing after a stop', async () => {
  const { clock, replica, delivered, debouncer } = await begun();
  await replica.append(doneRecord(1));
  debouncer.stop();
  await replica.append(doneRecord(2));
  await clock.advance(1_000);
  assert.deepEqual(delivered, []);
});
