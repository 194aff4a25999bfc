import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { PeerView } from '../../protocols/api/operator.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

async function inviteGeneral(t: TestContext, org: object = {}) {
  const home = await OrgNode.create(t, 'home', { org, node: { roles: ['aggregator', 'orchestrator'] } });
  await home.json('org', 'init', 'acme');
  await home.start();
  const guest = await OrgNode.create(t, 'guest');
  await home.invite(guest, '--roles', 'general');
  return { home, guest };
}

async function isRequired(node: OrgNode): Promise<boolean> {
  return ((await node.json('peers')) as PeerView[]).some(({ credential }) => credential?.required);
}

test('e2e / invites / a revoked machine that returns with only the secret gets nothing, and is told the fix (T2)', async (t) => {
  const { home, guest } = await inviteGeneral(t);
  assert.ok(await isRequired(home), 'before the invited node has connected');
  await guest.start();
  await waitFor('the guest', async () => /guest +online/.test(await home.text('peers')));
  await home.cli('org', 'revoke', 'guest');
  await guest.stop();
  assert.equal((await home.post('issues')).status, 202);
  for (const path of ['node.key', 'store', 'org/credential.json'])
    await rm(join(guest.dir, 'data', path), { recursive: true });
  await guest.start();
  const isRefused = async () => /presented no credential.*mindmesh org invite/s.test(await guest.text('status'));
  await waitFor('the refusal', isRefused, 20_000);
  assert.deepEqual(await guest.json('events'), []);
});

test('e2e / invites / an invite names the address of the running node, and otherwise the configured one', async (t) => {
  const home = await OrgNode.create(t, 'home');
  await home.json('org', 'init', 'acme');
  await home.start();
  // As after `mindmesh run` with flags, the file has other values than the node.
  await home.configure({ http: { host: '127.0.0.2', orchestrator: { port: 1 } } });
  const createInvite = async (): Promise<string> => (await home.json('org', 'invite', '--roles', 'general')).invite;
  const invite = await createInvite();
  assert.equal(invite.split('#')[0], `http://127.0.0.1:${home.ports.api}/enrol`);
  await (await OrgNode.create(t, 'guest')).json('join', invite);
  await home.stop();
  assert.equal((await createInvite()).split('#')[0], 'http://127.0.0.2:1/enrol');
});

test('e2e / invites / the issuer may take on another role at once', async (t) => {
  const { home } = await inviteGeneral(t);
  await home.stop();
  await home.configure({});
  await home.start();
  await waitFor('its credential', async () => /general +valid until/.test(await home.text('org', 'nodes')));
});

test('e2e / invites / `org.requireCredentials: false` prevents the requirement', async (t) => {
  const { home } = await inviteGeneral(t, { requireCredentials: false });
  assert.equal(await isRequired(home), false);
  const warning = /this invite limits nothing/;
  assert.match(await home.text('org', 'invite', '--roles', 'general'), warning);
  await home.configure({});
  assert.match(await home.text('org', 'invite', '--roles', 'general'), warning, 'the running node decides');
  await home.stop();
  assert.doesNotMatch(await home.text('org', 'invite', '--roles', 'general'), warning);
  await home.configure({ org: { requireCredentials: false } });
  assert.match(await home.text('org', 'invite', '--roles', 'general'), warning);
});
