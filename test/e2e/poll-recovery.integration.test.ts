import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { EventLine } from '../../protocols/api/operator.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { getRow } from '../../roles/replica/tables/rows.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const WAIT_MS = 40_000;
const OPENED = 'com.github.issues.opened';
const COMMENTED = 'com.github.issue_comment.created';

/** Starts a polling node, which knows no peer, in a repository that already has the issue #1. */
async function setUp(t: TestContext, { keepsKey = false } = {}) {
  const [node, peer] = [await OrgNode.create(t, 'poller'), await OrgNode.create(t, 'peer')];
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  t.after(() => lab.stop());
  const alice = lab.as('alice');
  // GitHub's times are whole seconds.
  const passSecond = (second = Math.floor(Date.now() / 1_000)) =>
    waitFor('the next second', () => Date.now() >= (second + 1) * 1_000);
  const configure = (repositories: readonly string[]) =>
    node.configure({
      node: { roles: ['aggregator', 'orchestrator'], ...(keepsKey && { keyFile: 'node.key' }) },
      github: { baseUrl: lab.url, token: { file: 'token' }, throttle: false },
      ingest: { poll: { repositories, interval: '200ms' } },
    });
  const start = async () => {
    await passSecond();
    await node.start();
    await waitFor('the first poll', () => existsSync(join(node.dir, 'data/poll/acme%2Fapp.json')), WAIT_MS);
    await passSecond();
  };
  const listEvents = async () =>
    ((await node.json('events', '--all')) as EventLine[]).map(({ type, subject }) => `${type} ${subject}`).sort();
  await alice.openIssue({ title: 'From before the install' });
  await node.write('token', ACCOUNTS['mesh-bot'].token);
  await configure(['acme/app']);
  await start();
  await peer.configure({ node: { roles: ['general'] }, mesh: { join: [`127.0.0.1:${node.ports.mesh}`] } });
  return {
    node,
    peer,
    alice,
    configure,
    start,
    loseDisk: async () => {
      await node.stop();
      await rm(join(node.dir, 'data'), { recursive: true });
    },
    expectEvents: async (...expected: readonly string[]) => {
      const hasAll = (events: readonly string[]) => expected.every((event) => events.includes(event));
      await waitFor(expected.join(), async () => hasAll(await listEvents()), WAIT_MS);
      assert.deepEqual(await listEvents(), expected.toSorted());
    },
  };
}

for (const keepsKey of [true, false]) {
  test(`e2e / poll recovery / acts during the loss of a disk become events once, with ${keepsKey ? 'the old' : 'a new'} key (I5)`, async (t) => {
    const { node, peer, alice, start, loseDisk, expectEvents } = await setUp(t, { keepsKey });
    await alice.openIssue({ title: 'Before the loss' });
    await expectEvents(`${OPENED} acme/app#2`);
    await peer.start();
    await waitFor('the copy', async () => (await peer.text('events', '--all')).includes('acme/app#2'), WAIT_MS);
    await peer.stop();
    await loseDisk();
    await alice.openIssue({ title: 'During the loss' });
    await alice.comment(2, '/mindmesh ok');
    // The node polls before any peer has sent it the logs.
    await start();
    await alice.comment(3, 'After the return');
    await expectEvents(`${COMMENTED} acme/app#3`);
    await peer.start();
    await expectEvents(...[2, 3].flatMap((number) => [OPENED, COMMENTED].map((type) => `${type} acme/app#${number}`)));
    assert.doesNotMatch(await node.text('status'), /polling of/);
  });
}

test('e2e / poll recovery / a restored node catches up in a repository that had no events (I5)', async (t) => {
  const { node, alice, start, loseDisk, expectEvents } = await setUp(t);
  await node.json('backup', 'backup.gz', '--with-keys');
  await loseDisk();
  await alice.openIssue({ title: 'After the backup' });
  await node.json('restore', 'backup.gz');
  await start();
  await expectEvents(`${OPENED} acme/app#2`);
});

test('e2e / poll recovery / a repository that is added again starts at the present', async (t) => {
  const { node, alice, configure, start, expectEvents } = await setUp(t);
  await node.stop();
  await configure([]);
  await node.start();
  await alice.openIssue({ title: 'While it was removed' });
  await node.stop();
  await configure(['acme/app']);
  await start();
  await alice.openIssue({ title: 'After it was added again' });
  await expectEvents(`${OPENED} acme/app#3`);
});

test('e2e / poll recovery / status reports a gap that is older than the retention (I5)', async (t) => {
  const { node, alice, loseDisk, expectEvents } = await setUp(t);
  await node.json('backup', 'backup.gz', '--with-keys');
  await loseDisk();
  await alice.openIssue({ title: 'Too long ago' });
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 8 * DAY_MS });
  await alice.openIssue({ title: 'Recent' });
  await node.json('restore', 'backup.gz');
  await node.start();
  await expectEvents(`${OPENED} acme/app#3`);
  assert.match(await node.text('status'), /the polling of acme\/app skipped updates/);
});

test('e2e / poll recovery / a node that keeps running records its repositories again before they expire', async (t) => {
  const { node } = await setUp(t);
  const now = Date.now() + DAY_MS;
  t.mock.timers.enable({ apis: ['Date'], now });
  const { store, card } = node.core;
  await waitFor('a new card', () => getRow(store.tables, 'cards', card.peer)?.at === now, WAIT_MS);
});
