import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { GitHub } from '../../daemon/adapters/forges/github/client.ts';
import { writeBranch } from '../../daemon/adapters/forges/github/effects/branch.ts';
import { openPull } from '../../daemon/adapters/forges/github/effects/pull-request.ts';
import { createOwnLogin } from '../../daemon/adapters/forges/github/own-login.ts';
import { toExactAdapter } from '../../daemon/adapters/forges/shared/effects/exact.ts';
import type { CommitBody } from '../../protocols/effects/effect-bodies.ts';
import { parseEffectKey } from '../../protocols/effects/marker.ts';
import { isVerified } from '../support/github-lab/git-objects.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { exactSuite, MARKER, refOf } from './exact.suite.ts';

const SIGNAL = new AbortController().signal;
const clones = { withClone: () => assert.fail('only a revert requires a clone') };
const repository = 'acme/app';

describe('effects / commits and review requests at GitHub', () => {
  let lab: GitHubLab;
  let count = 0;
  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: repository, files: { 'a.txt': 'a\n' } }] });
  });
  after(() => lab.stop());

  const asApp = (github: GitHub = lab.client('app')) => toExactAdapter(writeBranch, { github, clones, isSigned: true });
  const tip = async (branch: string) => (await lab.bare().tip(branch)) ?? '';
  const show = (format: string, sha: string) => lab.bare().text(['log', '-1', `--format=${format}`, sha]);
  /** A branch of a person, and a commit for it. */
  const prepare = async (fields: Partial<CommitBody> = {}) => {
    const branch = `feature/x${++count}`;
    const parent = await lab.as('bob').push({ branch, files: { 'bob.txt': `${count}\n` } });
    const author = { name: 'mindmesh', email: 'mesh@example.org' };
    const files = [{ path: 'b.txt', text: 'b\n' }];
    const commit = { parent, message: 'Add b\n\nRefs #1', author, at: '2026-11-21T10:00:00Z', files, ...fields };
    const disturb = async () => void (await lab.as('bob').push({ branch, files: { 'later.txt': 'x\n' } }));
    return { branch, parent, target: { repository, branch }, body: { expected: parent, commit }, disturb };
  };

  exactSuite('signed commits', async () => ({ adapter: asApp(), ...(await prepare()) }));

  test('the commit of an App is verified, and that of a token is not', async () => {
    const [one, two] = [await prepare(), await prepare()];
    const signed = refOf(await asApp().create(one.target, MARKER, one.body, SIGNAL)).id;
    const byToken = toExactAdapter(writeBranch, { github: lab.client('mesh-bot'), clones, isSigned: false });
    const plain = refOf(await byToken.create(two.target, MARKER, two.body, SIGNAL)).id;
    assert.deepEqual([await isVerified(lab.bare(), signed), await isVerified(lab.bare(), plain)], [true, false]);
    assert.equal(await show('%an', signed), 'my-mesh[bot]');
  });

  for (const route of ['git/trees', 'git/commits', 'git/refs']) {
    test(`a node that dies after its write to ${route} leaves one commit, also under later ones`, async () => {
      const { branch, parent, target, body, disturb } = await prepare();
      const github = lab.client('app');
      const dying: GitHub = {
        request: async (asked, parameters, signal) => {
          const reply = await github.request(asked, parameters, signal);
          if (!asked.startsWith('GET') && asked.includes(route)) throw new Error('killed');
          return reply;
        },
      };
      await assert.rejects(asApp(dying).create(target, MARKER, body, SIGNAL), /killed/);
      const { id } = refOf(await asApp().create(target, MARKER, body, SIGNAL));
      assert.deepEqual(await lab.bare().commitsBetween(parent, await tip(branch)), [id]);
      await disturb();
      assert.deepEqual(await asApp().create(target, MARKER, body, SIGNAL), { outcome: 'exists', ref: { id } });
    });
  }

  test('a commit with the same key and other files does not count as this one', async () => {
    const { target, body } = await prepare();
    await asApp().create(target, MARKER, body, SIGNAL);
    const other = { ...body, commit: { ...body.commit, files: [{ path: 'b.txt', text: 'other\n' }] } };
    assert.equal((await asApp().create(target, MARKER, other, SIGNAL)).outcome, 'conflict');
  });

  test('the sign-off names the author of the commit, and is a trailer', async () => {
    for (const adapter of [
      asApp(),
      toExactAdapter(writeBranch, { github: lab.client('mesh-bot'), clones, isSigned: false }),
    ]) {
      const { target, body } = await prepare({ signOff: true });
      const { id } = refOf(await adapter.create(target, MARKER, body, SIGNAL));
      assert.equal(await show('%(trailers:key=Signed-off-by,valueonly)', id), await show('%an <%ae>', id));
      assert.equal(parseEffectKey(await show('%B', id)), MARKER.key);
    }
  });

  test('a merge commit has two parents, and the tree of the second with its files, if any', async () => {
    const merged = await lab.as('bob').push({ branch: 'main', files: { 'new.txt': 'new\n' } });
    for (const files of [[{ path: 'b.txt', text: 'b\n' }], []]) {
      const { parent, target, body } = await prepare({ merged, files });
      const { id } = refOf(await asApp().create(target, MARKER, body, SIGNAL));
      assert.equal(await show('%P', id), `${parent} ${merged}`);
      assert.equal(await lab.bare().text(['diff', '--name-only', merged, id]), files[0]?.path ?? '');
      assert.deepEqual(await asApp().create(target, MARKER, body, SIGNAL), { outcome: 'exists', ref: { id } });
    }
  });

  test('reviewers are asked, but not one whom GitHub refuses, and not again after their review', async () => {
    const { branch: head } = await prepare();
    const github = lab.client('app');
    const asked: unknown[] = [];
    const watched: GitHub = {
      request: (route, parameters, signal) => {
        if (route.endsWith('requested_reviewers')) asked.push(parameters?.reviewers);
        return github.request(route, parameters, signal);
      },
    };
    const adapter = toExactAdapter(openPull, { github: watched, self: createOwnLogin({ as: 'app' }, { github }) });
    const open = (reviewers: string[]) =>
      adapter.create({ repository, head, base: 'main' }, MARKER, { title: 'X', text: '', reviewers }, SIGNAL);
    const pull = { pull_number: Number(refOf(await open(['nobody-here', 'alice'])).id) };
    const { requested_reviewers } = await lab.as('bob').request('GET /repos/{owner}/{repo}/pulls/{pull_number}', pull);
    assert.deepEqual(
      (requested_reviewers as { login: string }[]).map(({ login }) => login),
      ['alice'],
    );
    await lab
      .as('alice')
      .request('POST /repos/{owner}/{repo}/pulls/{pull_number}/reviews', { ...pull, event: 'APPROVE' });
    assert.equal((await open(['alice'])).outcome, 'exists');
    assert.deepEqual(asked, [['nobody-here'], ['alice']]);
  });
});
