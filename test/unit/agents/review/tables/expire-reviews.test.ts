import assert from 'node:assert/strict';
import { test } from 'node:test';
import { expireReviews } from '../../../../../agents/review/tables/expire-reviews.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import { COMPARED } from '../../../../../roles/ports/store/tables.ts';
import { put } from '../../../../../roles/replica/tables/projection.ts';
import { overrideRecord } from '../../../../fakes/agent-records.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { place, projected } from '../../../../fakes/projected.ts';
import { AT, distributionRecord, eventId, eventRecord, settledRecord } from '../../../../fakes/records.ts';

const DAY = 86_400_000;
const A = peerNamed('a');

/** Two events that asked for a review. The first review came to nothing. */
async function asked(...more: readonly MeshRecord[]) {
  const review = { base: 'main', head: 'b', generals: ['security-general'] };
  const time = new Date(AT).toISOString();
  const records = [
    eventRecord(1, {}, { time, data: pullRequestEvent().data }),
    distributionRecord(1, [A], { review }),
    settledRecord(1, { outcome: 'dead' }),
    eventRecord(2),
    distributionRecord(2, [A], { review }),
    settledRecord(2, { outcome: 'done' }),
    ...more,
  ];
  const disk = await projected(records.map((record, seq) => place(A, epochNumber(1), seq, record)));
  const replica = {
    floorOf: () => undefined,
    note: (ops: Parameters<typeof disk.commit>[0]['ops']) => disk.commit({ batches: [], ops }),
  };
  const expire = (cutoff: number, now: number) => expireReviews({ cutoff, now, tables: disk, replica });
  const known = () => disk.rows('reviews').flatMap(([, asks]) => Object.keys(asks as object));
  return { expire, known, disk };
}

test('replica / reviews / a reviewed head is remembered for three months, a review without result only as long as its event', async () => {
  const { expire, known, disk } = await asked();
  await expire(AT - DAY, AT + DAY);
  assert.deepEqual(known().sort(), [eventId(1), eventId(2)]);
  await expire(AT + 8 * DAY, AT + 15 * DAY);
  assert.deepEqual(known(), [eventId(2)]);
  const tables = ['pull_heads', 'pulls', 'open_pulls', 'pull_commits', 'review_ends'] as const;
  assert.deepEqual(
    tables.filter((table) => disk.rows(table).length === 0),
    [],
  );
  await expire(AT + 84 * DAY, AT + 91 * DAY);
  assert.deepEqual([known(), tables.flatMap((table) => disk.rows(table))], [[], []]);
});

test('replica / reviews / an override stays while its pull request is open, and for three months otherwise', async () => {
  const [open, old] = [eventRecord(1).event.subject, { decidedAt: AT - 100 * DAY }];
  const { expire, disk } = await asked(
    overrideRecord({ subject: open, ...old }),
    overrideRecord({ subject: 'acme/closed#1', ...old }),
    overrideRecord({ subject: 'acme/recent#1' }),
  );
  const listSubjects = () => disk.rows('overrides').map(([subject]) => subject);
  await expire(AT + 8 * DAY, AT + 15 * DAY);
  assert.deepEqual(listSubjects(), [open, 'acme/recent#1']);
  await expire(AT + 84 * DAY, AT + 91 * DAY);
  assert.deepEqual(listSubjects(), []);
});

test('replica / reviews / a review from just before an outage stays until its repository is compared again', async () => {
  const { expire, known, disk } = await asked();
  for (const [comparedAt, expected] of [
    [AT - 1, [eventId(2)]],
    [AT + 100 * DAY, []],
  ] as const) {
    await disk.commit({ batches: [], ops: [put('coverage', `${COMPARED}acme/app`, comparedAt)] });
    await expire(AT + 93 * DAY, AT + 100 * DAY);
    assert.deepEqual(known(), expected);
  }
});
