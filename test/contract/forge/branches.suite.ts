import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOwnNotes } from '../../../protocols/effects/description.ts';
import type { CommitBody } from '../../../protocols/effects/effect-bodies.ts';
import { parseEffectKey, withMarker } from '../../../protocols/effects/marker.ts';
import { type ForgeLab, nameBranch, openChange } from '../../support/forge-lab.ts';
import { exactSuite, MARKER, refOf } from '../exact.suite.ts';

const SIGNAL = new AbortController().signal;

export function branchesSuite(lab: ForgeLab): void {
  const { repository, forge, effects } = lab;
  const tip = async (branch = 'main') => (await forge.tip({ repository, branch }, SIGNAL)) ?? '';
  const commitOn = async (parent?: string): Promise<CommitBody> => ({
    parent: parent ?? (await tip()),
    message: 'Add b',
    author: { name: 'mindmesh', email: 'mesh@example.org' },
    at: '2026-11-21T10:00:00Z',
    files: [
      { path: 'deep/b.txt', text: 'b\n' },
      { path: 'a.txt', text: null },
      { path: 'run.sh', text: '#!/bin/sh\nexit 0\n', executable: true },
    ],
  });

  exactSuite('branches with a commit', async () => {
    const branch = nameBranch();
    const disturb = async () => {
      await lab.as('bob').push({ branch, files: { 'bob.txt': 'mine\n' } });
    };
    const body = { expected: null, commit: await commitOn() };
    return { adapter: effects.branch, target: { repository, branch }, body, disturb, read: () => tip(branch) };
  });

  exactSuite('branches moved on', async () => {
    const branch = nameBranch();
    const expected = await lab.as('bob').push({ branch, files: { 'bob.txt': 'mine\n' } });
    const disturb = async () => {
      await lab.as('bob').push({ branch, files: { 'bob.txt': 'mine again\n' } });
    };
    const body = { expected, commit: await commitOn(expected) };
    return { adapter: effects.branch, target: { repository, branch }, body, disturb, read: () => tip(branch) };
  });

  exactSuite('pull requests', async () => {
    const head = nameBranch();
    await lab.as('bob').push({ branch: head, files: { [`${head}.txt`]: 'x\n' } });
    const disturb = async () => {
      await lab.as('bob').openPull({ head });
    };
    const body = { title: 'X', text: 'Closes #1', draft: true };
    return { adapter: effects['pull-request'], target: { repository, head, base: 'main' }, body, disturb };
  });

  const update = { sha: 'a'.repeat(40), subject: 'Round down', notes: 'Rounds down.', details: '', evidence: '' };
  const readBody = async (number: number) => (await forge.pullRequest({ repository, number }, SIGNAL)).body;
  const openOwnPull = async () => {
    const head = nameBranch();
    await lab.as('bob').push({ branch: head, files: { [`${head}.txt`]: 'x\n' } });
    const body = { title: 'X', text: 'Rounds.\n\nCloses #1', notes: 'Rounds.' };
    const opened = await effects['pull-request'].create({ repository, head, base: 'main' }, MARKER, body, SIGNAL);
    return Number(refOf(opened).id);
  };

  exactSuite('descriptions', async () => {
    const number = await openOwnPull();
    const disturb = () => lab.as('alice').editPull(number, { body: 'Mine now.' });
    const read = () => readBody(number);
    return { adapter: effects.description, target: { repository, number }, body: update, disturb, read };
  });

  test('descriptions / the own notes are replaced, and what a person added stays', async () => {
    const number = await openOwnPull();
    await lab.as('alice').editPull(number, { body: `Urgent.\r\n\r\n${await readBody(number)}` });
    await effects.description.create({ repository, number }, MARKER, update, SIGNAL);
    const body = await readBody(number);
    assert.match(body, /^Urgent\.\n\nRounds down\.\n\nCloses #1\n\n## Later commits\n/);
    assert.deepEqual([parseEffectKey(body), findOwnNotes(body)], [MARKER.key, update.notes]);
  });

  test('descriptions / a person’s pull request with a copied marker is not changed', async () => {
    const [{ number }, body] = [await openChange(lab), withMarker('Mine.', MARKER)];
    await lab.as('alice').editPull(number, { body });
    const { outcome } = await effects.description.create({ repository, number }, MARKER, update, SIGNAL);
    assert.deepEqual([outcome, await readBody(number)], ['conflict', body]);
  });

  exactSuite('drafts that become ready', async () => {
    const { number } = await openChange(lab, { draft: true });
    const disturb = () => lab.as('alice').editPull(number, { state: 'closed' });
    return { adapter: effects['ready-for-review'], target: { repository, number }, body: undefined, disturb };
  });

  exactSuite('merges', async () => {
    const { head, sha, number } = await openChange(lab);
    const disturb = async () => {
      await lab.as('alice').push({ branch: head, files: { 'late.txt': 'late\n' } });
    };
    return { adapter: effects.merge, target: { repository, number }, body: { sha }, disturb, read: tip };
  });

  test('branches / the commit is what was given: files, deletions, modes, author, date, marker', async () => {
    const branch = nameBranch();
    const body = { expected: null, commit: await commitOn() };
    const made = await effects.branch.create({ repository, branch }, MARKER, body, SIGNAL);
    const of = await lab.bare();
    assert.equal(await tip(branch), refOf(made).id);
    const changed = await of.text(['diff-tree', '--no-commit-id', '-r', '--raw', branch]);
    const modes = changed.split('\n').map((line) => [line.slice(1, 7), line.slice(8, 14), line.split('\t')[1]]);
    assert.deepEqual(modes, [
      ['100644', '000000', 'a.txt'],
      ['000000', '100644', 'deep/b.txt'],
      ['100644', '100755', 'run.sh'],
    ]);
    const log = await of.text(['log', '-1', '--format=%an %ae %aI %cI', branch]);
    assert.equal(log, 'mindmesh mesh@example.org 2026-11-21T10:00:00+00:00 2026-11-21T10:00:00+00:00');
    assert.equal(parseEffectKey(await of.text(['log', '-1', '--format=%B', branch])), MARKER.key);
  });

  test('branches / a tip that does not come after the one that is there is refused (E3)', async () => {
    const branch = nameBranch();
    const expected = await lab.as('bob').push({ branch, files: { 'bob.txt': 'mine\n' } });
    const target = { repository, branch };
    const body = { expected, commit: await commitOn(await tip()) };
    await assert.rejects(effects.branch.create(target, MARKER, body, SIGNAL), { retryable: false });
    assert.equal(await tip(branch), expected);
  });

  test('branches / a name that git does not take is a mistake of ours', async () => {
    for (const branch of ['../up', 'a..b', 'a b', '-x/../y', 'x.lock', 'a~1', '/a', 'a/', 'a//b', '.a']) {
      const body = { expected: null, sha: await tip() };
      await assert.rejects(effects.branch.create({ repository, branch }, MARKER, body, SIGNAL), {
        code: 'effect-invalid',
      });
    }
  });

  test('branches / a merged pull request is taken back file by file, also under later work; not where a file changed since', async () => {
    const head = nameBranch();
    const [one, two] = [`${head}/one.txt`, `${head}/two.txt`];
    await lab.as('bob').push({ branch: 'main', files: { [two]: 'before\n' } });
    await lab.as('alice').push({ branch: head, files: { [one]: '1\n', [two]: 'after\n' } });
    const number = await lab.as('alice').openPull({ head });
    const commit = await lab.as('bob').merge(number);
    await lab.as('bob').push({ branch: 'main', files: { 'later.txt': 'later\n' } });
    const revert = async () => {
      const { files: _, ...about } = await commitOn();
      return { expected: null, revert: { ...about, commit } };
    };
    const branch = `revert/${number}`;
    const adapter = effects.branch;
    const body = await revert();
    const made = await adapter.create({ repository, branch }, MARKER, body, SIGNAL);
    assert.equal(made.outcome, 'created');
    assert.equal((await adapter.create({ repository, branch }, MARKER, body, SIGNAL)).outcome, 'exists');
    assert.equal(await (await lab.bare()).textOf(branch, one), undefined);
    assert.equal(await (await lab.bare()).textOf(branch, two), 'before\n');
    assert.equal(await (await lab.bare()).textOf(branch, 'later.txt'), 'later\n');

    await lab.as('bob').push({ branch: 'main', files: { [one]: 'and more\n' } });
    const late = await adapter.create({ repository, branch: nameBranch() }, MARKER, await revert(), SIGNAL);
    assert.deepEqual(late, {
      outcome: 'conflict',
      problem: `it conflicts with a later commit in ${one}`,
      fix: 'Revert it manually.',
    });
  });

  test('pull requests / one that was merged before anybody knew that it was opened is not opened again', async () => {
    const head = nameBranch();
    await lab.as('bob').push({ branch: head, files: { [`${head}.txt`]: 'x\n' } });
    const adapter = effects['pull-request'];
    const target = { repository, head, base: 'main' };
    const body = { title: 'X', text: 'Text' };
    const { id } = refOf(await adapter.create(target, MARKER, body, SIGNAL));
    await lab.as('bob').merge(Number(id));
    await lab.as('bob').push({ branch: head, files: { [`${head}.txt`]: 'more\n' } });
    const again = await adapter.create(target, MARKER, body, SIGNAL);
    assert.deepEqual([again.outcome, refOf(again).id], ['exists', id]);
  });

  test('merges / a draft is not merged, nor one that was closed; one merged by somebody at that head is', async () => {
    const adapter = effects.merge;
    const draft = await openChange(lab, { draft: true });
    const create = ({ number, sha }: { number: number; sha: string }) =>
      adapter.create({ repository, number }, MARKER, { sha, method: 'squash' }, SIGNAL);
    assert.equal((await create(draft)).outcome, 'conflict');
    const closed = await openChange(lab);
    await lab.as('alice').editPull(closed.number, { state: 'closed' });
    assert.equal((await create(closed)).outcome, 'conflict');
    const merged = await openChange(lab);
    const id = await lab.as('bob').merge(merged.number, { sha: merged.sha });
    assert.deepEqual(await create(merged), { outcome: 'exists', ref: { id } });
  });

  test('branches / a merge commit has both parents, and is found again under later commits', async () => {
    const branch = nameBranch();
    const parent = await lab.as('bob').push({ branch, files: { 'mine.txt': 'mine\n' } });
    const merged = await lab.as('bob').push({ branch: 'main', files: { 'theirs.txt': 'theirs\n' } });
    const commit = { ...(await commitOn(parent)), merged, files: [{ path: 'mine.txt', text: 'mine\n' }] };
    const create = () => effects.branch.create({ repository, branch }, MARKER, { expected: parent, commit }, SIGNAL);
    const ref = refOf(await create());
    const bare = await lab.bare();
    assert.equal(await bare.text(['log', '-1', '--format=%P', branch]), `${parent} ${merged}`);
    assert.equal(await bare.text(['diff', '--name-only', merged, branch]), 'mine.txt');
    await lab.as('bob').push({ branch, files: { 'mine.txt': 'more\n' } });
    assert.deepEqual(await create(), { outcome: 'exists', ref });
  });

  test('branches / one is set to a commit that exists, and moved on to a later one', async () => {
    const [branch, newer] = [nameBranch(), await tip()];
    const older = await (await lab.bare()).text(['rev-parse', 'main~1']);
    const set = async (expected: string | null, sha: string) =>
      (await effects.branch.create({ repository, branch }, MARKER, { expected, sha }, SIGNAL)).outcome;
    assert.deepEqual(
      [await set(null, older), await set(older, newer), await set(null, older)],
      ['created', 'created', 'exists'],
    );
    assert.equal(await tip(branch), newer);
  });

  test('two nodes at once / one commit wins the branch, and one pull request is opened and merged (E3)', async () => {
    const nodes = [effects, lab.peer.effects];
    const [head, about] = [nameBranch(), await commitOn()];
    const pushes = await Promise.all(
      nodes.map(({ branch }, i) => {
        const commit = { ...about, files: [{ path: 'raced.txt', text: `${i}\n` }] };
        return branch.create({ repository, branch: head }, MARKER, { expected: null, commit }, SIGNAL);
      }),
    );
    assert.deepEqual(pushes.map(({ outcome }) => outcome).sort(), ['conflict', 'created']);

    const pair = { repository, head, base: 'main' };
    const body = { title: 'X', text: 'Text', reviewers: ['nobody', 'bob'] };
    const pulls = await Promise.all(nodes.map((node) => node['pull-request'].create(pair, MARKER, body, SIGNAL)));
    const [number = 0, other] = pulls.map((each) => Number(refOf(each).id));
    assert.equal(other, number);

    const sha = await tip(head);
    const merge = ({ merge }: typeof effects) =>
      merge.create({ repository, number }, MARKER, { sha, method: 'squash' }, SIGNAL);
    const merges = await Promise.all(nodes.map(merge));
    assert.deepEqual(
      merges.map((each) => refOf(each).id),
      [await tip(), await tip()],
    );
    assert.equal(await (await lab.bare()).text(['rev-parse', 'main~1']), about.parent);
    assert.equal(await forge.openPullRequest(pair, SIGNAL), undefined);
  });
}
