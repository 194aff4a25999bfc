import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SignedCredentials } from '../../../../daemon/credentials/credentials.ts';
import { signRevocations } from '../../../../daemon/credentials/issue.ts';
import { createOrgKey, type OrgKey } from '../../../../daemon/credentials/org-key.ts';
import { CredentialRecord } from '../../../../daemon/credentials/record.ts';
import { RevokedNodes } from '../../../../daemon/credentials/revoked-nodes.ts';
import { type PeerId, parsePeerId } from '../../../../protocols/ids.ts';
import { fakeIdentity } from '../../../fakes/fake-identity.ts';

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
