import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { searchEvents } from '../../../../operator/results/search.ts';
import { searchSubjects } from '../../../../operator/results/subject-search.ts';
import type { SubjectsQuery } from '../../../../protocols/api/results.ts';
import { buildEventId } from '../../../../protocols/ids.ts';
import { PROOF_TYPE } from '../../../../roles/policy/proof.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { issueEvent, pullRequestEvent } from '../../../fakes/events.ts';
import { deadRecord, distributionRecord, doneRecord, eventId, eventRecord, resultOf } from '../../../fakes/records.ts';
import { openSummaries } from '../../../support/summaries.ts';
import { openTemporaryReplica } from '../../../support/temporary-replica.ts';

const SELF = peerNamed('child');
const REVIEW = { review: { base: 'main', head: 'abc', generals: ['security-general'] } };
const PARTIAL = { result: { ...resultOf('half'), incomplete: { state: 'partial', cause: 'size' } } } as const;

async function open(t: TestContext) {
  const { journal, append } = await openTemporaryReplica(t);
  const parts = { ...openSummaries(journal, (text) => text.replaceAll('hunter2', '[masked]')), append };
  const find = async (search: string, more = {}) =>
    (await searchEvents({ limit: 1_000, search, ...more }, parts)).items.map((line) => line.eventId);
  return { ...parts, find };
}

const reviewed = (number: number) => [eventRecord(number), distributionRecord(number, [SELF], REVIEW)];

test('results / a search sees late events and later answers', async (t) => {
  const { append, find } = await open(t);
  const [numbers, late] = [Array.from({ length: 300 }, (_, at) => 299 - at), [0, 150, 295]];
  await append(...numbers.filter((number) => !late.includes(number)).flatMap(reviewed));
  assert.deepEqual(await find('zebra'), []);
  await append(
    ...late.flatMap(reviewed),
    ...[1, 298].map((number) => doneRecord(number, { result: resultOf('A Zebra.') })),
  );
  const [zebras, all] = await Promise.all([find('zebra'), find('')]);
  assert.deepEqual(zebras, [298, 1].map(eventId));
  assert.deepEqual(all, numbers.map(eventId));
});

test('results / events and subjects are found as people type', async (t) => {
  const parts = await open(t);
  const events = [
    ['acme/billing', 'Bob.Smith', 'SQL injection in the café'],
    ['acme/bills', 'bob', 'Injection of SQL'],
    ['acme/shop', 'alice', 'A voucher'],
    ['acme/shop-docs', 'alice', 'A manual'],
  ] as const;
  for (const [at, [repository, actor, title]] of events.entries()) {
    const data = { ...pullRequestEvent({ title }).data, repositoryId: at + 1 };
    await parts.append(eventRecord(at + 1, {}, { repository, subject: `${repository}#7`, actor, data }));
  }
  for (const [query, expected] of [
    [{ search: '"sql injection"' }, [1]],
    [{ search: 'sql injection' }, [2, 1]],
    [{ search: 'cafe' }, [1]],
    [{ search: 'pull request voucher' }, [3]],
    [{ person: 'bob' }, [2, 1]],
    [{ person: '"bob"' }, [2]],
    [{ repository: 'acme/bil' }, [2, 1]],
    [{ repository: 'acme/billi' }, [1]],
    [{ repository: 'acme/shop' }, [3]],
    [{ repository: 'acme/web' }, []],
  ] as const) {
    const subjects = (await searchSubjects({ limit: 10, ...query }, parts)).items.map(({ subject }) => subject);
    assert.deepEqual(
      [await parts.find('', query), subjects],
      [expected.map(eventId), expected.map((number) => `${events[number - 1]?.[0]}#7`)],
      JSON.stringify(query),
    );
  }
});

test('results / pages of subjects name each once', async (t) => {
  const parts = await open(t);
  await parts.append(
    ...[1, 2, 3, 4, 5, 6].map((number) => eventRecord(number, {}, { subject: `acme/app#${number % 3}` })),
  );
  const first = await searchSubjects({ limit: 2 }, parts);
  const second = await searchSubjects({ limit: 2, cursor: first.next }, parts);
  assert.deepEqual(
    [...first.items, ...second.items].map(({ subject }) => subject),
    ['acme/app#0', 'acme/app#2', 'acme/app#1'],
  );
});

test('results / an event that the mesh derives does not reopen a closed issue', async (t) => {
  const parts = await open(t);
  const subject = 'acme/app#7';
  await parts.append(
    eventRecord(1, {}, { subject, data: issueEvent({ state: 'closed' }).data }),
    distributionRecord(1, [SELF], { subject }),
    eventRecord(2, {}, { subject, data: issueEvent({ state: 'open' }).data, causationid: eventId(1) }),
    distributionRecord(2, [SELF], { subject }),
  );
  assert.equal((await searchSubjects({ limit: 1 }, parts)).items[0]?.status, 'closed');
});

/** An event of a pull request, decided, and with a finding if it has a severity. */
function atPull(number: number, pull: number, state: 'open' | 'closed', severity?: 'critical' | 'low') {
  const subject = `acme/app#${pull}`;
  const { answer, ...result } = resultOf('Found.');
  const findings = severity ? [{ severity, title: 'SQL injection', detail: 'The name is part of the query.' }] : [];
  return [
    eventRecord(number, {}, { subject, data: pullRequestEvent({ number: pull, state }).data }),
    distributionRecord(number, [SELF], { subject }),
    doneRecord(number, { result: { ...result, answer: { ...answer, findings } } }),
  ];
}

const SERIOUS = { status: 'open', severity: 'high', unfixed: true } as const;

test('results / closed pull requests take no place on a page of open findings, and a full page has a cursor', async (t) => {
  const parts = await open(t);
  await parts.append(
    ...[1, 2].flatMap((pull) => atPull(pull, pull, 'open', 'critical')),
    ...atPull(3, 3, 'open', 'low'),
    ...atPull(4, 4, 'open'),
    ...[5, 6, 7].flatMap((pull) => [...atPull(pull, pull, 'open', 'critical'), ...atPull(10 + pull, pull, 'closed')]),
  );
  const list = async (query: SubjectsQuery) => {
    const { items, next } = await searchSubjects(query, parts);
    return [items.map(({ subject }) => Number(subject.split('#')[1])), next !== undefined];
  };
  assert.deepEqual(await list({ ...SERIOUS, limit: 2 }), [[2, 1], false]);
  assert.deepEqual(await list({ ...SERIOUS, limit: 1 }), [[2], true]);
  assert.deepEqual(await list({ status: 'open', unfixed: true, limit: 9 }), [[3, 2, 1], false]);
  assert.deepEqual(await list({ status: 'closed', limit: 9 }), [[7, 6, 5], false]);
});

test('results / an open finding counts behind more than 500 later events of its pull request', async (t) => {
  const parts = await open(t);
  const later = Array.from({ length: 501 }, (_, at) => atPull(2 + at, 1, 'open').slice(0, 2));
  await parts.append(...atPull(1, 1, 'open', 'critical'), ...later.flat());
  assert.deepEqual((await searchSubjects({ limit: 1 }, parts)).items[0]?.findings, { critical: 1 });
});

test('results / a secret cannot be guessed by searching', async (t) => {
  const { append, find } = await open(t);
  await append(...reviewed(1), doneRecord(1, { result: resultOf('password hunter2') }));
  assert.deepEqual([await find('password'), await find('hunt')], [[eventId(1)], []]);
});

test('results / an echo is hidden, unless its work failed', async (t) => {
  const { append, find } = await open(t);
  const echoes = [1, 2].map((number) => eventRecord(number, {}, { kind: 'review_submitted', hops: 1 }));
  await append(...echoes, distributionRecord(2, [SELF]), deadRecord(2));
  assert.deepEqual([await find(''), await find('', { all: true })], [[eventId(2)], [2, 1].map(eventId)]);
});

test('results / the event of reviews.prove is not hidden as housekeeping', async (t) => {
  const { append, find } = await open(t);
  const id = buildEventId('replay', 'proof-1');
  const own = {
    kind: 'status_changed',
    actortype: 'bot',
    data: { facts: { head: 'abc', remarks: 'aaaaaa' } },
  } as const;
  await append(eventRecord(1, {}, { ...own, id, type: PROOF_TYPE }), eventRecord(2, {}, own));
  assert.deepEqual(await find(''), [id]);
});

test('results / only a later review makes up for a partial one', async (t) => {
  const parts = await open(t);
  const state = async () => (await searchSubjects({ limit: 1 }, parts)).items[0]?.state;
  await parts.append(
    ...reviewed(1),
    doneRecord(1, PARTIAL),
    eventRecord(2),
    distributionRecord(2, [SELF]),
    doneRecord(2),
  );
  assert.equal(await state(), 'partial');
  await parts.append(...reviewed(3), doneRecord(3));
  assert.equal(await state(), 'done');
});
