import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { request } from 'playwright-core';
import { createGiteaPlatform } from '../../../daemon/adapters/forges/gitea/platform.ts';
import { Secret } from '../../../daemon/node/config/secret.ts';
import { effectsSection } from '../../../daemon/node/config/sections/effects.ts';
import { GiteaCompleter } from '../../../roles/aggregator/gitea/completer.ts';
import { prepareDelivery } from '../../../roles/aggregator/prepare-delivery.ts';
import { getTrustLevel } from '../../../roles/policy/trust.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';
import { effectRecord } from '../../fakes/records.ts';
import { OPTIONS, SECRET } from '../../support/deliveries.ts';
import { type GiteaAccount, type GiteaServer, startGitea } from '../../support/gitea/server.ts';
import {
  collectWebhooks,
  type PollingNode,
  type PollingNodeOptions,
  startPollingNode,
} from '../../support/polling-node.ts';
import { waitFor } from '../../support/wait-for.ts';

const WAIT_MS = 90_000;

let gitea: GiteaServer;
/** The owner, a collaborator, a stranger, and the mesh. */
let alice: GiteaAccount;
let bob: GiteaAccount;
let eve: GiteaAccount;
let mesh: GiteaAccount;

before(async () => {
  // The default from Gitea 1.26 on.
  gitea = await startGitea('[server]\nPUBLIC_URL_DETECTION = auto\n');
  [alice, bob] = [await gitea.addAccount('alice'), await gitea.addAccount('bob')];
  [eve, mesh] = [await gitea.addAccount('eve'), await gitea.addAccount('mesh')];
});
after(() => gitea?.stop());

/** Returns its path in the API. */
async function createRepository(name: string, isEmpty = false): Promise<string> {
  await alice.request('POST /user/repos', { name, auto_init: !isEmpty });
  for (const { login } of [bob, mesh])
    await alice.request(`PUT /repos/alice/${name}/collaborators/${login}`, { permission: 'write' });
  return `/repos/alice/${name}`;
}

async function start(name: string, options: Partial<PollingNodeOptions> = {}): Promise<PollingNode> {
  const runtime = manualRuntime();
  const { client } = await createGiteaPlatform(
    { gitea: { url: gitea.url, token: new Secret(mesh.token, 'test') }, effects: effectsSection.schema.parse({}) },
    {
      runtime,
      version: 'test',
      learnSecret: String,
      createDiffs: () => ({ history: () => assert.fail(), files: () => assert.fail() }),
    },
  );
  assert.ok(client?.lookups && client.openFeed);
  const completer = new GiteaCompleter({ gitea: { forge: client.forge, lookups: client.lookups }, runtime });
  return startPollingNode({
    repositories: [`127.0.0.1/alice/${name}`],
    openFeed: client.openFeed,
    completer,
    ...options,
  });
}

function pollUntil(node: PollingNode, count: number): Promise<unknown> {
  return waitFor(`${count} events`, () => node.round().then(() => node.events().length >= count), WAIT_MS);
}

/** Gitea's times are whole seconds. */
function waitForNextSecond(): Promise<unknown> {
  const next = Math.floor(Date.now() / 1_000 + 1) * 1_000;
  return waitFor('the next second', () => Date.now() >= next, WAIT_MS);
}

async function readHead(api: string): Promise<string> {
  return (await alice.request<{ head: { sha: string } }>(`GET ${api}/pulls/1`)).head.sha;
}

/** The API cannot add a comment to an older review. */
async function replyOnWebPage(api: string): Promise<void> {
  const [review] = await alice.request<{ id: number }[]>(`GET ${api}/pulls/1/reviews`);
  await using web = await request.newContext({ baseURL: gitea.url, failOnStatusCode: true });
  await web.post('/user/login', { form: { user_name: alice.login, password: alice.password } });
  const _csrf = (await web.storageState()).cookies.find(({ name }) => name === '_csrf')?.value ?? '';
  const place = { origin: 'diff', side: 'proposed', path: 'a.js', line: 1, latest_commit_id: await readHead(api) };
  const form = { ...place, _csrf, single_review: true, reply: review?.id ?? 0, content: 'Because.' };
  await web.post(`${api.replace('/repos', '')}/pulls/1/files/reviews/comments`, { form });
}

/** Each act, which sends one webhook, and the events that it gives. */
function listSteps(api: string, label: number): [() => Promise<unknown>, ...string[]][] {
  const review = { event: 'COMMENT', body: 'Hm.', comments: [{ path: 'a.js', new_position: 1, body: 'Why?' }] };
  const merge = () => bob.request(`POST ${api}/pulls/1/merge`, { Do: 'merge' }).then(() => true);
  const addLabel = () => bob.request(`POST ${api}/issues/2/labels`, { labels: [label] });
  return [
    [
      () => alice.request(`POST ${api}/pulls`, { head: 'topic', base: 'main', title: 'WIP: A' }),
      'pull_request.opened by alice',
    ],
    [() => bob.request(`PATCH ${api}/pulls/1`, { title: 'A' }), 'pull_request.ready_for_review by bob'],
    [
      () => bob.request(`POST ${api}/contents/b.js`, { content: btoa('b\n'), branch: 'topic' }),
      'pull_request.synchronize by bob',
    ],
    [() => eve.request(`POST ${api}/issues/1/comments`, { body: '/mindmesh review' }), 'issue_comment.created by eve'],
    [
      () => bob.request(`POST ${api}/pulls/1/reviews`, review),
      'pull_request_review.submitted by bob',
      'pull_request_review_comment.created by bob',
    ],
    [
      () => replyOnWebPage(api),
      'pull_request_review_comment.created by alice',
      'pull_request_review.submitted by alice',
    ],
    [
      async () => bob.request(`POST ${api}/statuses/${await readHead(api)}`, { state: 'success', context: 'ci' }),
      'status by bob',
    ],
    [() => bob.request(`PATCH ${api}/pulls/1`, { state: 'closed' }), 'pull_request.closed by bob'],
    [() => alice.request(`PATCH ${api}/pulls/1`, { state: 'open' }), 'pull_request.reopened by alice'],
    [() => waitFor('the merge', merge, WAIT_MS), 'pull_request.closed merged by bob'],
    [() => eve.request(`POST ${api}/issues`, { title: 'Broken' }), 'issues.opened by eve'],
    [addLabel, 'issues.labeled bug by bob'],
    [() => bob.request(`DELETE ${api}/issues/2/labels/${label}`), 'issues.unlabeled bug by bob'],
    [addLabel, 'issues.labeled bug by bob'],
    [() => bob.request(`PATCH ${api}/issues/2`, { body: 'More' }), 'issues.edited by nobody'],
  ];
}

test('host / Gitea poll / each act is one event, and means what its webhook means', { timeout: 600_000 }, async (t) => {
  const api = await createRepository('app');
  await alice.request(`POST ${api}/contents/a.js`, { content: btoa('a\n'), new_branch: 'topic' });
  const label = await alice.request<{ id: number }>(`POST ${api}/labels`, { name: 'bug', color: '#ff0000' });
  const { url, requests } = await collectWebhooks(t, 'gitea');
  const events = ['issues', 'issue_comment', 'pull_request', 'status'];
  const config = { url, content_type: 'json', secret: SECRET };
  await alice.request(`POST ${api}/hooks`, { type: 'gitea', active: true, events, config });
  const [hookFirst, pollFirst] = [await start('app'), await start('app')];
  const expected: string[] = [];
  for (const [act, ...lines] of listSteps(api, label.id)) {
    await act();
    await pollUntil(pollFirst, expected.push(...lines));
    await waitFor('its webhook', () => requests.length > 0, WAIT_MS);
    const webhooks = requests.splice(0);
    for (const node of [hookFirst, pollFirst]) await node.receive(webhooks);
    await hookFirst.round();
    assert.deepEqual(pollFirst.lines(), expected);
  }
  assert.deepEqual(hookFirst.lines(), expected.with(-1, 'issues.edited by bob'));
  const toMeanings = (node: PollingNode) =>
    node.events().map((event) => [event.kind, event.subject, getTrustLevel(event), event.data.comment?.inReplyTo]);
  assert.deepEqual(toMeanings(pollFirst), toMeanings(hookFirst));
  assert.deepEqual(pollFirst.actKeys(), hookFirst.actKeys());
});

test('host / Gitea poll / begins now, and after a restart reports a burst, with an edited comment as nobody’s', async () => {
  const api = await createRepository('burst', true);
  await alice.request(`POST ${api}/issues`, { title: 'Old' });
  await alice.request(`POST ${api}/issues/1/comments`, { body: '/mindmesh ok' });
  await waitForNextSecond();
  const { cursors, journal } = await start('burst');
  const { id } = await alice.request<{ id: number }>(`POST ${api}/issues/1/comments`, { body: 'Hm.' });
  await waitForNextSecond();
  for (let i = 0; i < 52; i++) await eve.request(`POST ${api}/issues`, { title: `Issue ${i}` });
  await bob.request(`PATCH ${api}/issues/comments/${id}`, { body: '/mindmesh ok' });
  const node = await start('burst', { cursors, journal });
  assert.deepEqual(node.lines().sort(), ['issue_comment.edited by nobody', ...Array(52).fill('issues.opened by eve')]);
});

test('host / Gitea poll / a stranger’s push to a collaborator’s fork is a stranger’s', async () => {
  const api = await createRepository('forked');
  await bob.request(`POST ${api}/forks`, {});
  await bob.request('PUT /repos/bob/forked/collaborators/eve', { permission: 'write' });
  await bob.request('POST /repos/bob/forked/contents/a.js', { content: btoa('a\n'), new_branch: 'topic' });
  const [early, late] = [await start('forked'), await start('forked')];
  await bob.request(`POST ${api}/pulls`, { head: 'bob:topic', base: 'main', title: 'A' });
  await pollUntil(early, 1);
  await eve.request('POST /repos/bob/forked/contents/b.js', { content: btoa('b\n'), branch: 'topic' });
  await pollUntil(early, 2);
  await pollUntil(late, 1);
  assert.deepEqual(early.lines(), ['pull_request.opened by bob', 'pull_request.synchronize by eve']);
  assert.deepEqual(early.events().map(getTrustLevel), ['collaborator', 'stranger']);
  assert.deepEqual(late.events().map(getTrustLevel), ['stranger']);
});

test('host / Gitea poll / an own pull request is an event a second after its effect, without a round', async () => {
  const api = await createRepository('early');
  const node = await start('early');
  await mesh.request(`POST ${api}/contents/a.js`, { content: btoa('a\n'), new_branch: 'topic' });
  await mesh.request(`POST ${api}/pulls`, { head: 'topic', base: 'main', title: 'A' });
  const target = { repository: '127.0.0.1/alice/early', head: 'topic', base: 'main' };
  await node.journal.append(effectRecord(1, { at: node.runtime.wall(), kind: 'pull-request', target }));
  await node.runtime.advance(1_000);
  await node.poller.drained();
  assert.deepEqual(node.lines(), ['pull_request.opened by mesh']);
});

test('host / Gitea poll / a repository that the token cannot see is a problem until it can', async () => {
  await alice.request('POST /user/repos', { name: 'hidden', private: true });
  const node = await start('hidden');
  assert.match((await node.tryRound())[0]?.fix ?? '', /access to it/);
  await alice.request('PUT /repos/alice/hidden/collaborators/mesh', { permission: 'read' });
  await node.round();
});

test('gitea poll / a repository stays one if people and the node use different addresses', async (t) => {
  const api = await createRepository('two-addresses');
  const hook = await collectWebhooks(t, 'gitea');
  const config = { url: hook.url, content_type: 'json', secret: SECRET };
  await alice.request(`POST ${api}/hooks`, { type: 'gitea', active: true, events: ['issues'], config });
  const node = await start('two-addresses');
  const headers = { authorization: `token ${alice.token}`, 'content-type': 'application/json' };
  const url = `${gitea.url.replace('127.0.0.1', 'localhost')}/api/v1${api}/issues`;
  assert.equal((await fetch(url, { method: 'POST', headers, body: '{"title":"Broken"}' })).status, 201);
  const delivered = await waitFor('the webhook', () => hook.requests[0], WAIT_MS);
  await node.aggregator.admit(prepareDelivery(delivered, { ...OPTIONS, host: '127.0.0.1' }), 'gitea');
  await bob.request(`POST ${api}/issues/1/comments`, { body: 'Here too.' });
  await pollUntil(node, 2);
  assert.deepEqual(
    node.events().map(({ source, subject }) => [new URL(source).hostname, subject]),
    [
      ['localhost', '127.0.0.1/alice/two-addresses#1'],
      ['127.0.0.1', '127.0.0.1/alice/two-addresses#1'],
    ],
  );
});
