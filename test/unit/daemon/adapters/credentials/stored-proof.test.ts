import assert from 'node:assert/strict';
import { test } from 'node:test';
import { signJwsWith } from '../../../../../daemon/adapters/credentials/jws.ts';
import { verifyStoredAttestation } from '../../../../../daemon/adapters/credentials/stored-proof.ts';
import { parsePeerId } from '../../../../../protocols/ids.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { testOrg } from '../../../../fakes/orgs.ts';

const NOW = 1_800_000_000;
const DAY = 86_400;
const PEER = parsePeerId(`12D3KooW${'a'.repeat(44)}`);
const OTHER = parsePeerId(`12D3KooW${'b'.repeat(44)}`);
const TYPE = 'mesh-result+jwt';

const globex = await testOrg('globex', NOW);
const credential = await globex.issue(PEER);
// The signatures of the fake identity are as long as real ones.
const signed = signJwsWith((bytes) => fakeIdentity(PEER).sign(bytes), TYPE, { answer: 42 });
const keysOf = (org: string) => (org === 'globex' ? [globex.root.key] : []);
const parts = { keysOf, networkOf: () => 'mindmesh', verify: fakeIdentity(PEER).verify };
const expected = { type: TYPE, org: 'globex', peer: PEER, at: NOW * 1_000 };

test('credentials / earlier proof / holds long after the credential has expired', async () => {
  const opened = await verifyStoredAttestation({ signed, credential }, expected, parts);
  assert.deepEqual(Object(opened).claims, { answer: 42 });
});

const REFUSED: readonly [id: string, problem: RegExp, given: () => ReturnType<typeof verifyStoredAttestation>][] = [
  [
    'a credential that had expired by then',
    /at that time.*expired/,
    () => verifyStoredAttestation({ signed, credential }, { ...expected, at: (NOW + 2 * DAY) * 1_000 }, parts),
  ],
  [
    'a key that orgs.yaml does not have',
    /globex.*unknown/,
    () => verifyStoredAttestation({ signed, credential }, expected, { ...parts, keysOf: () => [] }),
  ],
  [
    'the credential of another node',
    /issued to another node/,
    () => verifyStoredAttestation({ signed, credential }, { ...expected, peer: OTHER }, parts),
  ],
  [
    'a changed text',
    /signed with another key/,
    () => verifyStoredAttestation({ signed: signed.replace(/\.(.)/, '.f'), credential }, expected, parts),
  ],
  [
    'a node of another org',
    /belongs to globex/,
    () => verifyStoredAttestation({ signed, credential }, { ...expected, org: 'initech' }, parts),
  ],
  [
    'a text of another type',
    /its type is not/,
    () => verifyStoredAttestation({ signed, credential }, { ...expected, type: 'mesh-offer+jwt' }, parts),
  ],
];
for (const [id, problem, given] of REFUSED) {
  test(`credentials / earlier proof / ${id} proves nothing`, async () => {
    const opened = await given();
    assert.ok(typeof opened === 'string');
    assert.match(opened, problem);
  });
}
