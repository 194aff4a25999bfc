import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeRecord } from '../../../../protocols/records/encode-record.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { EventReopener, findUndoneTasks } from '../../../../roles/orchestrator/event-reopener.ts';
import { emptyTip, extendTip, signHead } from '../../../../roles/replica/log/chain.ts';
import { foldEventHistory } from '../../../../roles/replica/queries/fold-history.ts';
import { epochNumber, peerNamed } from '../../../fakes/cards.ts';
import { fakeIdentity } from '../../../fakes/fake-identity.ts';
import { recordsOn } from '../../../fakes/general-node.ts';
import { settled } from '../../../fakes/manual-runtime.ts';
import {
  acceptedRecord,
  deadRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  settledRecord,
  supersededRecord,
} from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const WORKER = peerNamed('worker');

/** Returns the story of a decided event about which these records exist. */
function story(number: number, ...more: readonly MeshRecord[]) {
  const records = [distributionRecord(number, [WORKER]), ...more];
  const facts = records.map((record, seq) => ({ position: { origin: WORKER, epoch: epochNumber(1), seq }, record }));
  return foldEventHistory(eventId(number), facts);
}

const ended = (number: number) => settledRecord(number);

const CASES = {
  'an event that ended with an open task': { stories: [story(1, ended(1))], left: [1] },
  'an event whose task was accepted, and forgotten': { stories: [story(1, acceptedRecord(1), ended(1))], left: [1] },
  'an event whose task was done': { stories: [story(1, doneRecord(1), ended(1))], left: [] },
  'an event whose task was given up': { stories: [story(1, deadRecord(1), ended(1))], left: [] },
  'an event whose task was needless': { stories: [story(1, supersededRecord(1), ended(1))], left: [] },
  'two events about one act that left it to each other': {
    stories: [story(2, ended(2)), story(1, ended(1))],
    left: [1],
  },
  'one that was done for the other event': {
    stories: [story(1, ended(1)), story(2, doneRecord(2), ended(2))],
    left: [],
  },
  'one that is still to be done for the other event': { stories: [story(1, ended(1)), story(2)], left: [] },
};

for (const [id, { stories, left }] of Object.entries(CASES)) {
  test(`orchestrator / ended early / ${id}: ${left.length === 0 ? 'nothing is' : 'one task is'} reopened`, () => {
    assert.deepEqual(
      findUndoneTasks(stories).map(([each]) => each),
      left.map(eventId),
    );
  });
}

/** The owner ended an event that two nodes had decided, and whose task `worker` may have done. */
async function cutOff({ isDone, isDropped }: { readonly isDone: boolean; readonly isDropped: boolean }) {
  const { replica, disk, runtime } = await startedNode('owner');
  const deadline = Number.MAX_SAFE_INTEGER;
  const decisions = [distributionRecord(1, [WORKER], { deadline }), distributionRecord(1, [], { deadline, slots: [] })];
  for (const record of [eventRecord(1), ...decisions, ended(1)]) await replica.append(record);
  const log = { origin: WORKER, epoch: epochNumber(1) };
  const records = (isDone ? [acceptedRecord(1), doneRecord(1)] : [acceptedRecord(1)]).map(encodeRecord);
  const head = signHead(fakeIdentity(WORKER), log, extendTip(emptyTip(log), records));
  await replica.apply({ from: 0, records, head }, WORKER);
  await settled();
  if (isDropped) await replica.floors.cut(head, () => []);
  const early = new EventReopener({ graceMs: 10 }, { journal: replica, tables: disk, runtime, isOwner: () => true });
  early.start();
  early.scheduleCheck(eventId(1));
  await runtime.advance(1_000);
  early.stop();
  return (await recordsOn(disk)).some(({ type }) => type === 'retried');
}

test('orchestrator / ended early / an event is not reopened once records about it were dropped: one may have ended the task', async () => {
  assert.equal(await cutOff({ isDone: false, isDropped: false }), true);
  assert.equal(await cutOff({ isDone: true, isDropped: false }), false);
  assert.equal(await cutOff({ isDone: true, isDropped: true }), false);
});
