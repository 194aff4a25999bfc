import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withMarker } from '../../../protocols/effects/marker.ts';
import { withoutHost } from '../../../protocols/repositories/repository-name.ts';
import { HOUR_MS } from '../../../protocols/time.ts';
import { type ForgeLab, nameBranch } from '../../support/forge-lab.ts';
import { convergingSuite, idsOf, keyNumber } from '../converging.suite.ts';
import { exactSuite, MARKER } from '../exact.suite.ts';

const SIGNAL = new AbortController().signal;

export function issuesSuite(lab: ForgeLab): void {
  const { repository, forge, effects } = lab;
  const openIssue = async () => ({ repository, number: await lab.as('alice').openIssue({ title: 'A wish' }) });
  const readLabels = async (at: { repository: string; number: number }) =>
    (await forge.issue(at, SIGNAL)).labels.toSorted();

  convergingSuite('comments', async () => {
    const [first, second] = [await openIssue(), await openIssue()];
    return { adapter: effects.comment, target: (number) => (number === 1 ? first : second) };
  });

  test('comments / one is rewritten in its place, and a copy of its marker by a stranger is not ours', async () => {
    const at = { ...(await openIssue()), since: '2020-01-01T00:00:00.000Z' };
    await lab.as('mallory').comment(at.number, withMarker('Mine.', MARKER));
    const { id } = await effects.comment.write(at, MARKER, 'First.', SIGNAL);
    await effects.comment.rewrite?.(at, id, MARKER, 'Second.', SIGNAL);
    assert.deepEqual(await idsOf(effects.comment, at, MARKER.key), [id]);
    assert.equal(await lab.threads.summary(at, MARKER.key, SIGNAL), withMarker('Second.', MARKER));
  });

  test('own issues / those that were closed before a time can be omitted', async () => {
    const write = async (title: string) =>
      Number((await effects.issue.write({ repository }, MARKER, { title, text: title }, SIGNAL)).id);
    const [open, closed] = [await write('Open'), await write('Closed')];
    await lab.as('alice').request(`PATCH /repos/${withoutHost(repository)}/issues/${closed}`, { state: 'closed' });
    const list = async (openSince: number) =>
      ((await forge.ownIssues?.({ repository, openSince }, SIGNAL)) ?? []).filter(({ number }) => number >= open);
    const both = await list(0);
    assert.deepEqual(
      both.map(({ number }) => number),
      [open, closed],
    );
    assert.deepEqual(await list((both[1]?.createdAt ?? 0) + HOUR_MS), both.slice(0, 1));
  });

  for (const content of ['+1', 'eyes'] as const) {
    exactSuite(`the reaction ${content}`, async () => {
      const comment = await lab.as('alice').comment((await openIssue()).number, '/mindmesh ok');
      return { adapter: effects.reaction, target: { repository, comment, on: 'thread' }, body: { content } };
    });
  }

  exactSuite('labels', async () => {
    return {
      adapter: effects.label,
      target: await openIssue(),
      body: { add: ['Ready-For-Dev'], remove: ['never-there'] },
    };
  });

  test('labels / are created, added and taken away, and neither case nor two nodes make two of one', async () => {
    const at = await openIssue();
    await Promise.all(
      [lab, lab.peer].map((node) => node.effects.label.create(at, MARKER, { add: ['Old', 'kept'] }, SIGNAL)),
    );
    assert.deepEqual(await readLabels(at), ['Old', 'kept']);
    await effects.label.create(at, MARKER, { add: ['KEPT', 'new'], remove: ['old'] }, SIGNAL);
    assert.deepEqual(await readLabels(at), ['kept', 'new']);
  });

  test('issues / only our own are found by their marker, a duplicate is closed, and a link is made once', async () => {
    const [parent, part] = [await openIssue(), { title: 'The store', text: 'Build it.' }];
    const [target, marker] = [
      { repository, since: '2020-01-01T00:00:00Z' },
      { hops: 1, key: keyNumber(3) },
    ];
    await lab.as('mallory').openIssue({ title: part.title, body: withMarker(part.text, marker) });
    const first = await effects.issue.write(target, marker, part, SIGNAL);
    const second = await effects.issue.write(target, marker, part, SIGNAL);
    assert.deepEqual(await effects.issue.list(target, marker.key, SIGNAL), [first, second]);

    await effects.issue.remove(target, second.id, SIGNAL);
    assert.deepEqual(await effects.issue.list(target, marker.key, SIGNAL), [first]);
    assert.equal((await forge.issue({ repository, number: Number(second.id) }, SIGNAL)).state, 'closed');

    const link = () => effects['sub-issue'].create(parent, marker, { number: Number(first.id) }, SIGNAL);
    assert.deepEqual([(await link()).outcome, (await link()).outcome], ['created', 'exists']);
  });

  let contexts = 0;
  exactSuite('statuses', async () => {
    const sha = (await forge.tip({ repository, branch: 'main' }, SIGNAL)) ?? '';
    const body = { context: `check ${++contexts}`, state: 'failure', description: 'x'.repeat(300) };
    return { adapter: effects.status, target: { repository, sha }, body };
  });

  test('checks / ours is listed once, and only the latest of each name is read', async () => {
    const sha = await lab.as('alice').push({ branch: nameBranch(), files: { 'checked.txt': 'c\n' } });
    const [target, adapter] = [{ repository, sha }, effects['check-run']];
    assert.deepEqual(await forge.checks(target, SIGNAL), { items: [], cut: false });
    await lab.as('alice').status(sha, { state: 'pending', context: 'build' });
    const check = { name: 'security', conclusion: 'failure', title: 'Two findings', summary: '' };
    const { id } = await adapter.write(target, MARKER, { ...check, unfinished: 'pending' }, SIGNAL);
    await adapter.rewrite?.(target, id, MARKER, check, SIGNAL);
    assert.deepEqual(await idsOf(adapter, target, MARKER.key), [id]);
    const { items } = await forge.checks(target, SIGNAL);
    assert.deepEqual(items.map(({ name, status, conclusion, summary }) => [name, status, conclusion, summary]).sort(), [
      ['build', 'in_progress', undefined, undefined],
      ['security', 'completed', 'failure', 'Two findings'],
    ]);
  });
}
