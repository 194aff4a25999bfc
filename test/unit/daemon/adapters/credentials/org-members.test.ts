import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { SignedCredentials } from '../../../../../daemon/adapters/credentials/credentials.ts';
import { signRevocations } from '../../../../../daemon/adapters/credentials/issue.ts';
import { OrgMembers } from '../../../../../daemon/adapters/credentials/org-members.ts';
import { CredentialRecord } from '../../../../../daemon/adapters/credentials/record.ts';
import { RevokedNodes } from '../../../../../daemon/adapters/credentials/revoked-nodes.ts';
import type { MeshError } from '../../../../../protocols/errors.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { testOrg } from '../../../../fakes/orgs.ts';
import { errorPattern } from '../../../error-pattern.ts';

const NOW = 1_800_000_000;
const DAY = 24 * 3_600;
const [SELF, PEER] = [peerNamed('self'), peerNamed('peer')];

test('credentials / members / nobody is cut off for 7 days without an issuer, and an expired one soon with it', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'mindmesh-members-'));
  t.after(() => rm(folder, { recursive: true }));
  const [acme, globex] = [await testOrg('acme', NOW), await testOrg('globex', NOW)];
  const record = await CredentialRecord.open(join(folder, 'record.json'));
  let now = NOW;
  let isIssuer = false;
  const credentials = new SignedCredentials(
    { org: 'acme', network: 'mindmesh' },
    {
      identity: fakeIdentity(SELF),
      runtime: { wall: () => now * 1_000 },
      keysOf: (org) => [org === 'acme' ? acme.root.key : globex.root.key],
      record,
      own: () => undefined,
    },
  );
  const runtime = { monotonic: () => (now - NOW) * 1_000 };
  const facts = { isRequired: () => true, isIssuer: () => isIssuer, connected: () => [] };
  const revoked = new RevokedNodes({ org: 'acme' }, { record, lastShownBy: () => undefined });
  const members = new OrgMembers({ org: 'acme' }, { ...facts, revoked, credentials, record, runtime });
  const credential = await acme.issue(PEER);
  const holder = await members.check(credential, PEER);
  const problemAt = async (time: number) => {
    now = time;
    const shown = await members.check(credential, PEER).then(
      () => undefined,
      (error: MeshError) => error.message,
    );
    assert.equal(shown === undefined, members.problemOf(holder) === undefined, 'open and new connections differ');
    return shown;
  };
  assert.equal(await problemAt(NOW + 2 * DAY), undefined);
  assert.equal(await problemAt(NOW + 7.9 * DAY), undefined);
  assert.match((await problemAt(NOW + 8.1 * DAY)) ?? '', /expired/);
  isIssuer = true;
  assert.equal(await problemAt(NOW + 3 * DAY), undefined);
  assert.equal(await problemAt(NOW + 3 * DAY + 300), undefined);
  assert.match((await problemAt(NOW + 3 * DAY + 601)) ?? '', /expired/);

  isIssuer = false;
  now = NOW;
  await assert.rejects(
    members.check(await globex.issue(PEER), PEER),
    errorPattern('credential-refused', { peer: PEER, problem: /org globex/ }),
  );
  await assert.rejects(members.check(undefined, PEER), /presented no credential/);
  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [PEER], credentials: [], issuers: [] };
  assert.equal(await credentials.learn({ list: await signRevocations(claims, acme.root) }), undefined);
  assert.match((await problemAt(NOW)) ?? '', /revoked/);
});
