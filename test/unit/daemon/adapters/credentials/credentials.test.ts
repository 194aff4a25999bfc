import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { certifyIssuer } from '../../../../../daemon/adapters/credentials/certificates.ts';
import { SignedCredentials } from '../../../../../daemon/adapters/credentials/credentials.ts';
import { signRevocations } from '../../../../../daemon/adapters/credentials/issue.ts';
import { readJws, signJws } from '../../../../../daemon/adapters/credentials/jws.ts';
import { createOrgKey } from '../../../../../daemon/adapters/credentials/org-key.ts';
import { CredentialRecord } from '../../../../../daemon/adapters/credentials/record.ts';
import { hasCode, MeshError } from '../../../../../protocols/errors.ts';
import { parsePeerId } from '../../../../../protocols/ids.ts';
import { CREDENTIAL_TYPES, type Credential, type RevocationClaims } from '../../../../../protocols/orgs/credential.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { testOrg } from '../../../../fakes/orgs.ts';

const NOW = 1_800_000_000;
const HOUR = 3_600;
const SELF = parsePeerId(`12D3KooW${'s'.repeat(44)}`);
const PEER = parsePeerId(`12D3KooW${'a'.repeat(44)}`);
const OTHER = parsePeerId(`12D3KooW${'b'.repeat(44)}`);

const folder = await mkdtemp(join(tmpdir(), 'mindmesh-credentials-'));
after(() => rm(folder, { recursive: true }));

const acme = await testOrg('acme', NOW);
const globex = await testOrg('globex', NOW);
const unknown = await testOrg('unknown', NOW);
let files = 0;

/** Credentials of a node of acme that knows globex. */
async function node({
  now = NOW,
  file = join(folder, `${files++}.json`),
  own = undefined as Credential | undefined,
  networkOf = (_org: string): string | undefined => undefined,
}) {
  const keys = new Map([acme, globex].map(({ name, root }) => [name, [root.key]]));
  const clock = { now };
  const record = await CredentialRecord.open(file);
  const credentials = new SignedCredentials(
    { org: 'acme', network: 'mindmesh' },
    {
      identity: fakeIdentity(SELF),
      runtime: { wall: () => clock.now * 1_000 },
      keysOf: (org) => keys.get(org) ?? [],
      networkOf,
      record,
      own: () => own,
    },
  );
  return { credentials, clock, keys, file };
}

function refused(problem: RegExp) {
  return (error: unknown) => {
    assert.ok(error instanceof MeshError && hasCode(error, 'credential-refused'), String(error));
    assert.match(error.message, problem);
    return true;
  };
}

function listOf(org: string, seq: number, revoked: Partial<RevocationClaims>): RevocationClaims {
  return { iss: org, seq, iat: NOW, peers: [], credentials: [], issuers: [], ...revoked };
}

function jtiOf({ node: text }: Credential): string {
  const read = readJws(text, CREDENTIAL_TYPES.node);
  assert.ok(typeof read !== 'string');
  return (read.claims as { jti: string }).jti;
}

test('credentials / a valid credential tells its holder, and stays valid until it ends', async () => {
  const { credentials, clock } = await node({});
  const holder = await credentials.check(await globex.issue(PEER), PEER, 'orchestrator');
  const { org, peer, roles, generals, expiresAt } = holder;
  const expected = { org: 'globex', peer: PEER, roles: ['orchestrator'], generals: ['*'] };
  assert.deepEqual({ org, peer, roles, generals }, expected);
  assert.equal(expiresAt, (NOW + 24 * HOUR) * 1_000);
  assert.equal(credentials.problemOf(holder), undefined);
  clock.now = NOW + 24 * HOUR + 61;
  assert.match(credentials.problemOf(holder) ?? '', /expired/);
});

const BAD: Readonly<Record<string, readonly [() => Promise<unknown> | unknown, RegExp]>> = {
  none: [() => undefined, /incomplete/],
  'with an unsigned part': [async () => ({ ...(await globex.issue(PEER)), node: 'x' }), /not a valid JWS/],
  'too long': [async () => ({ ...(await globex.issue(PEER)), node: 'x'.repeat(4_097) }), /too long/],
  stolen: [() => globex.issue(OTHER), /another node/],
  'of another network': [() => globex.issue(PEER, { aud: 'test' }), /network test/],
  'with the wrong role': [() => globex.issue(PEER, { roles: ['general'] }), /role orchestrator/],
  'of an unknown org': [() => unknown.issue(PEER), /org unknown .*known/],
  'of an unknown org that takes a known name': [
    async () => (await testOrg('globex', NOW)).issue(PEER),
    /root key.*globex/,
  ],
  'by an issuer that claims another org': [() => globex.issue(PEER, { iss: 'acme' }), /org acme/],
  'by an issuer that is none': [
    async () => ({ ...(await globex.issue(PEER)), node: (await unknown.issue(PEER, { iss: 'globex' })).node }),
    /not signed.*issuer/,
  ],
  'of a node as the certificate of an issuer': [
    async () => {
      const { node: text } = await globex.issue(PEER);
      return { node: text, issuer: text };
    },
    /type is not mesh-issuer/,
  ],
  'of another type': [
    async () => {
      const type = CREDENTIAL_TYPES.revocations;
      return { issuer: globex.certificate, node: await signJws(type, listOf('globex', 1, {}), globex.issuer) };
    },
    /type is not mesh-cred/,
  ],
  'without an algorithm': [
    async () => {
      const { node: text, issuer } = await globex.issue(PEER);
      const header = Buffer.from(JSON.stringify({ alg: 'none', typ: CREDENTIAL_TYPES.node })).toString('base64url');
      return { issuer, node: [header, ...text.split('.').slice(1)].join('.') };
    },
    /header is invalid/,
  ],
  'without an algorithm and signature': [
    async () => {
      const { node: text, issuer } = await globex.issue(PEER);
      const header = Buffer.from(JSON.stringify({ alg: 'none', typ: CREDENTIAL_TYPES.node })).toString('base64url');
      return { issuer, node: `${header}.${text.split('.')[1]}.` };
    },
    /not a valid JWS/,
  ],
};

test('credentials / the policy names the network of another org', async () => {
  const { credentials } = await node({ networkOf: (org) => (org === 'globex' ? 'globex-prod' : undefined) });
  const holder = await credentials.check(await globex.issue(PEER, { aud: 'globex-prod' }), PEER);
  assert.equal(holder.org, 'globex');
  await assert.rejects(credentials.check(await globex.issue(PEER), PEER), refused(/not for globex-prod/));
});

for (const [id, [make, problem]] of Object.entries(BAD)) {
  test(`credentials / one ${id} is refused`, async () => {
    const { credentials } = await node({});
    await assert.rejects(credentials.check((await make()) as Credential, PEER, 'orchestrator'), refused(problem));
  });
}

test('credentials / none of a thousand mutated ones is accepted', async () => {
  const { credentials } = await node({});
  const good = await globex.issue(PEER);
  const random = seeded(17);
  const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.= ';
  const pick = (text: string) => Math.floor(random() * text.length);
  const edits: readonly ((text: string) => string)[] = [
    (text) => text.replace(text.charAt(pick(text)), letters.charAt(pick(letters))),
    (text) => {
      const at = pick(text);
      return text.slice(0, at) + letters.charAt(pick(letters)) + text.slice(at + 1);
    },
    (text) => text.slice(0, -1) + letters.charAt(pick(letters)),
    (text) => text.slice(0, pick(text)),
    (text) => text.slice(pick(text) + 1),
    (text) => {
      const at = pick(text);
      return text.slice(0, at) + letters.charAt(pick(letters)) + text.slice(at);
    },
  ];
  let tried = 0;
  while (tried < 1_000) {
    const edit = edits[Math.floor(random() * edits.length)];
    const part = random() < 0.5 ? 'node' : 'issuer';
    const bad = { ...good, [part]: edit?.(good[part]) };
    if (bad[part] === good[part]) continue;
    tried++;
    await assert.rejects(credentials.check(bad, PEER), refused(/./), JSON.stringify(bad));
  }
  await credentials.check(good, PEER);
});

test('credentials / a revocation ends what was valid, survives a restart, and an older list cannot return', async () => {
  const { credentials, file } = await node({});
  const shown = await globex.issue(PEER);
  const holder = await credentials.check(shown, PEER);
  const signed = async (seq: number, revoked: Partial<RevocationClaims>) => {
    const list = await signRevocations(listOf('globex', seq, revoked), globex.issuer);
    return { list, issuer: globex.certificate };
  };
  const older = await signed(1, {});
  assert.equal(await credentials.learn(await signed(2, { credentials: [jtiOf(shown)] })), undefined);
  assert.match(credentials.problemOf(holder) ?? '', /credential .* is revoked/);
  await credentials.learn(older);
  await assert.rejects(credentials.check(shown, PEER), refused(/is revoked/));
  const { credentials: restarted } = await node({ file });
  await restarted.learn(older);
  await assert.rejects(restarted.check(shown, PEER), refused(/is revoked/));
  await restarted.learn(await signed(3, {}));
  await restarted.check(shown, PEER);
});

test('credentials / a revoked issuer is refused with everything that it signs', async () => {
  const { credentials } = await node({});
  const list = await signRevocations(listOf('globex', 1, { issuers: [globex.issuer.id] }), globex.root);
  await credentials.learn({ list });
  await assert.rejects(credentials.check(await globex.issue(PEER), PEER), refused(/issuer .* is revoked/));
  const own = await signRevocations(listOf('globex', 9, { peers: [PEER] }), globex.issuer);
  assert.match((await credentials.learn({ list: own, issuer: globex.certificate })) ?? '', /is revoked/);
});

test('credentials / a list that another org signed is refused', async () => {
  const { credentials } = await node({});
  const list = await signRevocations(listOf('globex', 1, { peers: [PEER] }), acme.issuer);
  assert.match((await credentials.learn({ list, issuer: acme.certificate })) ?? '', /another org/);
  assert.match((await credentials.learn({ list })) ?? '', /not signed by a known root key/);
  const signed = { list: await signRevocations(listOf('globex', 1, { peers: [PEER] }), globex.root) };
  assert.match((await credentials.learn(signed, 'initech')) ?? '', /org globex/);
  await credentials.check(await globex.issue(PEER), PEER);
});

test('credentials / a clock that was set back revives nothing, also after a restart', async () => {
  const old = await globex.issue(PEER);
  const { credentials, file } = await node({ now: NOW + 48 * HOUR });
  const later = await testOrg('acme', NOW + 48 * HOUR);
  const certificate = await certifyIssuer('acme', later.issuer, acme.root, NOW);
  const recent = { ...(await later.issue(OTHER)), issuer: certificate };
  await credentials.check(recent, OTHER);
  const { credentials: back } = await node({ now: NOW, file });
  await assert.rejects(back.check(old, PEER), refused(/expired/));
});

test('credentials / an org or key that the policy no longer names ends what was valid', async () => {
  const { credentials, keys } = await node({});
  const holder = await credentials.check(await globex.issue(PEER), PEER);
  keys.set('globex', [createOrgKey().key]);
  assert.match(credentials.problemOf(holder) ?? '', /root key.*globex.*removed/);
  keys.delete('globex');
  assert.match(credentials.problemOf(holder) ?? '', /globex.*known/);
});

test('credentials / only the peer that signed can have signed, and only as this type', async () => {
  const { credentials } = await node({});
  const signed = await credentials.sign('mesh-result+jwt', { answer: 42 });
  assert.deepEqual(await credentials.open(signed, 'mesh-result+jwt', SELF), { answer: 42 });
  const wrong = { code: 'signature-refused' };
  await assert.rejects(credentials.open(signed, 'mesh-result+jwt', PEER), wrong);
  await assert.rejects(credentials.open(signed, 'mesh-cred+jwt', SELF), wrong);
  await assert.rejects(credentials.open(`${signed.slice(0, -4)}AAAA`, 'mesh-result+jwt', SELF), wrong);
});
