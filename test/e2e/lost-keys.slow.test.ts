import assert from 'node:assert/strict';
import { copyFile, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import type { StatusView } from '../../protocols/api/operator.ts';
import { peerNamed } from '../fakes/cards.ts';
import { readExamples } from '../journeys/manual.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const MINUTE_MS = 60_000;
const ORCHESTRATOR = { roles: ['orchestrator'] };

async function json(node: OrgNode, ...args: readonly string[]) {
  const { code, text } = await node.cli(...args, '-o', 'json');
  assert.equal(code, 0, text);
  return JSON.parse(text);
}

const statusOf = (node: OrgNode): Promise<StatusView> => json(node, 'status');

function namePartner(node: OrgNode, org: string, keys: readonly string[], at?: OrgNode): Promise<void> {
  const addresses = at && [`127.0.0.1:${at.ports.border}`];
  return node.write('orgs.yaml', JSON.stringify({ orgs: { [org]: { keys, addresses } } }));
}

function meets(node: OrgNode): Promise<unknown> {
  return waitFor('the partner', async () => (await statusOf(node)).orgs?.some(({ connected }) => connected), MINUTE_MS);
}

/** An issuer of `acme` with the root key in its data directory, not yet started, and a running partner that it calls. */
async function partners(t: TestContext, org: object = {}) {
  const issuer = await OrgNode.create(t, 'issuer', { node: ORCHESTRATOR, org });
  const partner = await OrgNode.create(t, 'partner', { node: { ...ORCHESTRATOR, org: 'globex' } });
  const keys = await json(issuer, 'org', 'init', 'acme');
  await namePartner(issuer, 'globex', [(await json(partner, 'org', 'init', 'globex')).key], partner);
  await namePartner(partner, 'acme', [keys.key]);
  await partner.start();
  return { issuer, partner, keys };
}

describe('lost keys', { concurrency: true }, () => {
  it('e2e / lost disk / a backup with keys brings back the org, and one without says what the node lacks', async (t) => {
    const { issuer, keys } = await partners(t);
    const gone = peerNamed('gone');
    await json(issuer, 'org', 'revoke', gone);
    await issuer.start();
    const { token } = await json(issuer, 'token', 'create', 'ann', '--role', 'viewer');
    const identity = await generateIdentity();
    await issuer.write('identity', identity);
    await json(issuer, 'backup', 'whole', '--with-keys', '--encrypt-to', await identityToRecipient(identity));
    await json(issuer, 'backup', 'plain');
    const restore = async (...args: readonly string[]) => {
      await issuer.stop();
      await rm(join(issuer.dir, 'data'), { recursive: true });
      await json(issuer, 'restore', ...args);
      await issuer.start();
      assert.ok(issuer.core.revoked.has(gone));
      const headers = { authorization: `Bearer ${token}`, connection: 'close' };
      assert.equal((await fetch(`http://127.0.0.1:${issuer.ports.api}/v1/status`, { headers })).status, 200);
      const { concerns } = await statusOf(issuer);
      return [concerns.map(({ problem }) => problem).join('\n'), await issuer.text('doctor')];
    };
    const lacking = /has no credential, so it cannot work with the partners in orgs\.yaml \(globex\)/;
    for (const said of await restore('plain')) assert.match(said, lacking);
    for (const said of await restore('whole', '--identity', 'identity')) assert.doesNotMatch(said, lacking);
    await meets(issuer);
    assert.equal((await json(issuer, 'org', 'issuer')).key, keys.key);
  });

  it('e2e / lost root key / the steps of the manual keep the nodes, their records and the partner', async (t) => {
    const { issuer, partner, keys } = await partners(t, { requireCredentials: true });
    await issuer.start();
    const ofMember = { node: { roles: ['aggregator'] }, mesh: { join: [`127.0.0.1:${issuer.ports.mesh}`] } };
    const member = await OrgNode.create(t, 'member', ofMember);
    const url = `http://127.0.0.1:${issuer.ports.api}/enrol`;
    await json(member, 'join', (await json(issuer, 'org', 'invite', '--roles', 'aggregator', '--url', url)).invite);
    await member.start();
    await waitFor('credentials to be required', () => member.core.replica.writers.requirement, MINUTE_MS);
    const arrives = async (event: 'issues' | 'pull_request') => {
      const { status, delivery } = await member.post(event);
      assert.equal(status, 202);
      await waitFor('the event', () => json(issuer, 'explain', `github:${delivery}`), MINUTE_MS);
      return `github:${delivery}`;
    };
    const earlier = await arrives('issues');
    await rm(keys.rootFile);
    const [old] = JSON.parse(await readFile(join(member.dir, 'data/org/credential.json'), 'utf8')).keys;

    const [command = ''] = readExamples('docs/credentials.md', '## Replace a lost root key').commands;
    const made = await json(issuer, ...command.split(' ').slice(1));
    const both = [old, made.key];
    await namePartner(partner, 'acme', both);
    for (const [node, sections] of [
      [member, ofMember],
      [issuer, { node: ORCHESTRATOR }],
    ] as const) {
      await node.configure({ ...sections, org: { keys: both } });
      await node.stop();
      await node.start();
    }
    await copyFile(made.issuerFile, keys.issuerFile);
    const { certificate } = JSON.parse(await readFile(made.issuerFile, 'utf8'));
    const hasMoved = ({ core }: OrgNode) => core.membership.member?.credential.issuer === certificate;
    await waitFor('new credentials', () => [issuer, member].every(hasMoved), MINUTE_MS);
    await namePartner(partner, 'acme', [made.key]);

    // So that no connection of before counts.
    await partner.stop();
    await partner.start();
    await meets(partner);
    await arrives('pull_request');
    await json(issuer, 'explain', earlier);
    assert.deepEqual(
      [issuer, member].map(({ core }) => core.replica.stats().refused),
      [0, 0],
    );
    assert.equal((await json(issuer, 'org', 'issuer', '--dir', 'acme-keys-2')).key, made.key);
  });
});
