import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRetryEvent } from '../../agents/review/queries/review-retry.ts';
import type { EventLine } from '../../protocols/api/operator.ts';
import type { SubjectsQuery } from '../../protocols/api/results.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { peerNamed } from '../fakes/cards.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { AT, distributionRecord, doneRecord, eventId, eventRecord, resultOf } from '../fakes/records.ts';
import { startedNode } from '../fakes/replica-node.ts';
import { listsOf, serveLists } from '../support/served-lists.ts';

const SUBJECT = 'acme/app#7';
const { data: PULL } = pullRequestEvent();

async function fill(records: readonly MeshRecord[]) {
  const node = await startedNode('a');
  await Promise.all(records.map((record) => node.replica.append(record)));
  return node;
}

/** An event that was routed to nobody. */
function decided(number: number, event: Parameters<typeof eventRecord>[2]): MeshRecord[] {
  return [eventRecord(number, {}, event), distributionRecord(number, [], { slots: [] })];
}

function commented(number: number, body: string, event: object = {}): MeshRecord[] {
  const comment = { id: number, body, author: 'octocat', url: '' };
  return decided(number, { kind: 'review_commented', data: { comment }, ...event });
}

function reviewed(number: number, state: string, body: string): MeshRecord[] {
  const review = { id: number, state, body, author: 'octocat', url: '' };
  return decided(number, { kind: 'review_submitted', data: { review } });
}

test('results / timeline / has what people wrote, without echoes and the empty review around a reply', async () => {
  const token = `ghp_${'a1B2'.repeat(9)}`;
  const node = await fill([
    ...reviewed(1, 'commented', ''),
    ...commented(2, 'Why is this a problem?'),
    ...commented(3, 'Because of rounding.', { hops: 1 }),
    ...reviewed(4, 'approved', ''),
    ...reviewed(5, 'commented', 'Looks good.'),
    ...commented(6, `${'word '.repeat(396)}${token} ${'word '.repeat(100)}`),
  ]);
  const show = (all: boolean) => listsOf(node).subject({ subject: SUBJECT, all });
  const { timeline, hidden } = await show(false);
  assert.deepEqual(
    timeline.slice(0, -1).map((entry) => [entry.eventId, entry.text]),
    [
      [eventId(2), 'Why is this a problem?'],
      [eventId(4), undefined],
      [eventId(5), 'Looks good.'],
    ],
  );
  const long = timeline.at(-1)?.text ?? '';
  assert.deepEqual([hidden, long.length, long.includes(token.slice(0, 12))], [2, 2_000, false]);
  const [reply, , echo] = (await show(true)).timeline;
  assert.deepEqual([reply?.label, echo?.eventId, echo?.text], ['reply in a thread', eventId(3), undefined]);
});

for (const { later, omitted, first } of [
  { later: { kind: 'check_completed' }, omitted: 0, first: 1 },
  { later: { kind: 'pr_commented' }, omitted: 2, first: 3 },
]) {
  test(`results / a pull request keeps its finding behind 501 events of the kind ${later.kind}`, async () => {
    const { answer, ...result } = resultOf('Found.');
    const findings = [{ severity: 'critical', title: 'SQL injection', detail: 'The name is not escaped.' } as const];
    const node = await fill([
      eventRecord(1, {}, { data: PULL }),
      distributionRecord(1, [peerNamed('a')]),
      doneRecord(1, { result: { ...result, answer: { ...answer, findings } } }),
      ...Array.from({ length: 501 }, (_, at) => decided(2 + at, later)).flat(),
    ]);
    const view = await listsOf(node).subject({ subject: SUBJECT });
    assert.deepEqual(
      [view.findings.map(({ detail }) => detail), view.omitted, view.timeline[0]?.eventId],
      [['The name is not escaped.'], omitted, eventId(first)],
    );
  });
}

test('results / the filter by review state lists open pull requests, also after their events have expired', async () => {
  const opened = (number: number, repository = 'acme/app', state = 'open') => {
    const { data } = pullRequestEvent({ number, state, title: `Change ${number}` });
    return eventRecord(number, {}, { repository, subject: `${repository}#${number}`, data });
  };
  const node = await fill([opened(1), opened(2), opened(3, 'acme/app-docs'), opened(4, 'acme/app', 'closed')]);
  const pull = { time: 1, at: 1, eventId: eventId(9), isOpen: true, isMerged: false, isDraft: false };
  await node.replica.note([
    { table: 'pulls', key: 'acme/app#9', value: { ...pull, base: 'main', head: 'abc' } },
    { table: 'open_pulls', key: 'acme/app#9', value: true },
  ]);
  const { subjects } = listsOf(node);
  const list = async (query: Partial<SubjectsQuery>) =>
    (await subjects({ limit: 9, repository: 'acme/app', ...query })).items.map(({ subject }) => subject);
  assert.deepEqual(await list({ review: 'pending' }), ['acme/app#2', 'acme/app#1']);
  assert.deepEqual(await list({ review: 'pending', search: 'change', until: AT + 2 }), ['acme/app#1']);
  assert.deepEqual(await list({ review: 'skipped', repository: 'acme' }), ['acme/app#9']);
  assert.deepEqual(await list({ review: 'skipped', repository: 'acme/ap' }), []);
  assert.deepEqual(await list({ review: 'skipped' }), ['acme/app#9']);
  assert.deepEqual(await list({ review: 'skipped', search: 'change' }), []);
  const { next } = await subjects({ limit: 2, review: 'pending' });
  assert.deepEqual(await list({ review: 'pending', repository: undefined, cursor: next }), ['acme/app#1']);
});

test('results / cli / the table of events is a full page without echoes, and programs get every event', async (t) => {
  const opened = eventRecord(1, {}, { data: PULL });
  const { slot } = doneRecord(1);
  const retry = createRetryEvent(opened.event, { eventId: eventId(1), slot, general: 'security-general', head: 'b' });
  const echoes = [3, 4, 5].flatMap((number) => commented(number, 'Done.', { hops: 1 }));
  const { cli } = await serveLists(t, await fill([opened, { ...opened, at: AT + 2, event: retry }, ...echoes]));
  const listKinds = async (...argv: string[]) =>
    (await cli('events', ...argv)).out.match(/pr_created|review retried|review_commented/g);

  assert.deepEqual(await listKinds('-n', '2'), ['review retried', 'pr_created']);
  const { err } = await cli('events', '-n', '1');
  assert.match(err, /^Add --all to include .*\nShowing the first 1 result\./);
  assert.deepEqual(await listKinds('--cursor', err.trim().split(' ').at(-1) ?? ''), ['pr_created']);
  for (const argv of [['--all'], ['--subject', SUBJECT]]) {
    assert.deepEqual([(await listKinds(...argv))?.length, (await cli('events', ...argv)).err], [5, '']);
  }
  const json = await cli('events', '-o', 'json');
  const kinds = (JSON.parse(json.out) as EventLine[]).map(({ kind }) => kind);
  assert.deepEqual([kinds.slice(2), kinds.length, json.err], [['review_commented', 'pr_created', 'pr_created'], 5, '']);
  assert.equal((await cli('events', '-o', 'name')).out.trim().split('\n').length, 5);
});
