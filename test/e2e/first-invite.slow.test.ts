// The first invites of a mesh that has only a secret.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const WAIT_MS = 60_000;
const INVITE = ['org', 'invite', '--roles', 'general'];

const awaitText = (node: OrgNode, command: string, pattern: RegExp) =>
  waitFor(`${command} to print ${pattern}`, async () => pattern.test(await node.text(...command.split(' '))), WAIT_MS);

async function startHome(t: TestContext) {
  const home = await OrgNode.create(t, 'home', { node: { roles: ['orchestrator'] } });
  await home.start();
  const mesh = { join: [`127.0.0.1:${home.ports.mesh}`] };
  const create = (name: string, ...roles: string[]) => OrgNode.create(t, name, { node: { roles }, mesh });
  const add = async (name: string, ...roles: string[]) => {
    const node = await create(name, ...roles);
    await node.start();
    await waitFor('its log', () => home.core.replica.have().some(([peer]) => peer === node.core.card.peer), WAIT_MS);
    return node;
  };
  return { home, create, add };
}

test('e2e / first invite / the steps of its refusal keep every node, and limit the new one (T2)', async (t) => {
  const { home, create, add } = await startHome(t);
  const [gate, old] = [await add('gate', 'aggregator'), await add('old', 'general')];
  await old.stop();
  await home.json('org', 'init', 'acme');
  const refusal = await home.cli(...INVITE);
  assert.deepEqual([refusal.code, refusal.out], [2, ''], refusal.text);

  const guest = await create('guest', 'general', 'orchestrator');
  for (const [name, node] of Object.entries({ gate, old })) {
    const [, command = ''] = new RegExp(`\`mindmesh ([^\`]+)\` for ${name}`).exec(refusal.text) ?? assert.fail(name);
    const printed = await home.text(...command.split(' '));
    const [, invite = ''] = new RegExp(`on ${name},.*\\n +mindmesh join (\\S+)`).exec(printed) ?? assert.fail(printed);
    const attempt = await guest.cli('join', invite);
    assert.notEqual(attempt.code, 0);
    assert.match(attempt.text, /could claim any role.*for old.*did not use the invite up/s);
    assert.equal((await node.json('join', invite)).isNew, true);
  }
  assert.match(await home.text(...INVITE), /for old.*start the node if it is stopped/);
  await old.start();
  await awaitText(home, 'peers', /old +online/);
  await guest.json('join', (await home.json(...INVITE)).invite);
  assert.match(await home.text('org', 'nodes'), /Credentials are required/);

  await guest.start();
  await awaitText(home, 'org nodes', /guest .*does not have the role orchestrator/);
  const [, code] = /code=([\w-]+)/.exec(await guest.text('ui')) ?? assert.fail('no link to sign in');
  const request = (node: OrgNode, headers: object, init?: RequestInit) =>
    fetch(`http://127.0.0.1:${node.ports.api}/v1/session`, { headers: { ...headers, connection: 'close' }, ...init });
  const body = JSON.stringify({ code });
  const signedIn = await request(guest, { 'content-type': 'application/json' }, { method: 'POST', body });
  const cookie = signedIn.headers.getSetCookie()[0]?.split(';')[0];
  assert.deepEqual([(await request(guest, { cookie })).status, (await request(home, { cookie })).status], [200, 401]);

  await old.stop();
  await old.start();
  await waitFor('the webhook', async () => (await gate.post('issues')).status === 202, WAIT_MS);
  for (const node of [home, old])
    await waitFor('the event', async () => (await node.json('events')).length === 1, WAIT_MS);
});

test('e2e / first invite / it waits for a node that appeared later, until that node is forgotten', async (t) => {
  const { home, create, add } = await startHome(t);
  await home.json('org', 'init', 'acme');
  const { invite } = await home.json(...INVITE);
  await (await add('late', 'general')).stop();
  await home.stop();
  const { invite: offline } = await home.json(...INVITE);
  await home.start();

  const [first, second] = [await create('first', 'general'), await create('second', 'general')];
  assert.match(await first.text('join', invite), /could claim any role.*: late\n.*peers forget/);
  assert.match(await second.text('join', offline), /could claim any role.*: late\n/);
  await home.json('peers', 'forget', 'late');
  await home.json(...INVITE);
  await second.json('join', invite);
  await first.json('join', offline);
  assert.match(await home.text('org', 'nodes'), /Credentials are required/);
});
