import assert from 'node:assert/strict';
import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { enrol } from '../../../../../daemon/adapters/credentials/enrol.ts';
import { createInvite, deriveInviteId, type InviteLink } from '../../../../../daemon/adapters/credentials/invites.ts';
import { signRevocations } from '../../../../../daemon/adapters/credentials/issue.ts';
import { Issuer, type PodReview } from '../../../../../daemon/adapters/credentials/issuer.ts';
import { isCredentialUsable, joinOrg } from '../../../../../daemon/adapters/credentials/join.ts';
import { Membership, type MembershipOptions } from '../../../../../daemon/adapters/credentials/membership.ts';
import {
  MemberFileSchema,
  readIssuer,
  readRoot,
  writeOrgFile,
} from '../../../../../daemon/adapters/credentials/org-files.ts';
import {
  createOrg,
  issueMemberFile,
  replaceIssuer,
  revoke,
} from '../../../../../daemon/adapters/credentials/org-folder.ts';
import { claimPod, openPod } from '../../../../../daemon/adapters/credentials/pods.ts';
import { CredentialRecord } from '../../../../../daemon/adapters/credentials/record.ts';
import { RefusedJoins } from '../../../../../daemon/adapters/credentials/refused-joins.ts';
import { pickPort } from '../../../../../daemon/commands/dev/ports.ts';
import { enrolmentRoutes } from '../../../../../daemon/web/http/routes/enrolment.ts';
import { checkReplacedKeys } from '../../../../../operator/health/concerns/credential.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { type PeerId, parsePeerId } from '../../../../../protocols/ids.ts';
import { CREDENTIAL_TIMES, computeKeyId } from '../../../../../protocols/orgs/credential.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { ManualClock, manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { NO_HISTORY } from '../../../../fakes/orgs.ts';
import { serveRoutes } from '../../../../support/http-servers.ts';
import { waitFor } from '../../../../support/wait-for.ts';

const NOW = 1_800_000_000;
const HOUR_MS = 3_600_000;
const ISSUER = parsePeerId(`12D3KooW${'s'.repeat(44)}`);
const PEER = parsePeerId(`12D3KooW${'a'.repeat(44)}`);
const OTHER = parsePeerId(`12D3KooW${'b'.repeat(44)}`);
const RIGHTS = { roles: ['general' as const], cluster: 'eu', generals: ['*'] };
const WELCOME = { network: 'mindmesh', peers: [`/ip4/127.0.0.1/tcp/7946/p2p/${ISSUER}`], secret: 'of the mesh' };

/** An org with one running issuer, and nodes of it that share a clock. */
async function orgOf(t: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'mindmesh-enrolment-'));
  const nodes: Membership[] = [];
  t.after(async () => {
    for (const node of nodes) node.stop();
    // A node may still be writing its last answer.
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  const clock = new ManualClock();
  const dirOf = (peer: PeerId) => join(folder, peer);
  const dir = dirOf(ISSUER);
  const { key, issuerFile, issuer } = await createOrg(dir, { org: 'acme', network: 'mindmesh' }, NOW);
  const nodeOf = async (peer: PeerId, options: Partial<MembershipOptions> = {}) => {
    const runtime = manualRuntime({ clock, wall: NOW * 1_000 });
    const record = await CredentialRecord.open(join(dirOf(peer), 'record.json'));
    const files = { dir: dirOf(peer), issuerFile: join(dirOf(peer), 'issuer.json'), keys: [] };
    const membership = new Membership(
      { org: 'acme', network: 'mindmesh', roles: ['orchestrator'], cluster: 'eu', ...files, ...options },
      { identity: fakeIdentity(peer), runtime, record, keysOf: () => [] },
    );
    nodes.push(membership);
    return { membership, record, runtime, clock, key };
  };
  const first = await nodeOf(ISSUER);
  await first.membership.start();
  const openRefusals = () =>
    RefusedJoins.open(dir, { runtime: first.runtime, findName: () => undefined, listRunning: () => [] });
  const listRefusals = async () => (await (await openRefusals()).list()).map(({ peer, reason }) => [peer, reason]);
  /** A restarted issuer reads everything from its files. */
  const serve = async (pods?: PodReview) => {
    const { record, runtime } = first;
    const parts = {
      credentials: first.membership.credentials,
      record,
      runtime,
      refusedJoins: await openRefusals(),
      ...NO_HISTORY,
      welcome: () => WELCOME,
      pods: async () => pods,
    };
    const service = new Issuer({ dir, issuerFile }, parts);
    const { url } = await serveRoutes(t, { routes: [enrolmentRoutes((request) => service.enrol(request))] });
    return `${url}/enrol`;
  };
  const url = await serve();
  const invite = async (ttl = 3_600): Promise<InviteLink> => ({
    url,
    token: await createInvite(dir, RIGHTS, NOW + ttl),
    root: computeKeyId(key),
  });
  return { clock, dir, dirOf, first, invite, issuer, listRefusals, nodeOf, serve };
}

function refused(problem: RegExp) {
  return (error: unknown) => {
    assert.match(String(error), problem);
    return true;
  };
}

test('enrolment / an invite works for one node, also after a restart of the issuer', async (t) => {
  const { invite, serve } = await orgOf(t);
  const given = await invite();
  const joined = await joinOrg(given, fakeIdentity(PEER));
  assert.deepEqual([joined.node.sub, joined.node.roles, joined.node.cluster], [PEER, ['general'], 'eu']);
  assert.deepEqual(joined.welcome, WELCOME);
  const restarted = { ...given, url: await serve() };
  await assert.rejects(joinOrg(restarted, fakeIdentity(OTHER)), refused(/used by another node/));
  // Its answer may have been lost.
  assert.equal((await joinOrg(restarted, fakeIdentity(PEER))).node.sub, PEER);
});

test('enrolment / an invite whose key was completed by other text is not used up', async (t) => {
  const { invite, listRefusals } = await orgOf(t);
  const given = await invite();
  const damaged = { ...given, root: `${given.root.slice(0, -4)}Best` };
  await assert.rejects(joinOrg(damaged, fakeIdentity(PEER)), refused(/end of this invite is damaged/));
  assert.deepEqual(await listRefusals(), []);
  assert.equal((await joinOrg(given, fakeIdentity(OTHER))).node.sub, OTHER);
  await assert.rejects(joinOrg(given, fakeIdentity(PEER)), refused(/used by another node/));
});

test('enrolment / of nodes that use one invite at the same time, one gets in', async (t) => {
  const { invite } = await orgOf(t);
  const given = await invite();
  const peers = [...'abcdefgh'].map((letter) => parsePeerId(`12D3KooW${letter.repeat(44)}`));
  const joined = await Promise.allSettled(peers.map((peer) => joinOrg(given, fakeIdentity(peer))));
  assert.equal(joined.filter(({ status }) => status === 'fulfilled').length, 1);
});

test('enrolment / made-up, changed and expired invites are refused, and so is an issuer under another root', async (t) => {
  const { invite } = await orgOf(t);
  const given = await invite();
  const self = fakeIdentity(PEER);
  await assert.rejects(joinOrg({ ...given, token: 'A'.repeat(43) }, self), refused(/invite is unknown/));
  await assert.rejects(joinOrg({ ...given, root: 'A'.repeat(43) }, self), refused(/root key that the invite names/));
  await assert.rejects(joinOrg(await invite(-1), self), refused(/invite has expired/));
  await assert.rejects(
    joinOrg({ ...given, url: given.url.replace('/enrol', '/health') }, self),
    refused(/responded with 404/),
  );
});

test('enrolment / only the refusal of a real invite is stored, and made-up ones log one line', async (t) => {
  const { first, invite, listRefusals } = await orgOf(t);
  const given = await invite();
  for (const letter of 'abcde') {
    const stranger = fakeIdentity(parsePeerId(`12D3KooW${letter.repeat(44)}`));
    await assert.rejects(joinOrg({ ...given, token: letter.repeat(43) }, stranger), refused(/unknown/));
    // Requests reveal the id of an invite.
    const overheard = { id: deriveInviteId(given.token), proof: letter.repeat(43) };
    await assert.rejects(enrol(given.url, { invite: overheard }, stranger), refused(/unknown/));
  }
  assert.deepEqual(await listRefusals(), []);
  assert.equal(first.runtime.lines.filter(({ level }) => level === 'warn').length, 1);

  await joinOrg(given, fakeIdentity(PEER));
  await assert.rejects(joinOrg(given, fakeIdentity(OTHER)));
  assert.deepEqual(await listRefusals(), [[OTHER, 'used']]);
  await joinOrg(await invite(), fakeIdentity(OTHER));
  assert.deepEqual(await listRefusals(), []);
});

test('enrolment / a stale invite is a problem only for a node without a usable credential', async (t) => {
  const { dir, first, invite, listRefusals } = await orgOf(t);
  const self = fakeIdentity(PEER);
  const { member } = await joinOrg(await invite(), self);
  await assert.rejects(joinOrg(await invite(-1), self, member.credential), refused(/expired/));
  assert.deepEqual(await listRefusals(), []);
  await assert.rejects(joinOrg(await invite(-1), fakeIdentity(OTHER), member.credential), refused(/expired/));
  assert.deepEqual(await listRefusals(), [[OTHER, 'expired']]);

  const offline = { ...member, url: `http://127.0.0.1:${await pickPort()}/enrol` };
  const isUsableAfter = (days: number) => isCredentialUsable(offline, self, NOW + days * 24 * 3_600);
  assert.deepEqual(await Promise.all([0, 180, 182].map(isUsableAfter)), [true, true, false]);
  assert.equal(await isCredentialUsable(member, self, NOW), true);
  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [PEER], credentials: [], issuers: [] };
  const { key } = (await readRoot(dir)) ?? assert.fail();
  await first.membership.credentials.learn({ list: await signRevocations(claims, key) });
  assert.equal(await isCredentialUsable(member, self, NOW), false);
});

test('enrolment / a member renews its credential at half-life, until it is revoked', async (t) => {
  const { clock, dir, dirOf, first, invite, nodeOf } = await orgOf(t);
  const { member } = await joinOrg(await invite(), fakeIdentity(PEER));
  const file = join(dirOf(PEER), 'credential.json');
  await writeOrgFile(file, member);
  const { membership, runtime } = await nodeOf(PEER);
  await membership.start();
  const endsAt = () => membership.facts()?.endsAt ?? 0;
  const before = endsAt();
  assert.equal(before, NOW * 1_000 + 24 * HOUR_MS);

  await clock.advance(11 * HOUR_MS);
  assert.equal(endsAt(), before);
  await clock.advance(2 * HOUR_MS);
  await waitFor('the renewal', async () => {
    await clock.advance(60_000);
    return endsAt() > before;
  });
  assert.deepEqual(MemberFileSchema.parse(JSON.parse(await readFile(file, 'utf8'))).url, member.url);

  const holder = await membership.credentials.check(membership.credentials.own() ?? assert.fail(), PEER);
  assert.equal(membership.credentials.problemOf(holder), undefined);
  const root = (await readRoot(dir)) ?? assert.fail();
  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [PEER], credentials: [], issuers: [] };
  await first.membership.credentials.learn({ list: await signRevocations(claims, root.key) });
  await waitFor('the refusal', async () => {
    await clock.advance(60_000);
    return membership.facts()?.problem;
  });
  assert.match(membership.facts()?.problem ?? '', /the node \w+ is revoked/);
  assert.equal(runtime.lines.filter(({ level }) => level === 'warn').length, 1);
  await assert.rejects(joinOrg(await invite(), fakeIdentity(PEER)), refused(/this node is revoked/));
  const verification = { credential: membership.credentials.own(), verifyAt: NOW };
  await assert.rejects(enrol((await invite()).url, verification, fakeIdentity(PEER)), { fix: /join as a new node/ });
});

test('enrolment / a credential that ended while no issuer was there is renewed within 7 days, even if nobody knows its node', async (t) => {
  const { dir, dirOf, invite, nodeOf } = await orgOf(t);
  const { url } = await invite();
  const day = 24 * 3_600;
  await replaceIssuer(dir, NOW - 20 * day);
  const issuer = (await readIssuer(join(dir, 'issuer.json'))) ?? assert.fail();
  const expiredFor = async (peer: PeerId, days: number) => {
    const member = await issueMemberFile(issuer, { ...RIGHTS, sub: peer }, { now: NOW - (days + 1) * day, url });
    await mkdir(dirOf(peer), { recursive: true });
    await writeOrgFile(join(dirOf(peer), 'credential.json'), member);
    const { membership, clock } = await nodeOf(peer);
    await membership.start();
    await clock.advance(1);
    await waitFor('an answer', () => {
      const { endsAt = 0, problem } = membership.facts() ?? {};
      return endsAt > NOW * 1_000 || problem !== undefined;
    });
    return membership.facts()?.problem;
  };
  assert.equal(await expiredFor(PEER, 6), undefined);
  assert.match((await expiredFor(OTHER, 8)) ?? '', /expired/);
});

test('enrolment / a node has its credential seconds after it gets an issuing key, without a restart', async (t) => {
  const { clock, dir, dirOf, nodeOf } = await orgOf(t);
  const { membership } = await nodeOf(PEER);
  await membership.start();
  assert.equal(membership.credentials.own(), undefined);
  const { promise: changed, resolve } = Promise.withResolvers<void>();
  membership.credentials.onChange(resolve);
  await mkdir(dirOf(PEER), { recursive: true });
  await copyFile(join(dir, 'issuer.json'), join(dirOf(PEER), 'issuer.json'));
  await clock.advance(5_000);
  await changed;
  const holder = await membership.credentials.check(membership.credentials.own() ?? assert.fail(), PEER, 'issuer');
  assert.equal(holder.org, 'acme');
});

test('enrolment / a Secret may bring what the org revoked together with the issuing key', async (t) => {
  const { dir, first, nodeOf } = await orgOf(t);
  const issuerFile = join(dir, 'issuer.json');
  await revoke({ dir, issuerFile, recordFile: join(dir, 'none.json') }, [OTHER], NOW);
  const { membership, record } = await nodeOf(PEER, { issuerFile, keys: [first.key] });
  await membership.start();
  assert.ok(record.revoked('acme').peers.has(OTHER));
});

test('enrolment / an issuing key of another org is refused, and the reason names both', async (t) => {
  const { dir, nodeOf } = await orgOf(t);
  const { membership } = await nodeOf(PEER, { org: 'globex', issuerFile: join(dir, 'issuer.json') });
  await membership.start();
  assert.match(membership.facts()?.problem ?? '', /org acme.*node\.org.*globex/);
});

test('enrolment / an issuer gives itself a credential, and passes revocations on within a minute', async (t) => {
  const { clock, dir, dirOf, first, invite, nodeOf } = await orgOf(t);
  await waitFor('a credential of its own', async () => {
    await clock.advance(1_000);
    return first.membership.facts();
  });
  const own = first.membership.credentials.own() ?? assert.fail();
  await writeOrgFile(join(dirOf(PEER), 'credential.json'), (await joinOrg(await invite(), fakeIdentity(PEER))).member);
  const { membership } = await nodeOf(PEER);
  await membership.start();
  const holder = await membership.credentials.check(own, ISSUER, 'issuer');
  const issuer = (await readIssuer(join(dir, 'issuer.json'))) ?? assert.fail();
  const claims = { iss: 'acme', seq: 1, iat: NOW, peers: [], credentials: [holder.id], issuers: [] };
  const signed = { list: await signRevocations(claims, issuer.key), issuer: issuer.certificate };
  await writeOrgFile(join(dir, 'revoked-12345678.json'), signed);
  await waitFor('the list', async () => {
    await clock.advance(30_000);
    return membership.credentials.problemOf(holder);
  });
  assert.match(membership.credentials.problemOf(holder) ?? '', /is revoked/);
});

test('enrolment / a Pod joins with the token of its service account, which only helps itself', async (t) => {
  const { dirOf, first, nodeOf, serve } = await orgOf(t);
  const accountOf = async (token: string) => {
    if (token === 'good') return 'agents/mindmesh';
    throw new MeshError('enrolment-refused', { problem: 'the token of this Pod is not valid' });
  };
  const rights = [{ serviceAccount: 'agents/mindmesh', roles: ['general' as const], generals: ['*'] }];
  const issuerUrl = await serve({ cluster: 'talos', rights, secret: WELCOME.secret, reviewToken: accountOf });
  const tokenFile = join(dirOf(ISSUER), 'token');
  const keys = [first.key];
  /** The mesh may refuse nodes without a credential, so a Pod must have its own when its start goes on. */
  const joinAs = async (peer: PeerId, secret = WELCOME.secret) => {
    const { membership } = await nodeOf(peer, { keys, pod: { issuerUrl, tokenFile, secret } });
    await membership.start();
    return membership.facts() ?? assert.fail('no answer');
  };
  await writeFile(tokenFile, 'expired\n');
  assert.match((await joinAs(PEER)).problem ?? '', /token.*Pod.*not valid/);
  await writeFile(tokenFile, 'good\n');
  assert.ok(((await joinAs(PEER)).endsAt ?? 0) >= NOW * 1_000 + 24 * HOUR_MS);
  assert.match((await joinAs(OTHER, 'another')).problem ?? '', /does not know mesh.secret/);

  const binding = { peer: PEER, secret: WELCOME.secret };
  const sealed = await claimPod(tokenFile, binding);
  assert.equal(await openPod(sealed, binding), 'good');
  await assert.rejects(openPod(sealed, { ...binding, peer: OTHER }), { code: 'enrolment-refused' });
});

test('enrolment / after a stolen issuing key is replaced and revoked, issuers and Pods get new credentials', async (t) => {
  const { clock, dir, dirOf, first, issuer, nodeOf, serve } = await orgOf(t);
  const rights = [{ serviceAccount: 'agents/mindmesh', roles: ['general' as const], generals: ['*'] }];
  const { secret } = WELCOME;
  const issuerUrl = await serve({ cluster: 'talos', rights, secret, reviewToken: async () => 'agents/mindmesh' });
  const tokenFile = join(dirOf(ISSUER), 'token');
  await writeFile(tokenFile, 'good');
  const pod = await nodeOf(PEER, { keys: [first.key], pod: { issuerUrl, tokenFile, secret } });
  await pod.membership.start();
  const certificates = () => [first, pod].map(({ membership }) => membership.credentials.own()?.issuer);
  const advance = () => clock.advance(20_000);
  await waitFor('the first credentials', async () => {
    await advance();
    return certificates().every((certificate) => certificate !== undefined);
  });
  const [old] = certificates();
  await replaceIssuer(dir, NOW);
  await revoke({ dir, issuerFile: join(dir, 'issuer.json'), recordFile: join(dir, 'none.json') }, [issuer], NOW);
  await waitFor('new credentials', async () => {
    await advance();
    return !certificates().includes(old);
  });
  assert.equal(new Set(certificates()).size, 1);
});

test('enrolment / replaced issuing keys are reported from a day later until they are revoked', async (t) => {
  const { clock, dir, first, issuer } = await orgOf(t);
  const awaitReport = (ids: readonly string[]) =>
    waitFor('the report', async () => {
      await clock.advance(5_000);
      return String(first.membership.facts()?.unrevokedKeys ?? []) === String(ids);
    });
  const second = await replaceIssuer(dir, NOW - 25 * 3_600);
  const third = await replaceIssuer(dir, NOW - 25 * 3_600);
  await replaceIssuer(dir, NOW);
  await awaitReport([issuer, second.issuer]);
  const [{ fix = '' } = {}] = checkReplacedKeys(first.membership.facts()?.unrevokedKeys);
  assert.ok(fix.includes(`org revoke -- ${issuer} ${second.issuer}`) && !fix.includes(third.issuer));
  await revoke({ dir, issuerFile: join(dir, 'issuer.json'), recordFile: join(dir, 'none.json') }, [issuer], NOW);
  await awaitReport([second.issuer]);
});

for (const [when, hours] of Object.entries({ 'just before': 1, after: 3 })) {
  test(`enrolment / a credential that ends with its issuing key is renewed when the key is rotated ${when} that`, async (t) => {
    const { clock, dir, first, invite } = await orgOf(t);
    await replaceIssuer(dir, NOW - CREDENTIAL_TIMES.issuer + 2 * 3_600, CREDENTIAL_TIMES.issuer);
    const self = fakeIdentity(PEER);
    const { url, member } = await joinOrg(await invite(), self);
    const renew = async () => (await enrol(url, { credential: member.credential }, self)).membership;
    assert.equal(await renew(), undefined);
    first.membership.stop();
    await clock.advance(hours * HOUR_MS);
    await replaceIssuer(dir, NOW + hours * 3_600);
    const { credential } = (await renew()) ?? assert.fail('the credential was not renewed');
    const { expiresAt } = await first.membership.credentials.check(credential, PEER);
    assert.equal(expiresAt, NOW * 1_000 + (hours + 24) * HOUR_MS);
  });
}

test('enrolment / a file in place of the directory of keys is the user’s mistake', async () => {
  await assert.rejects(replaceIssuer(import.meta.filename, NOW), { code: 'secret-unreadable', message: /directory/ });
});
