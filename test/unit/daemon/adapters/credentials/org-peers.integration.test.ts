import assert from 'node:assert/strict';
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createInvite } from '../../../../../daemon/adapters/credentials/invites.ts';
import { signRevocations } from '../../../../../daemon/adapters/credentials/issue.ts';
import { Issuer } from '../../../../../daemon/adapters/credentials/issuer.ts';
import { joinOrg } from '../../../../../daemon/adapters/credentials/join.ts';
import { Membership } from '../../../../../daemon/adapters/credentials/membership.ts';
import { readRevocations, readRoot } from '../../../../../daemon/adapters/credentials/org-files.ts';
import { createOrg, revoke } from '../../../../../daemon/adapters/credentials/org-folder.ts';
import { OrgPeers } from '../../../../../daemon/adapters/credentials/org-peers.ts';
import { CredentialRecord } from '../../../../../daemon/adapters/credentials/record.ts';
import { RefusedJoins } from '../../../../../daemon/adapters/credentials/refused-joins.ts';
import { enrolmentRoutes } from '../../../../../daemon/web/http/routes/enrolment.ts';
import { parsePeerId } from '../../../../../protocols/ids.ts';
import { computeKeyId } from '../../../../../protocols/orgs/credential.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { FakeNetwork } from '../../../../fakes/fake-mesh.ts';
import { manualRuntime, settled } from '../../../../fakes/manual-runtime.ts';
import { NO_HISTORY } from '../../../../fakes/orgs.ts';
import { serveRoutes } from '../../../../support/http-servers.ts';
import { waitFor } from '../../../../support/wait-for.ts';

const NOW = 1_800_000_000;
const RIGHTS = { roles: ['general' as const], cluster: 'eu', generals: ['*'] };
const peerNamed = (letter: string) => parsePeerId(`12D3KooW${letter.repeat(44)}`);
const REPLICAS = [...'xyz'].map(peerNamed);
const NEW_NODES = [...'abcdef'].map((letter) => fakeIdentity(peerNamed(letter)));

/** Issuers with the same key, and folders of their own, as Pods have them. */
async function replicasOf(t: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'mindmesh-replicas-'));
  t.after(() => rm(folder, { recursive: true, maxRetries: 5 }));
  const org = await createOrg(join(folder, 'org'), { org: 'acme', network: 'mindmesh' }, NOW);
  const network = new FakeNetwork();
  const runtime = manualRuntime({ wall: NOW * 1_000 });
  const replicas = [];
  for (const peer of REPLICAS) {
    const dir = join(folder, peer);
    const issuerFile = join(dir, 'issuer.json');
    await mkdir(dir);
    const record = await CredentialRecord.open(join(dir, 'record.json'));
    const options = { org: 'acme', network: 'mindmesh', roles: [], cluster: 'eu', dir, issuerFile, keys: [org.key] };
    const { credentials } = new Membership(options, {
      identity: fakeIdentity(peer),
      runtime,
      record,
      keysOf: () => [],
    });
    const parts = { ...NO_HISTORY, credentials, record, runtime };
    const issuers = () => REPLICAS.filter((other) => other !== peer);
    const peers = new OrgPeers({ ...parts, mesh: network.mesh(peer), issuers });
    const welcome = () => ({ network: 'mindmesh', peers: [] });
    const refusedJoins = await RefusedJoins.open(dir, { runtime, findName: () => undefined, listRunning: () => [] });
    const issuer = new Issuer(
      { dir, issuerFile },
      { ...parts, welcome, refusedJoins, others: (request) => peers.enrol(request) },
    );
    peers.serveInvites((request) => issuer.enrolHere(request));
    const { url } = await serveRoutes(t, { routes: [enrolmentRoutes((request) => issuer.enrol(request))] });
    const giveKey = () => copyFile(org.issuerFile, issuerFile);
    replicas.push({ peer, dir, record, credentials, url: `${url}/enrol`, giveKey });
  }
  const [first, second, third] = replicas;
  assert.ok(first && second && third);
  const invite = async () => ({
    token: await createInvite(first.dir, RIGHTS, NOW + 3_600),
    root: computeKeyId(org.key),
  });
  return { network, first, second, third, replicas, invite, root: await readRoot(join(folder, 'org')) };
}

test('org peers / an invite works at every replica, and once in all of them', async (t) => {
  const { network, replicas, invite } = await replicasOf(t);
  await Promise.all(replicas.map(({ giveKey }) => giveKey()));
  network.connectAll(REPLICAS);
  const given = await invite();
  const asked = NEW_NODES.map((identity, at) => {
    return joinOrg({ ...given, url: replicas[at % replicas.length]?.url ?? '' }, identity);
  });
  const results = await Promise.allSettled(asked);
  const joined = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value.node.sub] : []));
  assert.equal(joined.length, 1);
  for (const result of results) {
    if (result.status === 'rejected') assert.match(String(result.reason), /invite.*another node/);
  }
  // Its answer may have been lost, and the next request may reach another replica.
  const winner = NEW_NODES.find(({ peer }) => peer === joined[0]) ?? assert.fail();
  for (const { url } of replicas) assert.equal((await joinOrg({ ...given, url }, winner)).node.sub, winner.peer);
});

test('org peers / without the node that made it, an invite is refused rather than used twice', async (t) => {
  const { network, first, second, third, replicas, invite } = await replicasOf(t);
  await Promise.all(replicas.map(({ giveKey }) => giveKey()));
  network.connect(second.peer, third.peer);
  const given = await invite();
  const [one, other] = NEW_NODES;
  assert.ok(one && other);
  const refused = /unknown, or the node that created it is unreachable/;
  await assert.rejects(joinOrg({ ...given, url: second.url }, one), refused);
  assert.equal((await joinOrg({ ...given, url: first.url }, other)).node.sub, other.peer);
  network.connect(first.peer, second.peer);
  await assert.rejects(joinOrg({ ...given, url: second.url }, one), /used by another node/);
});

test('org peers / a revoked node gets the same fix from every replica', async (t) => {
  const { network, first, second, replicas, invite, root } = await replicasOf(t);
  await Promise.all(replicas.map(({ giveKey }) => giveKey()));
  network.connectAll(REPLICAS);
  const [identity] = NEW_NODES;
  assert.ok(identity && root);
  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [identity.peer], credentials: [], issuers: [] };
  await first.credentials.learn({ list: await signRevocations(claims, root.key) });
  const given = await invite();
  for (const { url } of [first, second])
    await assert.rejects(joinOrg({ ...given, url }, identity), { fix: /kubectl delete/ });
});

test('org peers / invented invites keep the other issuers busy only within limits', async () => {
  const network = new FakeNetwork();
  const [self, other] = REPLICAS;
  assert.ok(self && other);
  const parts = { runtime: manualRuntime(), credentials: { learn: async () => undefined } };
  const record = { all: () => [], onAdd: () => {} };
  const asking = new OrgPeers({ ...NO_HISTORY, ...parts, record, mesh: network.mesh(self), issuers: () => [other] });
  let asked = 0;
  const busy = Promise.withResolvers<undefined>();
  new OrgPeers({ ...NO_HISTORY, ...parts, record, mesh: network.mesh(other), issuers: () => [] }).serveInvites(() => {
    asked++;
    return busy.promise;
  });
  network.connect(self, other);
  const request = { peer: peerNamed('a'), signed: 'invented' };
  const lookups = Array.from({ length: 20 }, () => asking.enrol(request));
  const outcomes = Promise.allSettled(lookups);
  await waitFor('the other issuer is asked', () => asked > 0);
  await settled();
  assert.equal(asked, 8);
  busy.resolve(undefined);
  const refused = (await outcomes).filter(({ status }) => status === 'rejected');
  assert.equal(refused.length, 12);
  assert.equal(await asking.enrol(request), undefined);
});

test('org peers / an issuer answers as soon as its key is there', async (t) => {
  const { first, invite } = await replicasOf(t);
  const given = { ...(await invite()), url: first.url };
  const [identity] = NEW_NODES;
  assert.ok(identity);
  await assert.rejects(joinOrg(given, identity), /has no issuing key/);
  await first.giveKey();
  assert.equal((await joinOrg(given, identity)).node.sub, identity.peer);
});

test('org peers / each node hears of a revocation once, also one that comes later', async (t) => {
  const { network, first, second, third, root } = await replicasOf(t);
  assert.ok(root);
  network.connect(first.peer, second.peer);
  await settled();
  assert.equal(network.frames, 0, 'nothing is revoked');
  const revoked = peerNamed('a');
  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [revoked], credentials: [], issuers: [] };
  await first.credentials.learn({ list: await signRevocations(claims, root.key) });
  await waitFor('the second node', () => second.record.revoked('acme').peers.has(revoked));
  network.connect(second.peer, third.peer);
  await waitFor('the third node', () => third.record.revoked('acme').peers.has(revoked));
  await waitFor('both answers', () => network.frames >= 4);
  await settled();
  // A question and an answer for each.
  assert.equal(network.frames, 4);
});

test('org peers / an issuer adds to what another one with the same key has revoked', async (t) => {
  const { network, first, second, replicas } = await replicasOf(t);
  await Promise.all(replicas.map(({ giveKey }) => giveKey()));
  network.connect(first.peer, second.peer);
  const revokeAt = async ({ dir, credentials }: typeof first, letter: string) => {
    const place = { dir, issuerFile: join(dir, 'issuer.json'), recordFile: join(dir, 'record.json') };
    const { file } = await revoke(place, [peerNamed(letter)], NOW);
    assert.equal(await credentials.learn((await readRevocations(file)) ?? assert.fail()), undefined);
  };
  await revokeAt(first, 'a');
  await waitFor('the second issuer', () => second.record.revoked('acme').peers.size === 1);
  await revokeAt(second, 'b');
  await waitFor('the first issuer', () => first.record.revoked('acme').peers.size === 2);

  const place = {
    dir: first.dir,
    issuerFile: join(first.dir, 'issuer.json'),
    recordFile: join(first.dir, 'none.json'),
  };
  const tooMany = Array.from({ length: 5_000 }, (_, at) => `credential ${at}`);
  await assert.rejects(revoke(place, tooMany, NOW), /the revocation list is full/);
});
