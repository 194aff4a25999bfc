import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { type APIRequestContext, request } from 'playwright-core';
import { createGiteaPlatform } from '../../../daemon/adapters/forges/gitea/platform.ts';
import { Secret } from '../../../daemon/node/config/secret.ts';
import { effectsSection } from '../../../daemon/node/config/sections/effects.ts';
import { WebhookFront } from '../../../daemon/web/http/webhooks/front.ts';
import { type MeshEvent, MeshEventSchema } from '../../../protocols/events/event.ts';
import { Aggregator } from '../../../roles/aggregator/aggregator.ts';
import { GiteaCompleter } from '../../../roles/aggregator/gitea/completer.ts';
import { prepareDelivery } from '../../../roles/aggregator/prepare-delivery.ts';
import { isNewBase, isNewHead } from '../../../roles/policy/forges/forges.ts';
import { parseQuestion } from '../../../roles/policy/question.ts';
import { isReply, parseReviewCommand } from '../../../roles/policy/review.ts';
import { getTrustLevel } from '../../../roles/policy/trust.ts';
import type { DeliveryRequest } from '../../../roles/ports/ingest.ts';
import { MemoryJournal } from '../../fakes/journal.ts';
import { keeperOf, MemoryBlobs } from '../../fakes/memory-blobs.ts';
import { type GiteaAccount, type GiteaServer, startGitea } from '../../support/gitea/server.ts';
import { loggedRuntime } from '../../support/http.ts';
import { waitFor } from '../../support/wait-for.ts';

const API = '/repos/acme/app';
const REPOSITORY = 'git.example.com/acme/app';
const OPTIONS = { secrets: ['secret'], org: 'acme', host: 'git.example.com' };
const EVENTS = ['push', 'issues', 'issue_comment', 'pull_request', 'status'];
const WAIT_MS = 90_000;

const journal = new MemoryJournal({ held: false });
const requests: DeliveryRequest[] = [];
const server = createServer((incoming, response) => front.handle(incoming, response));
let front: WebhookFront;
let aggregator: Aggregator;
let gitea: GiteaServer;
/** A maintainer, a stranger, and the mesh, which may write but not administer. */
let alice: GiteaAccount;
let eve: GiteaAccount;
let mesh: GiteaAccount;
/** The session of alice at the web pages. */
let web: APIRequestContext;

before(async () => {
  gitea = await startGitea();
  [alice, eve, mesh] = [await gitea.addAccount('alice'), await gitea.addAccount('eve'), await gitea.addAccount('mesh')];
  await alice.request('POST /orgs', { username: 'acme' });
  await alice.request('POST /orgs/acme/repos', { name: 'app', auto_init: true });
  await alice.request(`PUT ${API}/collaborators/mesh`, { permission: 'write' });
  web = await request.newContext({ baseURL: gitea.url, failOnStatusCode: true });
  await web.post('/user/login', { form: { user_name: alice.login, password: alice.password } });
  await startAggregator();
  await addWebhook('/hooks/tea');
});
after(async () => {
  server.close().closeAllConnections();
  await web?.dispose();
  await gitea?.stop();
});

async function startAggregator(): Promise<void> {
  const { runtime } = loggedRuntime();
  const unused = () => assert.fail('no diff is needed');
  const { client } = await createGiteaPlatform(
    { gitea: { url: gitea.url, token: new Secret(mesh.token, 'test') }, effects: effectsSection.schema.parse({}) },
    {
      runtime,
      version: 'test',
      learnSecret: (secret) => secret,
      createDiffs: () => ({ history: unused, files: unused }),
    },
  );
  assert.ok(client?.lookups);
  const completer = new GiteaCompleter({ gitea: { forge: client.forge, lookups: client.lookups }, runtime });
  const meter = { count: () => {}, observe: () => {} };
  const blobs = keeperOf(new MemoryBlobs());
  aggregator = new Aggregator({}, { journal, tables: journal.tables, blobs, runtime, meter, completer });
  const read = async (each: DeliveryRequest) => {
    requests.push({ ...each, body: new Uint8Array(each.body) });
    return prepareDelivery(each, OPTIONS);
  };
  front = new WebhookFront(
    { paths: { '/webhook/github': 'github', '/hooks/tea': 'gitea' }, body: { maxBytes: 2 ** 20, deadlineMs: WAIT_MS } },
    { read, ingest: aggregator, runtime, meter },
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
}

function addWebhook(path: string): Promise<{ id: number }> {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  const config = { url, content_type: 'json', secret: 'secret' };
  return alice.request(`POST ${API}/hooks`, { type: 'gitea', active: true, events: EVENTS, config });
}

async function submitForm(path: string, form: Record<string, string | number>): Promise<void> {
  const token = (await web.storageState()).cookies.find(({ name }) => name === '_csrf')?.value ?? '';
  await web.post(`/acme/app/${path}`, { form: { ...form, _csrf: token } });
}

function listEvents(): MeshEvent[] {
  return journal.records.flatMap((record) => (record.type === 'event' ? MeshEventSchema.parse(record.event) : []));
}

/** Returns the events of a type once there are that many. */
function received(type: string, count = 1): Promise<MeshEvent[]> {
  const probe = () => {
    const events = listEvents().filter((event) => event.type === `com.gitea.${type}`);
    return events.length >= count ? events : undefined;
  };
  return waitFor(`${count} × ${type}`, probe, WAIT_MS);
}

async function nth(type: string, ordinal = 1): Promise<MeshEvent> {
  return (await received(type, ordinal))[ordinal - 1] ?? assert.fail();
}

test('host / Gitea webhooks / a test delivery is a ping, and at GitHub’s path it is refused with the right one', async () => {
  await alice.request(`POST ${API}/hooks/1/tests`);
  await waitFor('the ping', async () => (await aggregator.stats()).deliveries.ping, WAIT_MS);
  const { id } = await addWebhook('/webhook/github');
  await alice.request(`POST ${API}/hooks/${id}/tests`);
  const { fix } = await waitFor('the refusal', () => front.deliveries.list()[0], WAIT_MS);
  assert.match(fix, /with \/hooks\/tea, .* ingest\.gitea\.secrets/);
  assert.deepEqual(listEvents(), []);
  await alice.request(`DELETE ${API}/hooks/${id}`);
});

test('host / Gitea webhooks / a stranger’s issue stays a stranger’s, and a maintainer’s comment is trusted', async () => {
  await eve.request(`POST ${API}/issues`, { title: 'It breaks' });
  await alice.request(`POST ${API}/issues/1/comments`, { body: 'When?' });
  const [issue, comment] = [await nth('issues.opened'), await nth('issue_comment.created')];
  assert.deepEqual([issue.kind, issue.subject, issue.authorassociation], ['issue_opened', `${REPOSITORY}#1`, 'NONE']);
  assert.deepEqual([comment.kind, comment.actortype], ['issue_commented', 'user']);
  assert.notEqual(getTrustLevel(comment), 'stranger');
  assert.equal(comment.data.facts?.openerAssociation, 'NONE');
});

test('host / Gitea webhooks / each label that is added or removed is one event', async () => {
  for (const name of ['a', 'b', 'c']) await alice.request(`POST ${API}/labels`, { name, color: '#ff0000' });
  await alice.request(`POST ${API}/issues/1/labels`, { labels: ['a', 'b'] });
  await submitForm('issues/labels', { issue_ids: 1, action: 'attach', id: 3 });
  await alice.request(`DELETE ${API}/issues/1/labels/1`);
  await alice.request(`DELETE ${API}/issues/1/labels`);
  for (const type of ['issues.unlabeled', 'issues.labeled'])
    assert.deepEqual((await received(type, 3)).map(({ data }) => data.label).sort(), ['a', 'b', 'c']);
  assert.equal((await nth('issues.labeled')).authorassociation, 'NONE');
});

test('host / Gitea webhooks / a draft is opened, gets a commit, and becomes ready', async () => {
  await alice.request(`POST ${API}/contents/a.js`, { new_branch: 'topic', content: btoa('a\nb\nc\n') });
  assert.equal((await nth('push')).data.push?.created, true);
  await alice.request(`POST ${API}/pulls`, { title: 'WIP: Letters', head: 'topic', base: 'main' });
  const { kind, data } = await nth('pull_request.opened');
  assert.deepEqual(
    [kind, data.pullRequest?.draft, data.pullRequest?.head.repository],
    ['pr_created', true, REPOSITORY],
  );
  await alice.request(`POST ${API}/contents/b.js`, { branch: 'topic', content: btoa('d\n') });
  assert.ok(isNewHead(await nth('pull_request.synchronize')));
  await alice.request(`PATCH ${API}/pulls/2`, { title: 'Letters' });
  assert.equal((await nth('pull_request.ready_for_review')).kind, 'review_started');
});

test('host / Gitea webhooks / remarks, replies and single comments arrive as at GitHub, each once', async () => {
  const [onLine, submitted] = ['pull_request_review_comment.created', 'pull_request_review.submitted'];
  const comments = [{ path: 'a.js', new_position: 2, body: 'Wrong letter.' }];
  const { id } = await mesh.request<{ id: number }>(`POST ${API}/pulls/2/reviews`, {
    event: 'REQUEST_CHANGES',
    body: 'No.',
    comments,
  });
  const { review, pullRequest } = (await nth(submitted)).data;
  assert.deepEqual([review?.id, review?.state, review?.body], [id, 'changes_requested', 'No.']);
  const remark = (await nth(onLine)).data.comment;
  assert.deepEqual([remark?.path, remark?.line, remark?.inReplyTo], ['a.js', 2, undefined]);

  const form = {
    origin: 'diff',
    side: 'proposed',
    path: 'a.js',
    single_review: 'true',
    latest_commit_id: pullRequest?.head.sha ?? '',
  };
  const write = (fields: object) => submitForm('pulls/2/files/reviews/comments', { ...form, ...fields });
  await write({ line: 2, reply: id, content: 'Why?' });
  assert.equal(parseQuestion(await nth(onLine, 2))?.comment.inReplyTo, remark?.id);
  // Within one second their payloads are the same.
  await write({ line: 1, content: '/mindmesh why' });
  await write({ line: 3, content: 'And this.' });
  assert.deepEqual(parseReviewCommand(await nth(onLine, 3)), { name: 'why' });
  await alice.request(`POST ${API}/issues/2/comments`, { body: 'Below.' });
  const below = await nth('issue_comment.created', 2);
  assert.deepEqual([below.kind, below.data.issue?.isPullRequest], ['pr_commented', true]);
  assert.deepEqual(
    (await received(onLine, 4)).map(({ data }) => data.comment?.body),
    ['Wrong letter.', 'Why?', '/mindmesh why', 'And this.'],
  );
  assert.deepEqual((await received(submitted, 4)).map(isReply), [false, true, true, true]);
});

test('host / Gitea webhooks / a failed status is an alarm only on the default branch', async () => {
  const { head, base } = (await nth('pull_request.synchronize')).data.pullRequest ?? assert.fail();
  for (const [i, { sha }] of [head, base].entries()) {
    await alice.request(`POST ${API}/statuses/${sha}`, { context: 'tests', state: 'failure' });
    assert.equal((await nth('status', i + 1)).kind, sha === base.sha ? 'needs_attention' : 'check_completed');
  }
});

test('host / Gitea webhooks / a fork is named, and so is a former base', async () => {
  await eve.request(`POST ${API}/forks`, {});
  await eve.request('POST /repos/eve/app/contents/e.js', { new_branch: 'mine', content: btoa('e\n') });
  await eve.request(`POST ${API}/pulls`, { title: 'Mine', head: 'eve:mine', base: 'main' });
  const { data, authorassociation } = await nth('pull_request.opened', 2);
  assert.deepEqual([data.pullRequest?.head.repository, authorassociation], ['git.example.com/eve/app', 'NONE']);
  await eve.request(`PATCH ${API}/pulls/3`, { base: 'topic' });
  assert.ok(isNewBase(await nth('pull_request.edited')));
});

test('host / Gitea webhooks / a pull request without a branch is not from the repository itself', async (t) => {
  const cwd = await mkdtemp(join(tmpdir(), 'mindmesh-agit-'));
  t.after(() => rm(cwd, { recursive: true }));
  const git = (line: string) => promisify(execFile)('git', line.split(' '), { cwd });
  await git(`clone ${gitea.url.replace('//', `//eve:${eve.token}@`)}/acme/app .`);
  await git('-c user.name=eve -c user.email=eve@example.com commit --allow-empty -m Nothing');
  await git('push origin HEAD:refs/for/main/idea');
  const { head } = (await nth('pull_request.opened', 3)).data.pullRequest ?? assert.fail();
  assert.deepEqual([head.ref, head.repository], ['refs/pull/4/head', undefined]);
});

test('host / Gitea webhooks / a replay, which has a new id, adds no event', async () => {
  await aggregator.drained();
  for (const [i, each] of [...requests].entries()) {
    const headers = { ...each.headers, 'x-gitea-delivery': `replay-${i}` };
    const { status } = await aggregator.admit(prepareDelivery({ ...each, headers }, OPTIONS), 'gitea');
    assert.match(status, /duplicate|ping/);
  }
});

test('host / Gitea webhooks / a renamed repository keeps its subjects', async () => {
  await alice.request(`PATCH ${API}`, { name: 'shop' });
  await alice.request('PATCH /repos/acme/shop/issues/1', { state: 'closed' });
  const { repository, subject } = await nth('issues.closed');
  assert.deepEqual([repository, subject], ['git.example.com/acme/shop', `${REPOSITORY}#1`]);
});
