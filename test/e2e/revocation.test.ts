import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { isForgotten } from '../../roles/replica/queries/nodes/capable-nodes.ts';
import { reviewerFiles } from '../fakes/set-nodes.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const joining = ({ ports }: OrgNode) => ({ join: [`127.0.0.1:${ports.mesh}`] });
const isConnected = (a: OrgNode, b: OrgNode) => a.core.mesh.connected().includes(b.core.card.peer);

async function issuerOf(t: TestContext, roles: readonly string[]): Promise<OrgNode> {
  const issuer = await OrgNode.create(t, 'issuer', { node: { roles }, org: { requireCredentials: false } });
  await issuer.cli('org', 'init', 'acme');
  await issuer.start();
  return issuer;
}

async function invite(issuer: OrgNode, node: OrgNode): Promise<void> {
  const url = `http://127.0.0.1:${issuer.ports.api}/enrol`;
  const line = (await issuer.cli('org', 'invite', '--roles', 'general,aggregator', '--url', url, '-o', 'name')).out;
  assert.equal((await node.cli('join', line.trim())).code, 0);
}

async function storyAt(node: OrgNode, delivery: string): Promise<ExplainView> {
  return JSON.parse(await node.text('explain', `github:${delivery}`, '-o', 'json'));
}

async function settledAt(issuer: OrgNode, event: 'issues' | 'pull_request'): Promise<string> {
  const { delivery } = await waitFor('a webhook is accepted', async () => {
    const answer = await issuer.post(event);
    return answer.status === 202 ? answer : undefined;
  });
  await waitFor('it is done', async () => (await storyAt(issuer, delivery)).settled?.outcome === 'done', 40_000);
  return delivery;
}

test('e2e / revocation / a revoked node gets no event and runs no task, also where credentials are not required (T2)', async (t) => {
  const issuer = await issuerOf(t, ['aggregator', 'orchestrator']);
  // Both know the secret of the mesh, and no key of the org: the revoked node does not stop by itself.
  const general = { node: { roles: ['general'] }, mesh: joining(issuer) };
  const [gone, other] = [await OrgNode.create(t, 'gone', general), await OrgNode.create(t, 'other', general)];
  await gone.start();
  const { peer } = gone.core.card;
  const workersOf = async (delivery: string) =>
    (await storyAt(issuer, delivery)).tasks.map(({ acceptedBy }) => acceptedBy);
  assert.ok((await workersOf(await settledAt(issuer, 'issues'))).includes(peer));
  await other.start();
  await waitFor('all meet', async () => isConnected(other, gone) && /other +online/.test(await issuer.text('peers')));

  const { code, text } = await issuer.cli('org', 'revoke', 'gone');
  assert.equal(code, 1, text);
  assert.match(text, /only by some nodes[\s\S]*are not enforced on other:[\s\S]*still knows mesh\.secret/);
  assert.match(await issuer.text('status'), /revocations are not enforced on other/);
  assert.ok(isForgotten(peer, issuer.core.store.tables), 'no task waits for it');
  assert.deepEqual([isConnected(issuer, gone), isConnected(other, gone)], [false, true]);

  await other.stop();
  await other.configure({ ...general, org: { keys: [/org\.keys: \[(.+?)\]/.exec(text)?.[1]] } });
  await other.start();
  await waitFor('the remedy works', async () => /other +online/.test(await issuer.text('peers')));
  const again = await issuer.cli('org', 'revoke', `…${peer.slice(-8)}`);
  assert.equal(again.code, 0, again.text);
  assert.match(again.text, /Nothing changed[\s\S]*gone is rejected from now on/);
  assert.doesNotMatch(await issuer.text('status'), /revocations are not enforced/);
  await waitFor('all have hung up', () => gone.core.mesh.connected().length === 0);

  const after = await settledAt(issuer, 'pull_request');
  assert.deepEqual([...new Set(await workersOf(after))], [other.core.card.peer]);
  assert.equal((await gone.cli('explain', `github:${after}`)).code, 3);
  assert.match(await gone.text('status'), /the node is revoked/);
  const nodes = await issuer.text('org', 'nodes');
  assert.match(nodes, /gone +\S+ +the node is revoked/);
  assert.doesNotMatch(nodes, /gone: run this/);
});

test('e2e / revocation / a node returns with a new credential, or with a new key until the secret is replaced', async (t) => {
  const issuer = await issuerOf(t, ['orchestrator']);
  const worker = await OrgNode.create(t, 'worker', {
    node: { roles: ['general', 'aggregator'] },
    mesh: joining(issuer),
  });
  await invite(issuer, worker);
  await worker.start();
  const id = await waitFor('the issuer knows its credential', async () => {
    return /worker.* ([\da-f-]{36}) /.exec(await issuer.text('org', 'nodes', '-o', 'wide'))?.[1];
  });
  assert.match(await issuer.text('org', 'revoke', id), /worker is rejected until it has a new credential/);
  await waitFor('it is cut off', () => !isConnected(issuer, worker));
  assert.match(await issuer.text('org', 'nodes'), /worker +\S+ +the credential is revoked/);
  await invite(issuer, worker);
  await waitFor('it is back', async () => /worker +online/.test(await issuer.text('peers')), 60_000);

  await issuer.cli('org', 'revoke', 'worker');
  await waitFor('it has verified the list', async () => /has revoked this node/.test(await worker.text('status')));
  assert.match(await worker.text('status'), /^worker is revoked: /);
  assert.match(await worker.text('generals'), /worker gets no tasks, because it is revoked\./);
  assert.equal((await worker.post('issues')).status, 503);
  await worker.stop();
  await rm(join(worker.dir, 'data'), { recursive: true });
  await worker.start();
  await waitFor('the new key gets in', async () => /worker +online/.test(await issuer.text('peers')));
  assert.match(await issuer.text('org', 'revoke', 'worker'), /worker matches several nodes/);

  await Promise.all([issuer.stop(), worker.stop()]);
  await issuer.write('mesh-secret', 'another secret, which the revoked node never saw');
  await issuer.start();
  await worker.start();
  await waitFor('its call fails', () => worker.core.mesh.joinProblems().length > 0);
  assert.deepEqual(issuer.core.mesh.connected(), []);
});

test('e2e / revocation / the set of a revoked orchestrator stays in effect, and it can apply no other', async (t) => {
  const definitions = { from: ['orchestrators'] };
  const issuer = await OrgNode.create(t, 'issuer', { node: { roles: ['orchestrator'] }, definitions });
  await issuer.cli('org', 'init', 'acme');
  await issuer.start();
  const writer = await OrgNode.create(t, 'writer', {
    node: { roles: ['orchestrator'] },
    mesh: joining(issuer),
    definitions,
  });
  const apply = (node: OrgNode) => {
    const sets = node.core.definitions;
    return sets.write({ files: reviewerFiles('Check the rounding.'), by: 'ada', replaces: sets.newest()?.id });
  };
  await writer.start();
  await assert.rejects(apply(writer), /that node has no credential/);
  await issuer.invite(writer, '--roles', 'orchestrator', '--cluster', 'local');
  await waitFor('it has a credential', () => writer.core.definitions.findOwnRefusal() === undefined);
  const stamp = await apply(writer);
  await waitFor('the set has arrived', () => issuer.core.definitions.current()?.stamp.id === stamp.id);
  await waitFor('both announce it', () =>
    issuer.core.roster.members().every(({ presence }) => presence.definitions?.running?.id === stamp.id),
  );

  assert.match(await issuer.text('org', 'revoke', 'writer'), /The applied generals and routes stay in effect/);
  await waitFor('it knows', () => writer.core.definitions.findOwnRefusal()?.reason === 'revoked-writer');
  await issuer.stop();
  await issuer.start();
  assert.deepEqual(issuer.core.definitions.current()?.stamp, stamp);
  assert.equal((await apply(issuer)).version, 2);
});
