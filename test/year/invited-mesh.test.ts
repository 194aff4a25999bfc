// Meshes that grew by invites, and never set `org.requireCredentials`, through an upgrade and a month without power.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import type { PeerView } from '../../protocols/api/operator.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { HOOK_SECRET, OrgNode } from '../e2e/org-node.ts';
import { postWebhook } from '../support/github.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { CURRENT, RELEASED, start, stop, stopAll, WAIT_MS } from './processes.ts';
import { shift } from './shifted-date.ts';

const jobs = { host: 'off' };
const home = await OrgNode.create({ after }, 'home', { jobs });
const sections = { jobs, node: { roles: ['general'] }, mesh: { join: [`127.0.0.1:${home.ports.mesh}`] } };
const invited = await OrgNode.create({ after }, 'invited', sections);
const asleep = await OrgNode.create({ after }, 'asleep', sections);
/** It has only the mesh secret. */
const plain = await OrgNode.create({ after }, 'plain', sections);
const guests = [invited, asleep, plain];
/** The options that `org nodes` shows for an existing general. */
const EXISTING = ['--roles', 'general', '--cluster', 'local'];

const listPeers = (node: OrgNode): Promise<PeerView[]> => node.json('peers');
const isRequired = async (node: OrgNode) => (await listPeers(node)).some(({ credential }) => credential?.required);

/** Posts a webhook, and waits until the nodes have copied its event. */
async function assertConnected(...nodes: readonly OrgNode[]): Promise<void> {
  const title = nextUuid();
  const issue = { number: 1, title, user: { login: 'ann' } };
  const webhook = { event: 'issues', payload: { action: 'opened', issue, repository: { full_name: 'acme/app' } } };
  const post = () => postWebhook(`http://127.0.0.1:${home.ports.hooks}`, HOOK_SECRET, webhook);
  await waitFor('the webhook', async () => (await post()).status === 202, WAIT_MS);
  for (const node of nodes)
    await waitFor('the event', async () => (await node.text('events', '-o', 'json')).includes(title), WAIT_MS);
}

describe('year / an invited mesh', () => {
  test('the previous version requires no credentials while a node has only the secret', async () => {
    await home.json('org', 'init', 'acme');
    await start(home, RELEASED);
    // The issuer waits only for the nodes that it knows.
    await start(plain, RELEASED);
    await assertConnected(plain);
    for (const node of [invited, asleep]) await home.invite(node, '--roles', 'general');
    await Promise.all([invited, asleep].map((node) => start(node, RELEASED)));
    await assertConnected(...guests);
    assert.equal(await isRequired(home), false);
  });

  test('an upgrade waits for a node that has only the secret, even while that node is off', async () => {
    await Promise.all([asleep, plain].map(stop));
    await start(home, CURRENT);
    // Each join makes the issuer check at once.
    await home.invite(invited, ...EXISTING);
    assert.match(await home.text('org', 'invite', '--roles', 'general'), /could claim any role.*: plain\n/);
    assert.equal(await isRequired(home), false);
    assert.match(await home.text('org', 'nodes'), /plain: run this on an issuer/);
    await start(plain, RELEASED);
    await assertConnected(invited, plain);
  });

  test('it also waits for a node that has more roles than its invite', async () => {
    await invited.configure({ ...sections, node: { roles: ['general', 'aggregator'] } });
    await start(invited, RELEASED);
    await waitFor('its role', async () => /invited .*role aggregator/.test(await home.text('org', 'nodes')), WAIT_MS);
    const { invite } = await home.json('org', 'invite', ...EXISTING);
    await home.invite(plain, ...EXISTING);
    await waitFor('the credential', async () => /plain .*valid until/.test(await home.text('org', 'nodes')), WAIT_MS);
    assert.equal((await asleep.json('join', invite)).isNew, true);
    assert.match(await home.text('org', 'nodes'), /Credentials are not required/);
    await assertConnected(invited, plain);
  });

  test('credentials are required when they match, and nodes of both versions stay or return', async () => {
    await home.invite(invited, '--roles', 'general,aggregator', '--cluster', 'local');
    await waitFor('the requirement', () => isRequired(home), WAIT_MS);
    await start(invited, CURRENT);
    await start(asleep, RELEASED);
    await assertConnected(...guests);
  });

  test('all nodes return by themselves after a month, when their credentials have expired', async () => {
    await stopAll();
    shift.ms = 31 * DAY_MS;
    // The issuer starts last.
    await Promise.all(guests.map((node) => start(node, CURRENT)));
    await start(home, CURRENT);
    await assertConnected(...guests);
    for (const node of [home, ...guests]) assert.ok(await isRequired(node));
  });
});
