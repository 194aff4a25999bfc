import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EventWorker, type EventWorkerParts } from '../../../../roles/orchestrator/event-worker.ts';
import { OpenEvents } from '../../../../roles/orchestrator/open-events.ts';
import { recordsOn } from '../../../fakes/general-node.ts';
import { distributionRecord, eventId, eventRecord, retriedRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

type Read = 'the events of its act' | 'what its commands are about';

/** Makes one step of a new event, and returns the types of the records that it wrote. */
async function written(read: Read, isLostMeanwhile: boolean) {
  const { replica, disk, runtime, meter } = await startedNode('owner');
  await replica.append(eventRecord(1));
  const before = (await recordsOn(disk)).length;
  let mayAct = true;
  const reading = async <T>(what: Read, result: T) => {
    if (what === read && isLostMeanwhile) mayAct = false;
    return result;
  };
  const events = new OpenEvents({ journal: replica, tables: replica.tables });
  const parts: EventWorkerParts = Object({
    journal: replica,
    events,
    runtime,
    meter,
    acts: {
      runStep: async (_story: unknown, step: (isDuplicate: boolean) => Promise<boolean>) =>
        step(await reading('the events of its act', read === 'the events of its act')),
    },
    advisers: [{ planRecords: () => () => reading('what its commands are about', [retriedRecord(2)]) }],
    planner: { decideFirst: () => distributionRecord(1, []), decideDuplicate: () => distributionRecord(1, []) },
  });
  const event = events.open(eventId(1), false);
  const worker = new EventWorker({ deadlineMs: 60_000, waitingDeadlineMs: 60_000 }, parts);
  await worker.step(event, await events.loadHistory(event), () => mayAct);
  return (await recordsOn(disk)).slice(before).map(({ type }) => type);
}

const CASES: readonly (readonly [Read, readonly string[]])[] = [
  ['the events of its act', ['distribution']],
  ['what its commands are about', ['retried', 'distribution']],
];

for (const [read, otherwise] of CASES) {
  test(`orchestrator / event worker / writes nothing about an event that it lost while it read ${read}`, async () => {
    assert.deepEqual(await written(read, false), otherwise);
    assert.deepEqual(await written(read, true), []);
  });
}
