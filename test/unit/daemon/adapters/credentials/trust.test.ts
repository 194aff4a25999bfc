// One row for each refusal, with real keys. Each row differs in one way from one that is accepted.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SignedCredentials } from '../../../../../daemon/adapters/credentials/credentials.ts';
import { signRevocations } from '../../../../../daemon/adapters/credentials/issue.ts';
import { LoggedCredentials } from '../../../../../daemon/adapters/credentials/logged.ts';
import { CredentialRecord, markRestored } from '../../../../../daemon/adapters/credentials/record.ts';
import { authorizeRenewal } from '../../../../../daemon/adapters/credentials/renewal.ts';
import { RevokedNodes } from '../../../../../daemon/adapters/credentials/revoked-nodes.ts';
import { readUnverifiedClaims } from '../../../../../daemon/adapters/credentials/signatures.ts';
import type { Credential, RevocationClaims } from '../../../../../protocols/orgs/credential.ts';
import type { NodeHistory } from '../../../../../protocols/orgs/enrolment.ts';
import { findWriterRefusal } from '../../../../../roles/replica/definitions/set-trust.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { testOrg } from '../../../../fakes/orgs.ts';

const [NOW, DAY] = [1_800_000_000, 86_400];
const PEER = peerNamed('away');
const ORG = { org: 'acme', network: 'mindmesh' };
const acme = await testOrg('acme', NOW);
const issue = async (daysAgo: number, grant = {}) =>
  (await testOrg('acme', NOW - daysAgo * DAY, [acme.root, acme.issuer])).issue(PEER, grant);
const idOf = ({ node }: Credential) => readUnverifiedClaims(node)?.jti ?? '';
const [fresh, late, old, demoted] = [
  await issue(0),
  await issue(7),
  await issue(60),
  await issue(3, { roles: ['general'] }),
];
const foreign = await (await testOrg('acme', NOW)).issue(PEER, { roles: ['issuer'] });

type Revoked = Partial<RevocationClaims>;

function createVerifier() {
  const record = new CredentialRecord(async () => {});
  const parts = { identity: fakeIdentity(PEER), runtime: { wall: () => NOW * 1_000 }, record, own: () => undefined };
  const credentials = new SignedCredentials(ORG, { ...parts, keysOf: () => [acme.root.key] });
  let seq = 0;
  const revoke = async (revoked?: Revoked) => {
    const claims = { iss: 'acme', seq: ++seq, iat: NOW, peers: [], credentials: [], issuers: [], ...revoked };
    if (revoked) assert.equal(await credentials.learn({ list: await signRevocations(claims, acme.root) }), undefined);
  };
  return { record, credentials, revoke };
}

interface Renewal {
  readonly credential?: Credential;
  readonly own?: Partial<NodeHistory>;
  readonly peer?: Partial<NodeHistory>;
  readonly revoked?: Revoked;
  readonly revokedAtPeer?: Revoked;
}

async function renew({ credential = old, own, peer, revoked, revokedAtPeer }: Renewal): Promise<string> {
  const { credentials, revoke } = createVerifier();
  const history = { since: 0, isForgotten: false, credentials: [credential] };
  await revoke(revoked);
  const { roles } = await authorizeRenewal(credential, await credentials.checkAsIssued(credential, PEER), NOW, {
    credentials,
    recall: async () => ({ ...history, ...own }),
    recallAtPeers: () => revoke(revokedAtPeer).then(() => (peer ? [{ ...history, ...peer }] : [])),
  });
  return `renewed as ${roles}`;
}

const [RENEWED, DEMOTED, UNCONFIRMED] = [
  /^renewed as orchestrator$/,
  /^renewed as general$/,
  /no running node can confirm/,
];
const RESTORED = { since: NOW };
const RENEWALS: Record<string, [Renewal, RegExp]> = {
  'away for 180 days': [{ credential: await issue(180) }, RENEWED],
  'away for longer': [{ credential: await issue(182) }, /too long ago/],
  'forgotten, within seven days': [{ credential: late, own: { isForgotten: true } }, RENEWED],
  forgotten: [{ own: { isForgotten: true } }, /has forgotten/],
  'forgotten at a peer': [{ own: RESTORED, peer: { isForgotten: true } }, /has forgotten/],
  'locked out before the upgrade': [{ own: { since: NOW - 59 * DAY }, peer: { since: NOW - 59 * DAY } }, UNCONFIRMED],
  'at a restored issuer without peers': [{ own: RESTORED }, UNCONFIRMED],
  'at a restored issuer whose peer knows it': [{ own: { ...RESTORED, credentials: [] }, peer: {} }, RENEWED],
  'at a restored issuer whose peer does not know it': [{ own: RESTORED, peer: { credentials: [] } }, UNCONFIRMED],
  'known only by a forged credential': [{ own: { credentials: [foreign] } }, UNCONFIRMED],
  'with a forged credential in its log': [{ own: { credentials: [foreign, old] } }, RENEWED],
  'of another root key': [{ credential: foreign }, /not signed by a known root key/],
  'with the credential of another node': [{ credential: await issue(60, { sub: peerNamed('other') }) }, /another node/],
  'demoted since': [{ own: { credentials: [old, demoted] } }, DEMOTED],
  'demoted since, within seven days': [{ credential: late, own: { credentials: [demoted] } }, DEMOTED],
  'demoted since, as only a peer knows': [{ peer: { credentials: [demoted] } }, DEMOTED],
  'demoted, and then renewed from its earlier grant': [
    { credential: await issue(1, { granted: 1 }), own: { credentials: [demoted] } },
    DEMOTED,
  ],
  'whose newer credential is revoked': [
    { own: { credentials: [demoted] }, revoked: { credentials: [idOf(demoted)] } },
    /is revoked/,
  ],
  'that logs a grant by an expired key': [
    {
      credential: await issue(1, { granted: 1 }),
      own: { credentials: [await issue(100, { roles: ['issuer'], granted: NOW })] },
    },
    RENEWED,
  ],
  'that a stale issuer renewed after a revocation': [
    {
      credential: await issue(1, { granted: 1 }),
      revoked: { sets: { spared: [], holders: [{ peer: PEER, issuedBefore: 2 }] } },
    },
    /is revoked/,
  ],
  'with a credential from five years ahead': [{ credential: await issue(-1_825) }, RENEWED],
};
for (const [name, [renewal, expected]] of Object.entries(RENEWALS)) {
  test(`trust / renewal / a node ${name}`, async () => assert.match(await renew(renewal).catch(String), expected));
}

async function judgeSet(
  credential: Credential | undefined,
  revoked?: Revoked,
  from = ['orchestrators'],
  keys = [acme.root.key],
) {
  const { record, revoke } = createVerifier();
  await revoke(revoked);
  const credentials = new LoggedCredentials(ORG, { member: () => undefined, keys: () => keys });
  const revocations = new RevokedNodes(ORG, { record, lastShownBy: () => undefined });
  const parts = { identity: fakeIdentity(PEER), credentials, revocations };
  return findWriterRefusal({ id: 'set', writer: PEER, credential }, { ...ORG, from }, parts)?.problem ?? 'counts';
}

const REVOCATIONS: Record<string, Revoked> = {
  node: { peers: [PEER] },
  credential: { credentials: [fresh, old].map(idOf) },
  'later credential': {
    credentials: ['later'],
    sets: { spared: [], holders: [{ peer: PEER, issuedBefore: NOW + 1 }] },
  },
  'issuing key': { issuers: [acme.issuer.id] },
};
for (const [name, revoked] of Object.entries(REVOCATIONS)) {
  test(`trust / a revoked ${name} ends connections, renewals and applied sets`, async () => {
    const { credentials, revoke } = createVerifier();
    const connected = await credentials.check(fresh, PEER);
    await revoke(revoked);
    assert.match(credentials.problemOf(connected) ?? '', /is revoked/);
    await assert.rejects(credentials.check(fresh, PEER), /is revoked/);
    await assert.rejects(renew({ revoked }), /is revoked/);
    await assert.rejects(renew({ own: RESTORED, peer: {}, revokedAtPeer: revoked }), /is revoked/);
    assert.match(await judgeSet(old, revoked), /is revoked/);
  });
}

const SETS: Record<string, [Parameters<typeof judgeSet>, RegExp]> = {
  'an orchestrator whose credential has expired since': [[old], /^counts$/],
  'a general': [[demoted], /does not have the role/],
  'a node without a credential': [[undefined], /has no credential/],
  'a node under another root key': [[foreign], /not signed by this org/],
  'an orchestrator, on a node without keys': [[old, undefined, ['orchestrators'], []], /cannot be verified/],
  'an orchestrator, on a node that accepts no sets': [[old, undefined, []], /is empty/],
  'an orchestrator that is not listed': [[old, undefined, [peerNamed('other')]], /does not list/],
};
for (const [name, [set, expected]] of Object.entries(SETS)) {
  test(`trust / applied sets / the set of ${name}`, async () => assert.match(await judgeSet(...set), expected));
}

test('trust / a certificate that has not begun does not advance the time floor', async () => {
  const { credentials, record } = createVerifier();
  await assert.rejects(credentials.check(await issue(-1_825), PEER), /not valid before/);
  await credentials.check(fresh, PEER);
  assert.equal(record.newest, NOW);
});

test('trust / a record covers what was renewable at its upgrade, and nothing from before a restore', async () => {
  const released = { newest: NOW - DAY, lists: [] };
  const kept = { ...released, since: NOW - 100 * DAY };
  const restored = JSON.parse(String(markRestored(Buffer.from(JSON.stringify(kept)))));
  const records = [undefined, released, kept, restored].map((state) => new CredentialRecord(async () => {}, state));
  for (const record of records) await record.begin(NOW);
  assert.deepEqual(
    records.map(({ since }) => (NOW - since) / DAY),
    [0, 8, 100, 0],
  );
});
