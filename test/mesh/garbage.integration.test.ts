import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, before, test } from 'node:test';
import type { Connection, Stream } from '@libp2p/interface';
import { CodeServer } from '../../agents/investigate/code/server.ts';
import { TrialServer } from '../../agents/try/trial-server.ts';
import { OrgPeers } from '../../daemon/adapters/credentials/org-peers.ts';
import { createDispatcher, type MeshDispatcher } from '../../daemon/adapters/mesh/dispatch/dispatcher.ts';
import { serveEditors } from '../../daemon/adapters/mesh/editors.ts';
import { SignInPeers } from '../../daemon/web/http/auth/sign-in-peers.ts';
import { OrgDoctor } from '../../operator/org-doctor.ts';
import { RoutesInForce } from '../../operator/routes/routes-in-force.ts';
import { RunChecker } from '../../operator/runs/run-checker.ts';
import { LIMITS, PROTOCOLS, type ProtocolId, TOPICS } from '../../protocols/names.ts';
import { decodeFrame, encodeFrame } from '../../protocols/wire/frames.ts';
import { LentCodes } from '../../roles/border/lent-codes.ts';
import { OfferCounter } from '../../roles/border/offer-counter.ts';
import { relayCodeRequests } from '../../roles/orchestrator/code-relay.ts';
import { BlobSync } from '../../roles/replica/sync/blob-sync.ts';
import { defaultParts } from '../fakes/agent-parts.ts';
import { epochNumber, peerNamed } from '../fakes/cards.ts';
import { fakeIdentity } from '../fakes/fake-identity.ts';
import { memberOf } from '../fakes/members.ts';
import { MemoryBlobs } from '../fakes/memory-blobs.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { NO_HISTORY } from '../fakes/orgs.ts';
import { runNamed } from '../fakes/runs.ts';
import { drawBytes } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { createReaderParts } from '../unit/agents/investigate/code-parts.ts';
import { introduce, join, newKey, newNode, stopEverything, type TestNode } from './mesh-of.ts';
import { offerOf } from './offers.ts';
import { presenceOf } from './presence-of.ts';
import { assertNothingUncaught } from './process-watch.ts';
import { ended, type RawPeer, rawPeer } from './raw-peer.ts';

let nodes: readonly [TestNode, TestNode];
let dispatcher: MeshDispatcher;
let raw: RawPeer;
let connection: Connection;
let logFrames = 0;
let blobsWanted = 0;
let editorsWanted = 0;
let listsLearnt = 0;
let offersPassed = 0;
let codesWanted = 0;
let signInsMerged = 0;
let routesListed = 0;
let callersChecked = 0;
const dispatched: string[] = [];

before(async () => {
  nodes = [await newNode(), await newNode()];
  const [friend, victim] = nodes;
  for (const { mesh, runtime } of nodes) {
    mesh.serve(PROTOCOLS.log, ({ peer }) => ({
      frame: (bytes) => {
        decodeFrame(bytes, peer);
        logFrames++;
      },
      closed: () => undefined,
    }));
    const store = new MemoryBlobs();
    new BlobSync({ store: Object.assign(store, { getPart: async () => void blobsWanted++ }), mesh, runtime });
    serveEditors({ mesh, log: runtime.log }, async () => {
      editorsWanted++;
      throw new Error('there is none');
    });
    const credentials = { learn: async () => void listsLearnt++ };
    new OrgPeers({
      ...NO_HISTORY,
      mesh,
      runtime,
      credentials,
      record: { all: () => [], onAdd: () => {} },
      issuers: () => [],
    });
    const within = { self: peerNamed('any'), org: 'acme', mesh, runtime, members: () => [] };
    const counter = new OfferCounter(within);
    counter.serve(async () => {
      offersPassed++;
      return { type: 'accepted' };
    });
    new LentCodes({ ...within, mayRun: () => true }).serve(async () => {
      codesWanted++;
      return { type: 'accepted' };
    });
    const browsers = { all: () => [], merge: async () => void signInsMerged++, onChange: () => {} };
    const roster = { members: () => [], onChange: () => {} };
    new SignInPeers({ ...within, roster, browsers, mayIssue: () => true }).serve(async () => undefined);
    const list = async () => {
      routesListed++;
      return [];
    };
    const members = () => [memberOf('raw', { peer: raw.peer })];
    new RoutesInForce(
      { self: memberOf('any').presence.card, digest: '', isCustomised: false },
      { mesh, runtime, roster: { members }, own: { list, test: () => assert.fail('no event is sent') } },
    );
    const checkSelf = async () => {
      callersChecked++;
      return [];
    };
    const unused = () => assert.fail('the caller is unknown');
    const journal = { epoch: epochNumber(1), append: unused, read: unused, onCommit: unused };
    const listNobody = () => {
      callersChecked++;
      return [];
    };
    const logs = { journal, tables: new MemoryDisk() };
    const codeParts = {
      ...createReaderParts(),
      listRepositories: async () => [],
      mesh,
      runtime,
      roster: { members: listNobody },
    };
    new CodeServer({ ...codeParts, ...logs, identity: fakeIdentity(codeParts.self.peer) });
    relayCodeRequests(codeParts);
    const { card } = memberOf('any').presence;
    new OrgDoctor({ card, mesh, runtime, roster: { members }, redact: String, checkSelf, listNodes: unused });
    const checkHost = async () => {
      callersChecked++;
      return { problems: [], warnings: [] };
    };
    new RunChecker({ card, mesh, runtime, roster: { members }, redact: String, checkHost });
    const findWriterRefusal = () => {
      callersChecked++;
      return { reason: 'not-opted-in', problem: 'definitions.from is empty', fix: '' } as const;
    };
    const gates = { findWriterRefusal, mayRun: unused, mayAccept: unused, createScheduleEvent: unused };
    new TrialServer({
      ...gates,
      mesh,
      handlerParts: {
        ...defaultParts(),
        ...logs,
        runtime,
        meter: { count: unused, observe: unused },
        redact: unused,
        templates: { has: unused, render: unused },
      },
    });
    const handler = {
      offer: async () => ({ type: 'accept' as const }),
      note: (from: string) => void dispatched.push(from),
    };
    const one = createDispatcher({}, { mesh, runtime, handler });
    if (mesh === friend.mesh) dispatcher = one;
  }
  raw = await rawPeer(await newKey());
  await join(nodes);
  introduce(nodes, [raw.peer]);
  connection = await raw.connect(victim);
  await waitFor('the raw peer is admitted', () => victim.mesh.connected().includes(raw.peer));
});

after(stopEverything);
after(assertNothingUncaught);

function prefixed(length: number, bytes: Uint8Array = Buffer.alloc(0)): Buffer {
  const prefix = Buffer.alloc(4);
  prefix.writeUInt32BE(length);
  return Buffer.concat([prefix, bytes]);
}

function framed(frame: Uint8Array): Buffer {
  return prefixed(frame.length, frame);
}

function ofVersion(version: number): Uint8Array {
  const frame = Buffer.from(encodeFrame({ type: 'have', logs: [] }));
  frame.writeUInt8(version, 0);
  return frame;
}

const CASES: readonly {
  readonly id: string;
  readonly bytes: Uint8Array;
  readonly close?: boolean;
  readonly only?: string;
}[] = [
  { id: 'random bytes', bytes: Buffer.concat([Buffer.of(0xff), drawBytes('garbage', 4_096)]) },
  { id: 'only 0xff, which as a varint would never end', bytes: Buffer.alloc(64, 0xff) },
  { id: 'a huge length', bytes: prefixed(0x7fff_ffff) },
  { id: 'a length one over the limit', bytes: prefixed(LIMITS.frameBytes + 1) },
  { id: 'a frame of random bytes', bytes: framed(drawBytes('garbage', 64)) },
  { id: 'version 99', bytes: framed(ofVersion(99)) },
  { id: 'version 0', bytes: framed(ofVersion(0)) },
  { id: 'a header that is not JSON', bytes: framed(Buffer.from([1, 0, 0, 0, 2, 0, 0, 0, 0, 0x7b, 0x7b])) },
  { id: 'a header of nothing we know', bytes: framed(encodeFrame({ type: 'hug' })), only: PROTOCOLS.dispatch },
  { id: 'an offer without its fields', bytes: framed(encodeFrame({ type: 'offer', id: 1 })), only: PROTOCOLS.dispatch },
  { id: 'half a frame, then the end', bytes: prefixed(1_000, drawBytes('garbage', 10)), close: true },
  { id: 'half a length, then the end', bytes: Buffer.of(0, 0), close: true },
  { id: 'nothing, then the end', bytes: Buffer.alloc(0), close: true },
];

for (const protocol of Object.values(PROTOCOLS)) {
  for (const { id, bytes, close = false, only = protocol } of CASES) {
    if (only !== protocol) continue;
    test(`mesh / garbage / ${protocol}: ${id} ends that stream and disturbs nobody`, async () => {
      const [neighbour, stream] = await Promise.all([connection.newStream(protocol), connection.newStream(protocol)]);
      if (bytes.length > 0) stream.send(bytes);
      if (close) await stream.close();
      await ended(stream);
      await assertUndisturbed(protocol, neighbour);
    });
  }
}

const lentOffer = {
  type: 'offer',
  task: '0'.repeat(32),
  general: 'triage-general',
  priority: 'normal',
  deadline: 0,
  event: { kind: 'pr_created', type: 'opened', subject: 'a#1', time: '2026-01-02T03:04:05Z', data: {} },
};
const sourceRequest = { eventId: 'alertmanager:1', slot: 'triage-general', repository: 'acme/app', query: {} };
/** Something that each protocol takes. */
const SOUND: Readonly<Record<ProtocolId, object>> = {
  [PROTOCOLS.log]: { type: 'have', logs: [] },
  [PROTOCOLS.dispatch]: { type: 'result', eventId: 'github:1', slot: 'a', ok: true },
  [PROTOCOLS.blob]: { type: 'want', name: '0'.repeat(64) },
  [PROTOCOLS.editor]: { type: 'open', run: runNamed('any'), attempt: 1 },
  [PROTOCOLS.lent]: { from: { org: 'globex', peer: peerNamed('partner') }, offer: lentOffer },
  [PROTOCOLS.code]: { org: 'globex', task: '0'.repeat(32) },
  [PROTOCOLS.org]: { type: 'revoked', signed: { list: 'none' } },
  [PROTOCOLS.presence]: { type: 'presence' },
  [PROTOCOLS.signIn]: { type: 'tokens', tokens: [] },
  [PROTOCOLS.routes]: { type: 'list' },
  [PROTOCOLS.doctor]: { type: 'check' },
  [PROTOCOLS.runCheck]: {
    type: 'host',
    task: {
      kind: 'docs',
      spec: { repositoryUrl: 'http://127.0.0.1:1/acme/app', sourceBranch: 'main', githubUser: 'ada' },
    },
    repository: 'acme/app',
  },
  [PROTOCOLS.trial]: { file: { name: 'a.md', text: '' }, events: [], isChosen: false, matches: true, by: 'ada' },
  [PROTOCOLS.source]: sourceRequest,
  [PROTOCOLS.sourceRelay]: {
    ...sourceRequest,
    proof: { caller: peerNamed('any'), server: peerNamed('other'), at: 0, signature: '' },
  },
};

/** The sender's other stream, the connection, and a third node all go on. */
async function assertUndisturbed(protocol: ProtocolId, neighbour: Stream): Promise<void> {
  const [friend, victim] = nodes;
  assert.equal(connection.status, 'open');
  const presences = () => victim.counts.get('mindmesh_gossip_messages_total') ?? 0;
  const wanted = () => blobsWanted + editorsWanted + codesWanted + signInsMerged + routesListed + callersChecked;
  const heard = () => logFrames + dispatched.length + wanted() + listsLearnt + offersPassed + presences();

  const before = heard();
  const parts = protocol === PROTOCOLS.presence ? [Buffer.from(JSON.stringify(presenceOf(raw.peer)))] : [];
  neighbour.send(framed(encodeFrame(SOUND[protocol], parts)));
  await waitFor('the neighbour is heard', () => heard() > before);
  assert.deepEqual(await dispatcher.offer(victim.peer, offerOf(1)), { type: 'accept' });
  assert.ok(friend.mesh.connected().includes(victim.peer));
  await neighbour.close();
  assertNothingUncaught();
}

for (const protocol of ['/meshsub/1.2.0', '/ipfs/ping/1.0.0', '/ipfs/id/1.0.0'] as const) {
  test(`mesh / garbage / ${protocol}: random bytes, a huge varint and half a message disturb nobody`, async () => {
    const [, victim] = nodes;
    for (const bytes of [
      drawBytes('garbage', 4_096),
      Buffer.from([0xff, 0xff, 0xff, 0xff, 0x07]),
      Buffer.of(50, 1, 2),
    ]) {
      const stream = await connection.newStream(protocol);
      stream.send(bytes);
      await stream.close().catch(() => undefined);
    }
    assert.deepEqual(await dispatcher.offer(victim.peer, offerOf(2)), { type: 'accept' });
    assert.ok(await nodes[0].mesh.ping(victim.peer));
  });
}

test('mesh / garbage / bytes that are no handshake end that socket only', async () => {
  const [, victim] = nodes;
  const port = Number(/\/tcp\/(\d+)/.exec(victim.mesh.addresses()[0] ?? '')?.[1]);
  for (const bytes of [
    drawBytes('garbage', 1_024),
    Buffer.from('GET / HTTP/1.1\r\n\r\n'),
    Buffer.from('\x13/multistream/1.0.0\n'),
  ]) {
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => undefined);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    socket.write(bytes);
    setTimeout(() => socket.destroy(), 200);
    await closed;
  }
  assert.deepEqual(await dispatcher.offer(victim.peer, offerOf(3)), { type: 'accept' });
});

test('mesh / garbage / gossip still flows between the others, in both directions', async () => {
  const [friend, victim] = nodes;
  const heard = new Set<string>();
  for (const { mesh, peer } of nodes) mesh.onGossip(TOPICS.presence, (from) => heard.add(`${from} to ${peer}`));
  await waitFor('both heard the other', () => {
    friend.mesh.publish(TOPICS.presence, presenceOf(friend.peer));
    victim.mesh.publish(TOPICS.presence, presenceOf(victim.peer));
    return heard.size === 2;
  });
});
