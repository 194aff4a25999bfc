import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Stream } from '@libp2p/interface';
import { certifyIssuer } from '../../../daemon/adapters/credentials/certificates.ts';
import { signRevocations } from '../../../daemon/adapters/credentials/issue.ts';
import { signJws } from '../../../daemon/adapters/credentials/jws.ts';
import { createOrgKey, type OrgKey } from '../../../daemon/adapters/credentials/org-key.ts';
import type { HostPort } from '../../../daemon/adapters/mesh/addresses.ts';
import { BorderHost } from '../../../daemon/adapters/mesh/border/host.ts';
import { LIMITS } from '../../../daemon/adapters/mesh/border/limits.ts';
import { createIdentity } from '../../../daemon/adapters/mesh/ed25519.ts';
import { createNetworks } from '../../../daemon/adapters/mesh/networks.ts';
import { createRuntime } from '../../../daemon/adapters/runtime/runtime.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import { PROTOCOLS } from '../../../protocols/names.ts';
import { BORDER_LIMITS, BORDER_PROTOCOL } from '../../../protocols/orgs/border.ts';
import { CREDENTIAL_TYPES, type Credential, type NodeClaims } from '../../../protocols/orgs/credential.ts';
import { decodeHello, encodeBorderFrame, encodeHello } from '../../../protocols/wire/border-frames.ts';
import { encodeFrame } from '../../../protocols/wire/frames.ts';
import type { KnownOrg } from '../../../roles/ports/orgs/org-policy.ts';
import { testOrg } from '../../fakes/orgs.ts';
import { silentLogger } from '../../fakes/runtime-lite.ts';
import { drawBytes } from '../../support/seeded-data.ts';
import { waitFor } from '../../support/wait-for.ts';
import { newKey, stopAtEnd, stopEverything } from '../mesh-of.ts';
import { assertNothingUncaught } from '../process-watch.ts';
import { ended, rawPeer } from '../raw-peer.ts';
import { newBorder, type TestBorder } from './border-of.ts';
import { framed, newRudeServer, newStranger, type Stranger } from './stranger.ts';

const HOUR = 3_600;
const NOW = Math.floor(Date.now() / 1_000);
const [acme, globex, initech] = [
  await testOrg('acme', NOW),
  await testOrg('globex', NOW),
  await testOrg('initech', NOW),
];
let border: TestBorder;
let stranger: Stranger;
let revoked: Stranger;

before(async () => {
  border = await newBorder(acme);
  border.know([globex]);
  await border.border.start();
  stranger = await newStranger(await newKey());
  revoked = await newStranger(await newKey());
  await revokeAt(border);
});

/** Lets a border learn what globex has revoked. */
async function revokeAt({ credentials }: TestBorder): Promise<void> {
  const claims = { iss: 'globex', seq: 1, iat: NOW, peers: [revoked.peer], credentials: ['revoked'] };
  const list = await signRevocations({ ...claims, issuers: [revokedIssuer.id] }, globex.root);
  assert.equal(await credentials.learn({ list }), undefined);
}

function globexAt(addresses: readonly HostPort[]): KnownOrg {
  return { name: 'globex', keys: [globex.root.key], addresses };
}

after(stopEverything);
after(assertNothingUncaught);

async function helloOf(credential: Credential | Promise<Credential>): Promise<Uint8Array> {
  return framed(encodeHello(await credential));
}

test('border / hello / a valid credential gets the one of this node as its answer', async () => {
  const { answered, connection } = await stranger.say(border, await helloOf(globex.issue(stranger.peer)));
  assert.deepEqual(decodeHello((await answered).subarray(4), border.peer), border.own);
  assert.equal(border.border.connections().get('globex'), 1);
  await connection.close();
  await waitFor('it is gone', () => border.border.connections().get('globex') === 0);
});

const DAY = 24 * HOUR;
/** An issuing key that the root has revoked, and one whose certificate has expired. */
const [revokedIssuer, expiredIssuer] = [createOrgKey(), createOrgKey()];

function claimsOf(peer: PeerId, change: Partial<NodeClaims>): NodeClaims {
  const grant = { aud: 'mindmesh', roles: ['orchestrator' as const], cluster: 'eu', generals: ['*'] };
  return { iss: 'globex', sub: peer, jti: 'one', ...grant, iat: NOW, exp: NOW + HOUR, ...change };
}

async function issuedBy(issuer: OrgKey, certifiedAt: number, peer: PeerId): Promise<Credential> {
  const node = await signJws(CREDENTIAL_TYPES.node, claimsOf(peer, {}), issuer);
  return { node, issuer: await certifyIssuer('globex', issuer, globex.root, certifiedAt) };
}

async function altered(peer: PeerId): Promise<Credential> {
  const [own, foreign] = [await globex.issue(peer, { roles: ['general'] }), await globex.issue(peer)];
  const [header, , signature] = own.node.split('.');
  return { ...own, node: [header, foreign.node.split('.')[1], signature].join('.') };
}

const CREDENTIALS: readonly {
  readonly id: string;
  readonly issue: (peer: PeerId) => Promise<Credential>;
  readonly problem: RegExp;
}[] = [
  {
    id: 'that has expired',
    issue: (peer) => globex.sign(claimsOf(peer, { iat: NOW - 2 * HOUR, exp: NOW - HOUR })),
    problem: /it expired at/,
  },
  {
    id: 'that is not valid yet',
    issue: (peer) => globex.sign(claimsOf(peer, { iat: NOW + HOUR, exp: NOW + 2 * HOUR })),
    problem: /not valid before/,
  },
  { id: 'stolen from another node', issue: () => globex.issue(border.peer), problem: /issued to another node/ },
  {
    id: 'forged with other keys',
    issue: async (peer) => (await testOrg('globex', NOW)).issue(peer),
    problem: /not signed by a known root key of globex/,
  },
  { id: 'whose roles were altered', issue: altered, problem: /not signed by its issuer/ },
  {
    id: 'of an org that the policy does not name',
    issue: (peer) => initech.issue(peer),
    problem: /the org initech is unknown/,
  },
  { id: 'of the same org', issue: (peer) => acme.issue(peer), problem: /org acme/ },
  {
    id: 'for another network',
    issue: (peer) => globex.issue(peer, { aud: 'test' }),
    problem: /for the network test, not for mindmesh/,
  },
  {
    id: 'of a node that is no orchestrator',
    issue: (peer) => globex.issue(peer, { roles: ['general'] }),
    problem: /not have the role orchestrator/,
  },
  {
    id: 'that is revoked',
    issue: (peer) => globex.sign(claimsOf(peer, { jti: 'revoked' })),
    problem: /credential revoked is revoked/,
  },
  {
    id: 'of a revoked issuer',
    issue: (peer) => issuedBy(revokedIssuer, NOW, peer),
    problem: /issuer .* is revoked/,
  },
  {
    id: 'of an issuer whose certificate has expired',
    issue: (peer) => issuedBy(expiredIssuer, NOW - 91 * DAY, peer),
    problem: /certificate of its issuer expired/,
  },
];

/** Why the border refused its last callers. */
function refusals(): readonly string[] {
  const refused = border.lines.filter(({ phrase }) => phrase === 'rejected an inbound border connection');
  return refused.map(({ facts }) => String(Object(facts).problem));
}

for (const { id, issue, problem } of CREDENTIALS) {
  test(`border / hello / a caller with a credential ${id} is cut off without a byte (T1)`, async () => {
    const before = refusals().length;
    const { closed } = await stranger.say(border, await helloOf(issue(stranger.peer)));
    assert.equal((await closed).length, 0);
    assert.equal(border.border.connections().get('globex'), 0);
    assert.match((await waitFor('the reason', () => refusals().slice(before)[0])) ?? '', problem);
  });

  test(`border / hello / a node that is called and shows a credential ${id} gets no request`, async () => {
    const key = await newKey();
    const hello = await helloOf(issue(createIdentity(key).peer));
    const heard: Uint8Array[] = [];
    const address = await newRudeServer((_connection, stream) => {
      stream.addEventListener('message', ({ data }) => {
        heard.push(data.subarray());
        if (heard.length === 1) stream.send(hello);
      });
    }, key);
    const caller = await newBorder(acme);
    caller.know([globexAt([address])]);
    await revokeAt(caller);
    await caller.border.start();
    await assert.rejects(caller.border.ask('globex', { type: 'generals' }, new AbortController().signal), problem);
    assert.deepEqual(decodeHello(Buffer.concat(heard).subarray(4), caller.peer), caller.own);
    await caller.border.stop();
  });
}

test('border / hello / a caller whose node is revoked is cut off without a byte', async () => {
  const { closed } = await revoked.say(border, await helloOf(globex.issue(revoked.peer)));
  assert.equal((await closed).length, 0);
  assert.match((await waitFor('the reason', () => refusals().at(-1))) ?? '', /the node .* is revoked/);
});

const huge = Buffer.alloc(4);
huge.writeUInt32BE(BORDER_LIMITS.helloBytes + 1);
const FIRST_FRAMES: readonly { readonly id: string; readonly bytes: () => Uint8Array | Promise<Uint8Array> }[] = [
  { id: 'no credential', bytes: () => framed(encodeFrame({ type: 'hello' })) },
  {
    id: 'a request',
    bytes: () => framed(encodeBorderFrame({ type: 'request', id: 0, request: { type: 'generals' } })),
  },
  { id: 'random bytes', bytes: () => Buffer.concat([Buffer.of(0xff), drawBytes('garbage', 1_000)]) },
  { id: 'a frame of random bytes', bytes: () => framed(drawBytes('garbage', 64)) },
  { id: 'the length of a frame that is too large', bytes: () => huge },
  {
    id: 'a valid hello with more behind it',
    bytes: async () =>
      Buffer.concat([await helloOf(globex.issue(stranger.peer)), framed(Buffer.alloc(BORDER_LIMITS.helloBytes))]),
  },
];

for (const { id, bytes } of FIRST_FRAMES) {
  test(`border / hello / ${id} instead of a hello ends the connection without a byte`, async () => {
    const { closed } = await stranger.say(border, await bytes());
    assert.equal((await closed).length, 0);
  });
}

test('border / hello / whoever says nothing, or half a hello, is disconnected after 5 s', async () => {
  const half = (await helloOf(globex.issue(stranger.peer))).subarray(0, 100);
  const conversations = await Promise.all([stranger.say(border, Buffer.alloc(0)), stranger.say(border, half)]);
  assert.equal(LIMITS.helloMs, 5_000);
  border.skip(LIMITS.helloMs);
  const heard = await Promise.all(conversations.map(({ closed }) => closed));
  assert.deepEqual(
    heard.map(({ length }) => length),
    [0, 0],
  );
});

test('border / protocols / there is no identify, ping, gossip, log or dispatch (T1)', async () => {
  const connection = await stranger.connect(border);
  const others = ['/ipfs/id/1.0.0', '/ipfs/id/push/1.0.0', '/ipfs/ping/1.0.0', '/meshsub/1.2.0', '/floodsub/1.0.0'];
  for (const protocol of [...others, ...Object.values(PROTOCOLS)]) {
    await assert.rejects(connection.newStream(protocol), { name: 'UnsupportedProtocolError' }, protocol);
  }
  await connection.close();
});

test('border / protocols / a node of a mesh fails in the handshake', async () => {
  const peer = await rawPeer(await newKey());
  const addresses = border.border.addresses().map((address) => `/ip4/${address.replace(':', '/tcp/')}`);
  await assert.rejects(peer.connect({ mesh: { addresses: () => addresses } }), { name: 'EncryptionFailedError' });
});

test('border / protocols / whoever was called cannot open a stream of its own', async () => {
  const opened = Promise.withResolvers<Stream>();
  const address = await newRudeServer((connection) => {
    connection.newStream(BORDER_PROTOCOL).then(opened.resolve, opened.reject);
  });
  border.know([globex, { name: 'initech', keys: [initech.root.key], addresses: [address] }]);
  const stream = await opened.promise;
  await ended(stream);
  assert.equal(stream.status, 'reset');
  border.know([globex]);
});

test('border / memory / peers that have left are forgotten', async () => {
  const host = await BorderHost.open(
    { listen: { host: '127.0.0.1', port: 0 }, inboundPerSecond: 1_000 },
    {
      privateKey: await newKey(),
      runtime: createRuntime(silentLogger),
      networks: createNetworks(['127.0.0.0/8']),
      called: () => undefined,
      refused: () => undefined,
    },
  );
  stopAtEnd(() => host.close());
  const addresses = host.addresses().map((address) => `${address.host}:${address.port}`);
  const { connection } = await stranger.say({ border: { addresses: () => addresses } }, Buffer.alloc(0));
  assert.equal(await host.forgetPeers(), 0);
  await connection.close();
  await waitFor('it is forgotten', async () => (await host.forgetPeers()) === 1);
  assert.equal(await host.forgetPeers(), 0);
});

test('border / log / a caller that is refused all the time fills one line', () => {
  assert.ok(border.meter.total('mindmesh_border_refused_total') > 10);
  assert.equal(border.lines.filter(({ level }) => level === 'warn').length, 1);
});
