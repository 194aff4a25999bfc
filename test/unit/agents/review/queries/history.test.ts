import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { loadReviewHistory } from '../../../../../agents/review/queries/history.ts';
import { distributionRecord, doneRecord, eventId, eventRecord, settledRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const NOTE = { title: 'Security', head: 'a'.repeat(40), least: 'low', onLines: true } as const;
const REVIEW = doneRecord(1, { result: { ...doneRecord(1).result, review: NOTE } });

async function decided(t: TestContext) {
  const { replica, peer } = await startedNode('a');
  await replica.append(eventRecord(1));
  await replica.append(distributionRecord(1, [peer]));
  const reads = t.mock.method(replica, 'read').mock;
  const ask = async () => {
    reads.resetCalls();
    const { reviews, open } = await loadReviewHistory(eventId(1), { journal: replica, tables: replica.tables });
    return { reviews: reviews.length, isOpen: open !== undefined, hasRead: reads.callCount() > 0 };
  };
  return { replica, ask };
}

test('review / said about / an event is read once after each new record', async (t) => {
  const { replica, ask } = await decided(t);
  await replica.append(REVIEW);
  for (const hasRead of [true, false]) assert.deepEqual(await ask(), { reviews: 1, isOpen: true, hasRead });
  await replica.append(settledRecord(1));
  for (const hasRead of [true, false]) assert.deepEqual(await ask(), { reviews: 1, isOpen: false, hasRead });
});

test('review / said about / a review that arrives after the end of its event is found', async (t) => {
  const { replica, ask } = await decided(t);
  await replica.append(settledRecord(1));
  assert.equal((await ask()).reviews, 0);
  await replica.append(REVIEW);
  assert.equal((await ask()).reviews, 1);
});
