import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { ConcernFacts } from '../../../../operator/health/concerns/concern.ts';
import { checkReconciliation, checkStalledReviews } from '../../../../operator/health/concerns/reviews.ts';
import { listStalledReviews } from '../../../../operator/reviews/review-view.ts';
import type { ExplainView } from '../../../../protocols/api/operator.ts';
import type { SubjectView } from '../../../../protocols/api/results.ts';
import type { DeadLetter, TaskLine } from '../../../../protocols/api/work.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import type { Incomplete } from '../../../../protocols/work/result.ts';
import { NOBODY_OFFERS } from '../../../../roles/policy/review.ts';
import { overrideRecord } from '../../../fakes/agent-records.ts';
import { cardOf, peerNamed } from '../../../fakes/cards.ts';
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
import { listsOf, serveLists } from '../../../support/served-lists.ts';

const GENERAL = 'security-general';
const HEAD = 'b'.repeat(40);
const RETRY_AT = AT + 30 * 60_000;
const subjectOf = (number: number) => `acme/app#${number}`;

function opened(number: number, decision: Parameters<typeof distributionRecord>[2] = {}): MeshRecord[] {
  const subject = subjectOf(number);
  const review = { base: 'main', head: HEAD, generals: [GENERAL] };
  return [
    eventRecord(number, {}, { subject, data: pullRequestEvent({ number }).data }),
    distributionRecord(number, [peerNamed('a')], { subject, review, ...decision }),
  ];
}

function reviewed(number: number, incomplete?: Incomplete): MeshRecord[] {
  const review = { title: 'Security', head: HEAD, least: 'low', onLines: true } as const;
  const result = { ...resultOf('Read.'), review, ...(incomplete && { incomplete }) };
  return [...opened(number), doneRecord(number, { result }), settledRecord(number)];
}

const givenUp = (number: number) => reviewed(number, { state: 'not-done', cause: 'answer' });
const pending = (number: number) => reviewed(number, { state: 'not-done', cause: 'answer', retryAt: RETRY_AT });
const running = (number: number) => [...opened(number), startedRecord(number)];
const dead = (number: number) => [...opened(number), deadRecord(number), settledRecord(number, { outcome: 'dead' })];
const unoffered = (number: number) =>
  opened(number, { slots: [], waiting: [{ general: GENERAL, reason: NOBODY_OFFERS }] });

async function serve(t: TestContext, ...pulls: readonly MeshRecord[][]) {
  const node = await startedNode('a');
  const append = (records: readonly MeshRecord[]) => Promise.all(records.map((each) => node.replica.append(each)));
  await append(pulls.flat());
  const { cli } = await serveLists(t, node);
  const json = async <T>(...argv: string[]): Promise<T> => JSON.parse((await cli(...argv, '-o', 'json')).out);
  const concerns = async () => {
    const parts = { journal: node.replica, tables: node.disk, runtime: node.runtime };
    return checkStalledReviews({ stalledReviews: await listStalledReviews(parts) });
  };
  const review = async (number: number) => (await json<SubjectView>('explain', subjectOf(number))).review;
  return { node, cli, json, concerns, review, append };
}

test('pending reviews / tasks, status and explain give the reason, the next attempt and the fix', async (t) => {
  const { cli, json, concerns, review } = await serve(t, pending(1), reviewed(2));
  const retry = /mindmesh dlq retry acme\/app#1`/;
  assert.deepEqual(
    (await json<TaskLine[]>('tasks')).map((line) => [line.eventId, line.slot, line.state, line.nextAttemptAt]),
    [[eventId(1), SLOT, 'pending', RETRY_AT]],
  );
  const { state, reason, cause, nextAttemptAt, canRetry } = (await review(1)) ?? {};
  assert.deepEqual([state, reason, cause, nextAttemptAt, canRetry], ['pending', 'retry', 'answer', RETRY_AT, true]);
  assert.deepEqual((await json<ExplainView>('explain', eventId(1))).review, await review(1));
  assert.equal((await review(2))?.state, 'reviewed');
  const [concern, ...others] = await concerns();
  assert.deepEqual([concern?.level, concern?.about, others], ['warning', 'reviews', []]);
  assert.deepEqual(concern?.remedy, { action: 'retry-review', target: subjectOf(1) });
  const texts = [`${concern?.problem} ${concern?.fix}`];
  for (const name of [subjectOf(1), eventId(1)]) texts.push((await cli('explain', name)).out);
  for (const text of texts) assert.match(text, /next attempt by 2023-11-14 22:43:20/);
  for (const text of [...texts, (await cli('tasks')).out]) {
    assert.match(text, /no usable answer/);
    assert.match(text, retry);
  }
});

test('pending reviews / an outage stays one problem after the last retry, and is not called permanent', async (t) => {
  const outage = { state: 'not-done', cause: 'model' } as const;
  const { concerns } = await serve(t, reviewed(1, { ...outage, retryAt: RETRY_AT }), reviewed(2, outage), givenUp(3));
  const found = await concerns();
  const [waiting, failed, other] = [1, 2, 3].map((number) =>
    found.find(({ problem }) => problem.includes(`#${number}`)),
  );
  assert.deepEqual([waiting?.id, failed?.id, other?.id], ['model', 'model', 'answer']);
  assert.match(`${failed?.problem} ${failed?.fix}`, /#2 failed \(.*resumes within 12 hours/);
  assert.match(`${other?.problem} ${other?.fix}`, /#3 failed permanently (?!.*resumes)/);
});

const CONCERNS = [
  ['complete', reviewed(1), 0],
  ['queued', opened(1), 0],
  ['running', running(1), 0],
  ['pending', pending(1), 1],
  ['given up', givenUp(1), 1],
  ['a dead letter', dead(1), 1],
  ['offered by no node', unoffered(1), 1],
] as const;

for (const [what, records, count] of CONCERNS) {
  test(`pending reviews / one that is ${what} is ${count === 0 ? 'no concern' : 'a concern until its pull request is closed'}`, async (t) => {
    const { concerns, append } = await serve(t, [...records]);
    assert.equal((await concerns()).length, count);
    const { data } = pullRequestEvent({ number: 1, state: 'closed' });
    const closed = { subject: subjectOf(1), kind: 'pr_closed', type: 'com.github.pull_request.closed' };
    await append([eventRecord(2, {}, { ...closed, data: { ...data, action: 'closed' } })]);
    assert.deepEqual(await concerns(), []);
  });
}

const override = (head: string) => overrideRecord({ subject: subjectOf(1), target: { base: 'main', head } });

for (const [what, records] of CONCERNS.filter(([, , count]) => count > 0)) {
  test(`pending reviews / one that is ${what} is a concern until its head is overridden`, async (t) => {
    const { node, concerns, append } = await serve(t, [...records], [override('c'.repeat(40))]);
    assert.equal((await concerns()).length, 1);
    await append([override(HEAD)]);
    assert.deepEqual([await concerns(), (await listsOf(node).stalledReviews({ limit: 9 })).items], [[], []]);
  });
}

for (const cause of ['fork-source', 'fork-binary', 'fork-excluded', 'own-exclusion']) {
  test(`pending reviews / ${cause} needs a maintainer, and is neither a concern nor retried`, async (t) => {
    const { node, cli, json, concerns, review, append } = await serve(t, reviewed(1, { state: 'partial', cause }));
    assert.deepEqual([await concerns(), (await listsOf(node).stalledReviews({ limit: 9 })).items], [[], []]);
    assert.deepEqual([await json('tasks'), await json('tasks', '--state', 'given-up')], [[], []]);
    const { out } = await cli('explain', subjectOf(1));
    assert.match(out, /\/mindmesh override b{12} REASON/);
    assert.doesNotMatch(out, /failed|dlq retry/);
    assert.match((await cli('dlq', 'retry', subjectOf(1))).err, /Nothing to retry.*Check the files/s);
    await append([override(HEAD)]);
    assert.equal((await review(1))?.fix, undefined);
  });
}

const RETRIES = [
  ['pending, by its subject', pending(1), [subjectOf(1)]],
  ['pending, by its event', pending(1), [eventId(1), SLOT]],
  ['given up, by its subject and general', givenUp(1), [subjectOf(1), 'security']],
  ['a dead letter, by its subject', dead(1), [subjectOf(1)]],
] as const;

for (const [what, records, operands] of RETRIES) {
  test(`pending reviews / one that is ${what}, is retried now and once`, async (t) => {
    const { cli, json, review, concerns } = await serve(t, [...records]);
    const retried = await cli('dlq', 'retry', ...operands, '-o', 'name');
    assert.deepEqual([retried.code, retried.out], [0, `${eventId(1)} ${SLOT}\n`], retried.err);
    const { state, reason, nextAttemptAt } = (await review(1)) ?? {};
    assert.deepEqual([state, reason, nextAttemptAt], ['pending', 'queued', undefined]);
    assert.deepEqual([await concerns(), await json<DeadLetter[]>('dlq', 'ls')], [[], []]);
    assert.match((await cli('dlq', 'retry', ...operands, '-o', 'json')).err, /"code":"not-found"/);
  });
}

test('pending reviews / nothing is retried for a finished review, another general or an unknown subject', async (t) => {
  const { node, cli } = await serve(t, reviewed(1), pending(2));
  const { records } = node.replica.stats();
  for (const operands of [[subjectOf(1)], [subjectOf(2), 'architecture'], [subjectOf(3)]])
    assert.match((await cli('dlq', 'retry', ...operands, '-o', 'json')).err, /"code":"not-found"/);
  assert.match((await cli('dlq', 'retry', subjectOf(1))).err, /fix: .*`\/mindmesh review`/);
  const general = listsOf({ ...node, card: cardOf('a', { offers: [GENERAL] }) });
  await assert.rejects(general.retryReview({ subject: subjectOf(2) }), { code: 'not-allowed' });
  assert.equal(node.replica.stats().records, records);
});

test('pending reviews / pages of tasks continue into the reviews; given-up ones are listed on request', async (t) => {
  const { node } = await serve(t, running(1), pending(2), pending(3), givenUp(4));
  const api = listsOf(node);
  const seen: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await api.tasks({ limit: 1, cursor });
    seen.push(...page.items.map(({ subject }) => subject));
    cursor = page.next;
  } while (cursor !== undefined);
  assert.deepEqual(seen, [1, 2, 3].map(subjectOf));
  const subjects = ({ items }: { readonly items: readonly { readonly subject: string }[] }) =>
    items.map(({ subject }) => subject);
  assert.deepEqual(subjects(await api.tasks({ limit: 9, state: 'given-up' })), [subjectOf(4)]);
  assert.deepEqual(subjects(await api.tasks({ limit: 9, state: 'pending', general: 'other-general' })), []);
  const first = await api.stalledReviews({ limit: 2 });
  const second = await api.stalledReviews({ limit: 2, cursor: first.next });
  assert.deepEqual([...subjects(first), ...subjects(second)], [2, 3, 4].map(subjectOf));
});

test('pending reviews / many with one reason are one concern, and a list that is cut says so', async (t) => {
  const { concerns } = await serve(t, ...[1, 2, 3, 4, 5, 6, 7].map(pending), givenUp(8));
  const [many, one, ...others] = await concerns();
  assert.match(many?.problem ?? '', /acme\/app#5 and 2 more/);
  assert.match(one?.problem ?? '', /acme\/app#8/);
  assert.deepEqual(others, []);
  assert.equal(checkStalledReviews({ stalledReviews: { items: [], cut: true } }).length, 1);
});

test('pending reviews / repositories that cannot be reconciled are one concern for each fix', () => {
  const unreconciled: ConcernFacts['unreconciled'] = [
    { repository: 'acme/a', problem: '403', fix: 'Grant access.' },
    { repository: 'acme/b', problem: '403', fix: 'Grant access.' },
    { repository: 'acme/c', problem: '502', fix: 'Wait.' },
  ];
  const found = checkReconciliation({ unreconciled }).map(({ problem, fix }) => [problem.match(/acme\/\w/g), fix]);
  assert.deepEqual(found, [
    [['acme/a', 'acme/b'], 'Grant access.'],
    [['acme/c'], 'Wait.'],
  ]);
  assert.deepEqual(checkReconciliation({ unreconciled, polls: unreconciled }), []);
});
