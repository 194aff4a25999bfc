import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SignedCredentials } from '../../../../../daemon/adapters/credentials/credentials.ts';
import { signRevocations } from '../../../../../daemon/adapters/credentials/issue.ts';
import { createOrgKey, type OrgKey } from '../../../../../daemon/adapters/credentials/org-key.ts';
import { CredentialRecord } from '../../../../../daemon/adapters/credentials/record.ts';
import { RevokedNodes } from '../../../../../daemon/adapters/credentials/revoked-nodes.ts';
import { type PeerId, parsePeerId } from '../../../../../protocols/ids.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { type TestOrg, testOrg } from '../../../../fakes/orgs.ts';

const peerOf = (letter: string) => parsePeerId(`12D3KooW${letter.repeat(44)}`);
const [A, B] = [peerOf('a'), peerOf('b')];

async function listOf(key: OrgKey, seq: number, peers: PeerId[]) {
  return { list: await signRevocations({ iss: 'acme', seq, iat: 1, peers, credentials: [], issuers: [] }, key) };
}

test('credentials / revoked nodes / only a list that verifies against a known root key acts', async () => {
  const [root, other] = [createOrgKey(), createOrgKey()];
  const keys: string[] = [];
  const record = new CredentialRecord(async () => {});
  const credentials = new SignedCredentials(
    { org: 'acme', network: 'mindmesh' },
    { identity: fakeIdentity(A), runtime: { wall: () => 1_000 }, keysOf: () => keys, record, own: () => undefined },
  );
  const parts = { record, lastShownBy: () => undefined };
  const revoked = new RevokedNodes({ org: 'acme' }, parts);
  for (const key of [root, other]) assert.ok(await credentials.learn(await listOf(key, 1, [A])), 'it has no keys');
  assert.deepEqual([revoked.has(A), revoked.digest(), record.all()], [false, undefined, []]);

  keys.push(root.key);
  assert.equal(await credentials.learn(await listOf(root, 1, [A])), undefined);
  const digest = revoked.digest();
  assert.ok(await credentials.learn(await listOf(other, 9, [B])));
  assert.deepEqual([revoked.has(A), revoked.has(B), revoked.digest()], [true, false, digest]);
  await credentials.learn(await listOf(root, 2, [A, B]));
  assert.notEqual(revoked.digest(), digest);
});

test('credentials / revoked nodes / an old credential or a revoked issuing key signs only the sets that are spared', async () => {
  const [before, after] = [await testOrg('acme', 100), await testOrg('acme', 300)];
  const record = new CredentialRecord(async () => {});
  const revoked = new RevokedNodes({ org: 'acme' }, { record, lastShownBy: () => undefined });
  const sets = { spared: [{ writer: A, id: 'spared' }], holders: [{ peer: A, issuedBefore: 200 }] };
  const claims = { iss: 'acme', seq: 1, iat: 200, peers: [], credentials: [], issuers: [before.issuer.id], sets };
  await record.add({ signer: 'root', isRoot: true, claims, signed: { list: '' } });
  // The revoked key cannot spare its own sets.
  const forged = { ...claims, sets: { spared: [{ writer: A, id: 'other' }], holders: [] } };
  await record.add({ signer: before.issuer.id, isRoot: false, claims: forged, signed: { list: '' } });
  const judge = async (org: TestOrg, writer: PeerId, id: string) => {
    const set = { id, writer, credential: await org.issue(writer) };
    return [revoked.isWriterRevoked(set), revoked.isIssuerRevoked(set)];
  };
  assert.deepEqual(await judge(before, A, 'other'), [true, true]);
  assert.deepEqual(await judge(before, A, 'spared'), [false, false]);
  assert.deepEqual(await judge(before, B, 'spared'), [false, true]);
  assert.deepEqual(await judge(after, A, 'other'), [false, false]);
});
