import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { computeCauseId } from '../../operator/work/dead-letters.ts';
import type { DeadLetter } from '../../protocols/api/work.ts';
import { MeshError } from '../../protocols/errors.ts';
import { buildSlotId } from '../../protocols/ids.ts';
import { deadRecord, distributionRecord, eventId, eventRecord, failedRecord, startedRecord } from '../fakes/records.ts';
import { startedNode } from '../fakes/replica-node.ts';
import { serveLists } from '../support/served-lists.ts';

const why = (error: MeshError, spent = 8) =>
  `${spent} executions failed, the last with ${error.code}: ${error.message}`;
const hidden = (path: string, spent?: number) =>
  why(new MeshError('github-not-found', { request: `GET /repos/${path}`, problem: 'Not Found' }), spent);
const refused = (status: number) =>
  why(new MeshError('github-refused', { request: 'GET /repos/acme/a', status, problem: 'no' }));
const spent = (left: string, wanted: string) =>
  why(new MeshError('budget-exceeded', { whose: 'us', key: 'k', period: 'month', limit: '$5.000000', left, wanted }));
const gone = (sha: string, number: number) =>
  why(new MeshError('github-head-gone', { sha, repository: 'a/b', number }));

test('dead letters / a cause is the same whatever issue, commit or amount a reason names', () => {
  for (const [a, b] of [
    [hidden('acme/a/issues/7'), hidden('acme/a/pulls/404/files', 9)],
    [hidden('acme/a/issues/7'), hidden('{owner}/{repo}/issues/{issue_number}')],
    [spent('$0.100000', '$0.250000'), spent('$0.000404', '$1.500000')],
    [spent('404 tokens', '900 tokens'), spent('3 tokens', '12000 tokens')],
    [gone('0badcafe12', 7), gone('abcdef0123', 404)],
  ] as const) {
    assert.equal(computeCauseId(a, 'acme/a'), computeCauseId(b, 'Acme/A'), b);
  }
  assert.equal(computeCauseId(spent('$1', '$2'), 'acme/a'), computeCauseId(spent('$1', '$2'), 'acme/b'));
});

test('dead letters / a cause is the same in the wording of an older build', () => {
  const failure = 'run-failed: the run mm-1 failed: no tasks';
  assert.equal(
    computeCauseId(`no repeat can mend it: ${failure}`, 'acme/a'),
    computeCauseId(`not retryable: ${failure}`, 'acme/a'),
  );
});

test('dead letters / another error, status or unreadable repository is another cause', () => {
  const causes = [hidden('acme/1'), refused(409), refused(422), spent('$1', '$2'), 'the deadline passed'].map(
    (reason) => computeCauseId(reason, 'acme/1'),
  );
  assert.equal(new Set([...causes, computeCauseId(hidden('acme/2'), 'acme/2')]).size, 6);
});

/** 120 letters of a hidden repository, then one of another, and one of another general. */
async function served(t: TestContext) {
  const node = await startedNode('a');
  const records = Array.from({ length: 122 }, (_, i) => i + 1).flatMap((n) => {
    const repository = n <= 120 ? 'acme/hidden' : 'acme/other';
    const general = n === 122 ? 'docs-general' : 'security-general';
    const slots = [{ slot: buildSlotId(general), general, candidates: [] }];
    const reason = n === 122 ? 'the deadline passed' : hidden(`${repository}/issues/${n}`);
    return [
      eventRecord(n, {}, { repository, subject: `${repository}#${n}` }),
      distributionRecord(n, [node.peer], { slots }),
      deadRecord(n, { slot: buildSlotId(general), reason }),
    ];
  });
  await Promise.all(records.map((record) => node.replica.append(record)));
  const { cli, typed, api } = await serveLists(t, node);
  const json = async (...argv: string[]) => JSON.parse((await cli(...argv, '-o', 'json')).out);
  const letters = (...more: string[]): Promise<DeadLetter[]> => json('dlq', 'ls', '-n', '1000', ...more);
  return { node, api, typed, cli, json, letters, cause: (await letters()).at(-1)?.cause?.id ?? '' };
}

test('dead letters / the list names each cause once, and counts beyond its page', async (t) => {
  const { cli, letters, cause } = await served(t);
  const { out } = await cli('dlq', 'ls', '-n', '5');
  assert.equal(out.match(/^cause /gm)?.length, 3);
  assert.match(out, new RegExp(`cause ${cause}: 120 dead letters, 3 shown\n.* GET /repos/acme/hidden/issues/120:`));
  assert.equal((await letters('--cause', cause)).length, 120);
});

for (const [order, open] of [
  ['retry', 120],
  ['drop', 0],
] as const) {
  test(`dead letters / ${order} takes all of a cause and no other, and the audit has each`, async (t) => {
    const { cli, json, letters, cause } = await served(t);
    assert.equal((await json('dlq', order, '--cause', cause)).length, 120);
    assert.deepEqual(
      (await letters()).map((letter) => letter.eventId),
      [122, 121].map(eventId),
    );
    assert.equal((await json('tasks', '-n', '1000')).length, open);
    const acts: { action: string }[] = await json('audit', '--since', '99999d', '-n', '1000');
    assert.deepEqual(
      acts.map(({ action }) => action),
      Array(120).fill(`${order}-all`),
    );
    const again = await cli('dlq', order, '--cause', cause);
    assert.notEqual(again.code, 0);
    assert.match(again.err, /no dead letter with the cause/);
  });
}

test('dead letters / all are meant only if the command says so, and it says when there were none', async (t) => {
  const { cli, json, letters } = await served(t);
  for (const argv of [[], [eventId(1), '--all']]) assert.equal((await cli('dlq', 'drop', ...argv)).code, 2);
  assert.deepEqual(await json('dlq', 'drop', '--general', 'docs-general'), [
    { eventId: eventId(122), slots: ['docs-general'] },
  ]);
  assert.equal((await json('dlq', 'drop', '--all')).length, 121);
  assert.deepEqual(await letters(), []);
  assert.equal((await cli('dlq', 'retry', '--all')).out, 'No matching dead letters: nothing was retried.\n');
});

test('dead letters / of two orders about one state, one is refused, and names the other', async (t) => {
  const { api } = await served(t);
  const order = { id: eventId(1), seen: 'dead-0' };
  const [dropped, retried] = await Promise.allSettled([
    api.drop({ ...order, by: 'ada' }),
    api.retry({ ...order, by: 'bob' }),
  ]);
  assert.equal(dropped.status, 'fulfilled');
  assert.match(retried.status === 'rejected' ? retried.reason.message : '', /of acme\/hidden#1 was dropped by ada$/);
});

test('dead letters / a terminal asks before it retries a dropped letter, and a script does not', async (t) => {
  const { cli, typed } = await served(t);
  for (const n of [1, 2]) assert.equal((await typed('', 'dlq', 'drop', eventId(n))).code, 0);
  const declined = await typed('', 'dlq', 'retry', eventId(1));
  assert.match(declined.asked, /was dropped by ada.*anyway/s);
  assert.match(declined.err, /--seen dropped-0/);
  assert.equal(declined.code, 1);
  assert.match((await typed('y', 'dlq', 'retry', eventId(1))).out, /retried/);
  assert.match((await typed('y', 'dlq', 'drop', eventId(1))).err, /was retried by ada/);
  assert.equal((await cli('dlq', 'retry', eventId(2), '--seen', 'open')).code, 1);
  assert.equal((await cli('dlq', 'retry', eventId(2))).code, 0);
});

test('dead letters / the command that the list suggests acts only on what was listed', async (t) => {
  const { cli, json } = await served(t);
  const { out } = await cli('dlq', 'ls', '-n', '1000');
  const command = /mindmesh (dlq retry .* 120@\d+)/.exec(out)?.[1]?.split(' ') ?? assert.fail(out);
  await cli('dlq', 'drop', eventId(1));
  const { err } = await cli(...command);
  assert.match(err, /119 such dead letters instead of 120.*acme\/hidden#1 was dropped/s);
  assert.equal((await json(...command.with(-1, /--seen (\d+@\d+)/.exec(err)?.[1] ?? ''))).length, 119);
});

test('dead letters / a task that a partner’s approver denied cannot be retried', async (t) => {
  const { node, cli, json } = await served(t);
  const failure = { code: 'org-denied', message: 'an approver denied the task', final: true };
  const decided = [eventRecord(123), distributionRecord(123, [node.peer])];
  const ended = [startedRecord(123), failedRecord(123, failure), deadRecord(123)];
  await Promise.all([...decided, ...ended].map((record) => node.replica.append(record)));
  const refused = await cli('dlq', 'retry', eventId(123));
  assert.match(refused.err, /cannot succeed: an approver denied the task/);
  assert.equal(refused.code, 1);
  assert.equal((await json('dlq', 'retry', '--all')).length, 122);
  assert.match((await cli('dlq', 'retry', '--all')).err, /cannot succeed/);
  assert.match((await cli('dlq', 'ls')).out, /then +mindmesh dlq drop/);
  assert.doesNotMatch((await cli('dlq', 'show', eventId(123))).out, /dlq retry/);
  assert.equal((await cli('dlq', 'drop', eventId(123))).code, 0);
});
