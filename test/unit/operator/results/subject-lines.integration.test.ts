import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadReviewState } from '../../../../agents/review/queries/review-state.ts';
import { loadOverview } from '../../../../operator/results/overview.ts';
import { searchSubjects } from '../../../../operator/results/subject-search.ts';
import { RESULT_ENDPOINTS, type SubjectsQuery } from '../../../../protocols/api/results.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { DAY_MS, HOUR_MS } from '../../../../protocols/time.ts';
import { put } from '../../../../roles/replica/tables/projection.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import {
  AT,
  deadRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  resultOf,
  SLOT,
  settledRecord,
  startedRecord,
} from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { reviewRecords } from '../../../fakes/review-records.ts';
import { assertStoredSummaries, fillSummaries, openSummaries } from '../../../support/summaries.ts';

const peer = peerNamed('a');
const subject = 'acme/app#7';
const REVIEW = { review: { base: 'main', head: 'b'.repeat(40), generals: ['security-general'] } };

async function open() {
  const { replica } = await startedNode('a');
  const parts = openSummaries(replica);
  const append = (...records: readonly MeshRecord[]) => Promise.all(records.map((record) => replica.append(record)));
  const list = async (query: Partial<SubjectsQuery> = {}) =>
    (await searchSubjects({ limit: 99, ...query }, parts)).items;
  const find = async (query?: Partial<SubjectsQuery>) =>
    (await list(query)).map((line) => Number(line.subject.split('#')[1]));
  return { replica, parts, append, list, find };
}

function describe(number: number, pull: number, fields: Parameters<typeof pullRequestEvent>[0] = {}): MeshRecord[] {
  const at = { subject: `acme/app#${pull}` };
  const { data } = pullRequestEvent({ number: pull, ...fields });
  return [
    eventRecord(number, {}, { ...at, data }),
    distributionRecord(number, [], { ...at, slots: [] }),
    settledRecord(number),
  ];
}

function check(number: number, pull = 7): MeshRecord[] {
  const at = { subject: `acme/app#${pull}`, kind: 'check_completed' } as const;
  return [eventRecord(number, {}, at), distributionRecord(number, [], { ...at, slots: [] }), settledRecord(number)];
}

test('subjects / each filter may match another event of the subject', async () => {
  const { append, find } = await open();
  const comment = { id: 1, body: 'Think of the giraffe.', url: 'https://github.com/acme/app/pull/7', author: 'grace' };
  await append(
    ...reviewRecords(1, { subject, peer }),
    ...describe(2, 7, { title: 'Count zebras' }),
    eventRecord(3, {}, { kind: 'pr_commented', actor: 'grace', data: { comment } }),
    ...describe(4, 8, { title: 'Feed zebras' }),
  );
  assert.deepEqual(await find({ search: 'zebras' }), [8, 7]);
  for (const filter of [
    { search: 'zebras' },
    { search: 'Giraffe zebras' },
    { person: '@Grace ' },
    { kind: 'pr_commented' },
  ] as const)
    assert.deepEqual(await find({ severity: 'high', type: 'pull-request', ...filter }), [7]);
  for (const filter of [
    { search: 'giraffe feed' },
    { person: 'ada' },
    { severity: 'critical' },
    { since: AT + 5 },
  ] as const)
    assert.deepEqual(await find(filter), []);
});

test('subjects / rows are in the order of their times, which checks do not change, and name the author', async () => {
  const { append, list, replica, parts } = await open();
  const read = async () => (await list()).map(({ subject, at, author }) => [subject, at - AT, author]);
  await append(...describe(1, 7), ...describe(2, 8, { author: 'ada' }));
  const before = await read();
  assert.deepEqual(before, [
    ['acme/app#8', 2, 'ada'],
    [subject, 1, 'octocat'],
  ]);
  await append(...check(3));
  assert.deepEqual(await read(), before);
  await fillSummaries(parts.summaries);
  await assertStoredSummaries(replica);
});

test('subjects / status takes several values, and an unknown one is rejected with the choices', async () => {
  const { append, find } = await open();
  await append(...describe(1, 1), ...describe(2, 2, { draft: true }), ...describe(3, 3, { state: 'closed' }));
  assert.deepEqual(await find({ status: 'open,draft' }), [2, 1]);
  const { error } = RESULT_ENDPOINTS.subjects.request.safeParse({ status: 'open,shut' });
  assert.match(error?.message ?? '', /one or more of open, draft/);
});

test('subjects / a line follows results and cancellations (L9)', async () => {
  const { append, list } = await open();
  const state = async () => (await list())[0]?.state;
  await append(eventRecord(1), distributionRecord(1, [peer]), startedRecord(1));
  assert.equal(await state(), 'running');
  await append(deadRecord(1));
  assert.equal(await state(), 'dead');
  await append({
    v: 1,
    type: 'session-order',
    at: AT + 2,
    eventId: eventId(1),
    slot: SLOT,
    order: 'cancel',
    by: 'ada',
  });
  assert.equal(await state(), 'cancelled');
});

test('subjects / an open pull request whose events have expired is listed in its place', async () => {
  const { append, list, find, replica } = await open();
  await append(...describe(1, 1), ...describe(9, 2));
  assert.deepEqual(await find(), [2, 1]);
  const pull = {
    time: AT,
    at: AT + 5,
    eventId: eventId(5),
    isOpen: true,
    isMerged: false,
    isDraft: true,
    base: 'main',
    head: 'abc',
  };
  await replica.note([put('pulls', subject, pull), put('open_pulls', subject, true)]);
  assert.deepEqual(await find(), [2, 7, 1]);
  assert.deepEqual(
    (await list({ status: 'draft' })).map(({ type }) => type),
    ['pull-request'],
  );
});

test('subjects / pages are the same before and after the summaries of many events are stored', async () => {
  const { append, parts } = await open();
  await append(...Array.from({ length: 1_100 }, (_, number) => describe(number, number % 550)).flat());
  const read = async () => {
    const first = await searchSubjects({ limit: 3 }, parts);
    return [...first.items, ...(await searchSubjects({ limit: 3, cursor: first.next }, parts)).items];
  };
  const early = await read();
  await fillSummaries(parts.summaries);
  assert.deepEqual(await read(), early);
  assert.equal((await searchSubjects({ limit: 1_000 }, parts)).items.length, 550);
});

test('subjects / after a check, lists and figures read no summary of another event', async (t) => {
  const { append, parts, find, replica } = await open();
  await append(...reviewRecords(1, { subject, peer }), ...[2, 3, 4].flatMap((number) => check(number)));
  const overview = async (now = AT + 9) =>
    (await loadOverview({ days: 30, now, keepMs: HOUR_MS }, parts)).total.reviews.done;
  assert.deepEqual([await find({ unfixed: true }), await overview()], [[7], 1]);
  await append(...check(5));
  const [get, range] = [t.mock.method(replica.tables, 'get'), t.mock.method(replica.tables, 'range')];
  assert.deepEqual([await find({ unfixed: true }), await overview()], [[7], 1]);
  const read = [...get.mock.calls, ...range.mock.calls].map((call) => call.arguments[0]);
  assert.deepEqual(
    read.filter((table) => ['summaries', 'counted_summaries', 'subject_lines'].includes(table)),
    [],
  );
  await append(...reviewRecords(6, { subject, peer }));
  assert.deepEqual([await overview(), await overview(AT + HOUR_MS + 3)], [2, 1]);
});

test('review state / a remembered one follows records, time and offline nodes (L9)', async (t) => {
  const { append, parts, replica } = await open();
  const load = (wall = AT, isOffline = false) =>
    loadReviewState(subject, { ...parts, runtime: { wall: () => wall }, isLongOffline: () => isOffline });
  await append(
    eventRecord(1, {}, { data: pullRequestEvent().data }),
    distributionRecord(1, [peer], REVIEW),
    startedRecord(1),
  );
  assert.deepEqual(
    [(await load())?.cause, (await load(AT, true))?.cause, (await load())?.cause],
    [undefined, 'offline', undefined],
  );
  await append(settledRecord(1));
  const review = { title: 'Security', head: REVIEW.review.head, least: 'low', onLines: true } as const;
  await append(doneRecord(1, { result: { ...resultOf('Fine.'), engine: 'model', review } }));
  assert.equal((await load())?.state, 'reviewed');
  const range = t.mock.method(replica.tables, 'range');
  assert.deepEqual([(await load())?.state, range.mock.callCount()], ['reviewed', 0]);

  const head = { ref: 'topic', sha: 'c'.repeat(40) };
  await append(
    eventRecord(2, {}, { data: pullRequestEvent({ head }).data }),
    distributionRecord(2, [peer], { review: { ...REVIEW.review, head: head.sha } }),
    settledRecord(2),
  );
  assert.deepEqual([(await load())?.state, (await load(AT + DAY_MS))?.state], ['pending', 'given-up']);
});
