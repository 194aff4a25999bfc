import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { createGiteaPlatform } from '../../../daemon/adapters/forges/gitea/platform.ts';
import { Secret } from '../../../daemon/node/config/secret.ts';
import { effectsSection } from '../../../daemon/node/config/sections/effects.ts';
import { withMarker } from '../../../protocols/effects/marker.ts';
import { idsOf, keyNumber } from '../../contract/converging.suite.ts';
import { MARKER } from '../../contract/exact.suite.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';
import { openChange } from '../../support/forge-lab.ts';
import { startGiteaLab } from '../../support/gitea/lab.ts';
import { startPollingNode } from '../../support/polling-node.ts';
import { waitFor } from '../../support/wait-for.ts';

// Gitea's default sizes: a page has 30 entries unless the request says otherwise, and at most 50.
const lab = await startGiteaLab({ paginatesLike: '1.26', hasDefaultPageSizes: true });
after(() => lab.stop());

const { repository, forge, threads, effects } = lab;
const SIGNAL = new AbortController().signal;
const WAIT_MS = 60_000;
const range = (length: number) => Array.from({ length }, (_, i) => i + 1);
const FILES = { 'long.txt': 'line\n'.repeat(200) };
const onLines = (count: number) => range(count).map((line) => ({ path: 'long.txt', line, body: `On ${line}` }));

/** Returns a client for the proxy, and one for the server itself. */
function connectBoth() {
  const parts = {
    runtime: manualRuntime(),
    version: 'test',
    learnSecret: String,
    createDiffs: () => ({ history: () => assert.fail(), files: () => assert.fail() }),
  };
  const token = new Secret(lab.accounts.bot.token, 'test');
  return Promise.all(
    [lab.url, lab.server.url].map(async (url) => {
      const options = { gitea: { url, token }, effects: effectsSection.schema.parse({}) };
      const { openFeed, lookups } = (await createGiteaPlatform(options, parts)).client ?? assert.fail();
      assert.ok(openFeed && lookups);
      return { openFeed, lookups };
    }),
  );
}

/** Gitea's times are whole seconds, and a poll begins with the current one. */
async function startPolling() {
  const next = Math.floor(Date.now() / 1_000 + 1) * 1_000;
  await waitFor('the next second', () => Date.now() >= next);
  const clients = await connectBoth();
  const nodes = await Promise.all(
    clients.map(({ openFeed }) => startPollingNode({ repositories: [repository], openFeed })),
  );
  return async (expected: readonly string[]) => {
    for (const node of nodes) {
      await waitFor('the events', () => node.round().then(() => node.lines().length >= expected.length), WAIT_MS);
      assert.deepEqual(node.lines().sort(), expected);
    }
  };
}

test('host / Gitea long lists / a poll sees the 31st and the 56th comment of an issue', async () => {
  const number = await lab.as('alice').openIssue({ title: 'Long', body: '' });
  for (const count of [30, 24]) {
    for (const i of range(count)) await lab.as('alice').comment(number, `Thought ${i}`);
    const expectEvents = await startPolling();
    await lab.as('bob').comment(number, '/mindmesh ok');
    await expectEvents(['issue_comment.created by bob']);
  }
  assert.equal((await forge.comments({ repository, number }, SIGNAL)).items.length, 56);
  const { id } = await effects.comment.write({ repository, number }, MARKER, 'Mine.', SIGNAL);
  assert.deepEqual(await idsOf(effects.comment, { repository, number }, MARKER.key), [id]);
});

test('host / Gitea long lists / what follows pages of comments on lines is found', async () => {
  const { at, head, sha } = await openChange(lab, { files: FILES });
  await lab.as('bob').review(at.number, { event: 'COMMENT', body: 'Many.', comments: onLines(155) });

  const { id } = await effects.review.write(at, MARKER, { sha, text: '### First' }, SIGNAL);
  assert.deepEqual(await idsOf(lab.peer.effects.review, at, MARKER.key), [id]);
  await effects.review.rewrite?.(at, id, MARKER, { sha, text: '### Second' }, SIGNAL);
  assert.equal(await threads.summary(at, keyNumber(9), SIGNAL), withMarker('### Second', MARKER));
  assert.equal((await forge.reviewComments(at, SIGNAL)).items.length, 155);
  for (const { lookups } of await connectBoth())
    assert.equal((await lookups.timeline(at, 1_000, SIGNAL)).at(-1)?.reviewId, id);

  const expectEvents = await startPolling();
  await lab.as('bob').push({ branch: head, files: { 'more.txt': 'x\n' } });
  await lab.as('alice').comment(at.number, '/mindmesh review');
  for (const { lookups } of await connectBoth()) {
    const hasPush = async () => (await lookups.timeline(at, 1_000, SIGNAL)).filter(({ actor }) => actor === 'bob');
    await waitFor('the entry of the push', async () => (await hasPush()).length === 2, WAIT_MS);
  }
  await expectEvents(['issue_comment.created by alice', 'pull_request.synchronize by bob']);
});

test('host / Gitea long lists / a stranger’s huge pending review hides no later command from a poll', async () => {
  const { at } = await openChange(lab, { files: FILES });
  await lab.as('mallory').review(at.number, { body: 'Later.', comments: onLines(155) });
  const expectEvents = await startPolling();
  await lab.as('alice').comment(at.number, '/mindmesh review');
  await expectEvents(['issue_comment.created by alice']);
});

test('host / Gitea long lists / 55 reviews and 55 statuses are all read', async () => {
  const { at, sha } = await openChange(lab);
  for (const i of range(55)) {
    await lab.as('bob').review(at.number, { event: 'COMMENT', body: `Review ${i}` });
    await lab.as('bob').status(sha, { context: `check ${i}`, state: 'success' });
  }
  assert.equal((await forge.reviews(at, SIGNAL)).items.length, 55);
  assert.equal((await forge.checks({ repository, sha }, SIGNAL)).items.length, 55);
  const { id } = await effects.review.write(at, MARKER, { sha, text: 'Mine.' }, SIGNAL);
  assert.deepEqual(await idsOf(effects.review, at, MARKER.key), [id]);
});
