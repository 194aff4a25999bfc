import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { WebSocket } from 'ws';
import { isOrgOrchestrator } from '../../daemon/node/orgs/org-nodes.ts';
import { STREAM_PATHS } from '../../protocols/api/operator-api.ts';
import { PROTOCOLS } from '../../protocols/names.ts';
import { encodeFrame } from '../../protocols/wire/frames.ts';
import { requestOnce } from '../../roles/ports/mesh/request-reply.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const sessionUrl = ({ ports }: OrgNode) => `http://127.0.0.1:${ports.api}/v1/session`;
const createLink = async (node: OrgNode) => ({ code: /code=(\S+)/.exec(await node.text('ui'))?.[1] ?? assert.fail() });
const createToken = async (node: OrgNode, name: string) =>
  (await node.text('token', 'create', name, '--role', 'operator', '-o', 'name')).trim();

/** Returns the cookie; empty if the sign-in is refused. */
async function signIn(node: OrgNode, body: object): Promise<string> {
  const headers = { 'content-type': 'application/json', connection: 'close' };
  const response = await fetch(sessionUrl(node), { method: 'POST', headers, body: JSON.stringify(body) });
  return response.headers.getSetCookie()[0]?.split(';')[0] ?? '';
}

function fetchStatuses(cookie: string, ...nodes: readonly OrgNode[]): Promise<number[]> {
  const headers = { cookie, connection: 'close' };
  return Promise.all(nodes.map(async (node) => (await fetch(sessionUrl(node), { headers })).status));
}

async function requestLink(node: OrgNode, credential: Record<string, string>): Promise<{ code: string }> {
  const headers = { ...credential, 'content-type': 'application/json', connection: 'close' };
  const text = await (await fetch(`${sessionUrl(node)}/link`, { method: 'POST', headers, body: '{}' })).text();
  return { code: /code=([\w-]+)/.exec(text)?.[1] ?? assert.fail(text) };
}

async function openStream({ ports }: OrgNode, path: string, headers: Record<string, string>) {
  const { status, body } = await fetch(`http://127.0.0.1:${ports.api}${path}`, { headers });
  assert.equal(status, 200);
  const stream = { isOpen: true };
  const end = () => Object.assign(stream, { isOpen: false });
  body?.pipeTo(new WritableStream()).then(end, end);
  return stream;
}

async function openSocket({ ports }: OrgNode, cookie: string) {
  const socket = new WebSocket(`ws://127.0.0.1:${ports.api}/v1/live`, { headers: { cookie } });
  await once(socket, 'open');
  const stream = { isOpen: true };
  socket.once('close', () => Object.assign(stream, { isOpen: false }));
  return stream;
}

async function signOut(node: OrgNode, cookie: string): Promise<void> {
  assert.equal((await fetch(sessionUrl(node), { method: 'DELETE', headers: { cookie } })).status, 204);
}

function waitUntilMet(a: OrgNode, b: OrgNode): Promise<boolean> {
  const knows = ({ core }: OrgNode, { core: other }: OrgNode) =>
    isOrgOrchestrator(core, other.card.peer) &&
    core.roster.members().some(({ presence }) => presence.epoch === other.replica.epoch);
  return waitFor('the orchestrators know each other', () => knows(a, b) && knows(b, a), 60_000);
}

function describeNode(roles: readonly string[], { ports }: OrgNode) {
  return { node: { roles }, mesh: { join: [`127.0.0.1:${ports.mesh}`] } };
}

async function startIssuer(t: TestContext): Promise<OrgNode> {
  const node = await OrgNode.create(t, 'first', { node: { roles: ['orchestrator'] } });
  await node.cli('org', 'init', 'acme');
  await node.start();
  return node;
}

/** Whether a node is told the sign-ins of another. */
async function isAnswered({ core }: OrgNode, other: OrgNode): Promise<boolean> {
  const frame = encodeFrame({ type: 'tokens', tokens: [] });
  return (await requestOnce(core, PROTOCOLS.signIn, other.core.card.peer, frame)) !== undefined;
}

test('e2e / sign-in / it holds at every orchestrator', async (t) => {
  const a = await startIssuer(t);
  const b = await OrgNode.create(t, 'second', describeNode(['orchestrator'], a));
  await b.start();
  await waitUntilMet(a, b);

  await t.test('a link works once, at any of them, and signing out holds at all', async () => {
    const link = await createLink(a);
    const cookies = await Promise.all([signIn(b, link), signIn(b, link)]);
    const [cookie = '', ...others] = [...cookies, await signIn(a, link)].filter(Boolean);
    assert.deepEqual([await fetchStatuses(cookie, a, b), others], [[200, 200], []]);
    assert.match(await b.text('token', 'list'), /browser-/);
    assert.ok(!(await readFile(join(a.dir, 'data/sign-ins.json'), 'utf8')).includes(cookie.slice(-43)));
    await signOut(b, cookie);
    assert.deepEqual(await fetchStatuses(cookie, a, b), [401, 401]);
  });

  await t.test('a named token signs in anywhere, stays a bearer token of its node, and ends its sign-ins', async () => {
    const token = await createToken(a, 'ada');
    await signOut(a, await signIn(a, { token }));
    const cookie = await signIn(b, { token });
    const session = await (await fetch(sessionUrl(b), { headers: { cookie } })).json();
    assert.deepEqual(session, { name: 'ada', role: 'operator', isSignedIn: true });
    assert.equal((await fetch(sessionUrl(b), { headers: { authorization: `Bearer ${token}` } })).status, 401);
    assert.equal(await a.text('token', 'revoke', 'ada'), 'ada (operator): revoked\n');
    assert.deepEqual(await fetchStatuses(cookie, a, b), [401, 401]);
  });

  await t.test('a link ends with the token that made it, and so do the open streams of both (T8)', async () => {
    const authorization = `Bearer ${await createToken(a, 'ops')}`;
    const [link, unused] = [await requestLink(a, { authorization }), await requestLink(a, { authorization })];
    const cookie = await signIn(b, link);
    const other = await signIn(b, await createLink(a));
    const ended = [
      await openStream(a, '/v1/live', { authorization }),
      await openStream(b, STREAM_PATHS.eventsTail, { cookie }),
      await openSocket(b, cookie),
    ];
    const kept = await openSocket(b, other);
    await assert.rejects(requestLink(b, { cookie }), /a signed-in browser/);
    await a.cli('token', 'revoke', 'ops');
    assert.deepEqual([await fetchStatuses(cookie, a, b), await signIn(a, unused)], [[401, 401], '']);
    await waitFor('the streams end', () => ended.every(({ isOpen }) => !isOpen), 10_000);
    assert.ok(kept.isOpen);
    await signOut(a, other);
    await waitFor('signing out ends the stream', () => !kept.isOpen, 10_000);
  });

  await t.test('it outlives its issuer, which learns of a revocation before it answers again', async () => {
    const cookie = await signIn(b, await createLink(b));
    await b.stop();
    assert.deepEqual(await fetchStatuses(cookie, a), [200]);
    const name = (await a.text('token', 'list', '-o', 'name')).trim();
    assert.match(await a.text('token', 'revoke', name), /Unreachable nodes: second/);
    await b.start();
    assert.deepEqual(await fetchStatuses(cookie, a, b), [401, 401]);
  });

  await t.test('a node that lost its copy gets it back', async () => {
    const cookie = await signIn(a, await createLink(a));
    await b.stop();
    await rm(join(b.dir, 'data/sign-ins.json'));
    await b.start();
    await waitFor('it accepts the cookie', async () => (await fetchStatuses(cookie, b))[0] === 200);
    await waitUntilMet(a, b);
  });

  await t.test('a node with other roles neither makes, learns nor accepts one', async (own) => {
    const worker = await OrgNode.create(own, 'worker', describeNode(['general', 'aggregator'], a));
    await worker.start();
    await waitFor('it has joined', async () => /worker +online/.test(await a.text('peers')));
    const headers = { cookie: await signIn(a, await createLink(a)) };
    assert.equal((await fetch(`http://127.0.0.1:${worker.ports.hooks}/v1/status`, { headers })).status, 401);
    assert.match(await worker.text('ui'), /only orchestrators serve the dashboard/);
    assert.equal(await signIn(a, { token: await createToken(worker, 'bob') }), '');
    assert.deepEqual([await isAnswered(worker, a), await isAnswered(b, a)], [false, true]);
  });

  await t.test('it ends when its issuer is revoked', async () => {
    const cookie = await signIn(a, await createLink(b));
    assert.deepEqual(await fetchStatuses(cookie, a), [200]);
    await a.cli('org', 'revoke', 'second');
    assert.deepEqual(await fetchStatuses(cookie, a), [401]);
  });
});

test('e2e / sign-in / after an invite, credentials say who is an orchestrator', async (t) => {
  const issuer = await startIssuer(t);
  const startWithCredential = async (role: string) => {
    const node = await OrgNode.create(t, role, describeNode(['orchestrator'], issuer));
    const url = `http://127.0.0.1:${issuer.ports.api}/enrol`;
    const invite = await issuer.text('org', 'invite', '--roles', role, '--url', url, '-o', 'name');
    await node.cli('join', invite.trim());
    await node.start();
    await waitFor('it has joined', async () =>
      (await issuer.text('peers', '-o', 'json')).includes(node.core.card.peer),
    );
    return node;
  };
  const [orchestrator, general] = [await startWithCredential('orchestrator'), await startWithCredential('general')];
  await waitUntilMet(issuer, orchestrator);
  assert.deepEqual(await fetchStatuses(await signIn(orchestrator, await createLink(orchestrator)), issuer), [200]);
  assert.deepEqual(await fetchStatuses(await signIn(general, await createLink(general)), general, issuer), [200, 401]);
  assert.equal(await signIn(issuer, await createLink(general)), '');
});
