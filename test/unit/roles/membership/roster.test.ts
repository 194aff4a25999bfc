import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '../../../../protocols/ids.ts';
import { PROTOCOLS, TOPICS } from '../../../../protocols/names.ts';
import type { Presence } from '../../../../protocols/presence.ts';
import { MeshRoster } from '../../../../roles/membership/roster.ts';
import { cardOf, epochNumber, idleLoad, presenceOf } from '../../../fakes/cards.ts';
import { FakeNetwork } from '../../../fakes/fake-mesh.ts';
import { GossipBus } from '../../../fakes/gossip-bus.ts';
import { manualRuntime, settled } from '../../../fakes/manual-runtime.ts';

const SELF = cardOf('self');
const OTHER = cardOf('other', { offers: ['triage-general'] });

function setUp() {
  const runtime = manualRuntime();
  const bus = new GossipBus();
  const roster = new MeshRoster({ self: SELF.peer }, { mesh: bus.mesh(SELF.peer), runtime });
  bus.connect(SELF.peer, OTHER.peer);
  const changes: number[] = [];
  roster.onChange(() => changes.push(runtime.monotonic()));
  const hear = (presence: Presence, from: PeerId = presence.card.peer) => bus.deliver(from, TOPICS.presence, presence);
  const member = (peer = OTHER.peer) => roster.members().find((each) => each.peer === peer);
  return { runtime, bus, roster, changes, hear, member };
}

test('membership / roster / a node is known once it was heard, with its clock drift', () => {
  const { hear, member, changes } = setUp();
  assert.equal(member(), undefined);
  hear(presenceOf(OTHER, { clock: 1_700_000_000_700 }));
  assert.equal(member()?.live, true);
  assert.equal(member()?.driftMs, 700);
  assert.equal(changes.length, 1);
});

test('membership / roster / a node is live for three presence intervals and then away, but not forgotten', async () => {
  const { runtime, hear, member, changes } = setUp();
  hear(presenceOf(OTHER));
  await runtime.advance(9_999);
  assert.partialDeepStrictEqual(member(), { live: true, quiet: false });
  await runtime.advance(5_000);
  assert.partialDeepStrictEqual(member(), { live: true, quiet: true });
  await runtime.advance(1);
  assert.partialDeepStrictEqual(member(), { live: false, quiet: false });
  assert.deepEqual(changes, [0, 15_000]);
});

test('membership / roster / a newer presence keeps a node alive without being a change', async () => {
  const { runtime, hear, member, changes } = setUp();
  hear(presenceOf(OTHER, { counter: 1 }));
  await runtime.advance(10_000);
  hear(presenceOf(OTHER, { counter: 2 }));
  await runtime.advance(10_000);
  assert.equal(member()?.live, true);
  assert.deepEqual(changes, [0]);
});

test('membership / roster / a replayed or older presence keeps nobody alive', async () => {
  const { runtime, hear, member } = setUp();
  const last = presenceOf(OTHER, { epoch: epochNumber(5), counter: 9 });
  hear(last);
  for (const stale of [last, { ...last, counter: 8 }, { ...last, epoch: epochNumber(4), counter: 50 }]) {
    await runtime.advance(5_000);
    hear(stale);
  }
  assert.equal(member()?.live, false);
  assert.equal(member()?.heardAt, 0);
});

test('membership / roster / a restart counts as newer although its counter starts again', () => {
  const { hear, member } = setUp();
  hear(presenceOf(OTHER, { epoch: epochNumber(1), counter: 100 }));
  hear(presenceOf(OTHER, { epoch: epochNumber(2), counter: 0 }));
  assert.equal(member()?.presence.epoch, epochNumber(2));
});

test('membership / roster / a presence on behalf of another node is ignored', () => {
  const { hear, member, bus } = setUp();
  const third = cardOf('third');
  bus.connect(SELF.peer, third.peer);
  hear(presenceOf(OTHER), third.peer);
  assert.equal(member(), undefined);
});

const NEWS: readonly { id: string; fields: Partial<Presence> }[] = [
  { id: 'a load', fields: { load: [{ ...idleLoad('triage-general'), running: 1 }] } },
  { id: 'readiness', fields: { ready: false } },
  { id: 'draining', fields: { draining: true } },
  { id: 'a card', fields: { card: { ...OTHER, version: '0.2.0' } } },
  { id: 'an epoch', fields: { epoch: epochNumber(7) } },
];
for (const { id, fields } of NEWS) {
  test(`membership / roster / ${id} that changed is reported`, () => {
    const { hear, changes } = setUp();
    hear(presenceOf(OTHER));
    hear(presenceOf(OTHER, { counter: 1, ...fields }));
    assert.equal(changes.length, 2);
  });
}

test('membership / roster / a node that was away and returns is reported', async () => {
  const { runtime, hear, member, changes } = setUp();
  hear(presenceOf(OTHER));
  await runtime.advance(20_000);
  hear(presenceOf(OTHER, { counter: 1 }));
  assert.equal(member()?.live, true);
  assert.deepEqual(changes, [0, 15_000, 20_000]);
});

test('membership / roster / this node is live without gossip for any time', async () => {
  const { runtime, roster, member } = setUp();
  roster.applyOwn(presenceOf(SELF));
  await runtime.advance(10 * 24 * 3_600_000);
  assert.equal(member(SELF.peer)?.live, true);
});

test('membership / roster / a silent node is finally forgotten, and that is reported', async () => {
  const { runtime, hear, member, changes } = setUp();
  hear(presenceOf(OTHER));
  await runtime.advance(86_399_999);
  assert.equal(member()?.live, false);
  await runtime.advance(1);
  assert.equal(member(), undefined);
  assert.deepEqual(changes, [0, 15_000, 86_400_000]);
});

test('membership / roster / connections are listed and reported', () => {
  const { bus, hear, member, changes } = setUp();
  hear(presenceOf(OTHER));
  assert.equal(member()?.connected, true);
  bus.disconnect(SELF.peer, OTHER.peer);
  assert.equal(member()?.connected, false);
  assert.equal(changes.length, 2);
});

test('membership / roster / with a hundred nodes the presence interval and the time until a node is away grow', async () => {
  const { runtime, bus, hear, member } = setUp();
  const nodes = Array.from({ length: 99 }, (_, i) => cardOf(`node${i}`));
  for (const card of nodes) {
    bus.connect(SELF.peer, card.peer);
    hear(presenceOf(card));
  }
  hear(presenceOf(OTHER));
  await runtime.advance(29_999);
  assert.equal(member()?.live, true);
  await runtime.advance(1);
  assert.equal(member()?.live, false);
});

test('membership / roster / after stop nothing is reported', async () => {
  const { runtime, roster, hear, changes } = setUp();
  hear(presenceOf(OTHER));
  roster.stop();
  await runtime.advance(60_000);
  assert.deepEqual(changes, [0]);
});

/** What arrives from a node, at which second after its presence (epoch 5, counter 9) at 0. The interval is 5 s. */
const LIVES: readonly {
  id: string;
  says: readonly (readonly [second: number, what: 'frame' | Partial<Presence>])[];
  at: number;
  live: boolean;
}[] = [
  { id: 'nothing for three intervals', says: [], at: 15, live: false },
  { id: 'a newer presence', says: [[10, { counter: 10 }]], at: 24, live: true },
  { id: 'a newer presence three intervals ago', says: [[10, { counter: 10 }]], at: 25, live: false },
  { id: 'a frame', says: [[10, 'frame']], at: 24, live: true },
  { id: 'a frame three intervals ago', says: [[10, 'frame']], at: 25, live: false },
  { id: 'a frame that ends a silence', says: [[40, 'frame']], at: 54, live: true },
  { id: 'the same presence again', says: [[10, {}]], at: 15, live: false },
  { id: 'an older presence', says: [[10, { counter: 8 }]], at: 15, live: false },
  { id: 'a presence of an earlier boot', says: [[10, { epoch: epochNumber(4), counter: 99 }]], at: 15, live: false },
  { id: 'endless replays', says: [4, 8, 12, 16, 20].map((second) => [second, {}] as const), at: 20, live: false },
  {
    id: 'a replay after a frame',
    says: [
      [10, 'frame'],
      [20, {}],
    ],
    at: 25,
    live: false,
  },
  { id: 'a later boot', says: [[10, { epoch: epochNumber(6), counter: 0 }]], at: 24, live: true },
];
for (const { id, says, at, live } of LIVES) {
  test(`membership / roster / after ${id} a node is ${live ? 'live' : 'away'}`, async () => {
    const runtime = manualRuntime();
    const network = new FakeNetwork();
    const roster = new MeshRoster({ self: SELF.peer }, { mesh: network.mesh(SELF.peer), runtime });
    const other = network.mesh(OTHER.peer);
    network.connect(SELF.peer, OTHER.peer);
    network.mesh(SELF.peer).serve(PROTOCOLS.log, () => ({ frame: () => undefined, closed: () => undefined }));
    const link = await other.open(PROTOCOLS.log, SELF.peer, { frame: () => undefined, closed: () => undefined });
    const first = presenceOf(OTHER, { epoch: epochNumber(5), counter: 9 });
    other.publish(TOPICS.presence, first);
    await settled();
    for (const [second, what] of says) {
      await runtime.advance(second * 1_000 - runtime.monotonic());
      if (what === 'frame') await link.send(new Uint8Array([1]));
      else other.publish(TOPICS.presence, { ...first, ...what });
      await settled();
    }
    await runtime.advance(at * 1_000 - runtime.monotonic());
    assert.equal(roster.members()[0]?.live, live);
  });
}

test('membership / roster / a frame does not make a node known, and does not count as a report of its load', async () => {
  const runtime = manualRuntime();
  const network = new FakeNetwork();
  const roster = new MeshRoster({ self: SELF.peer }, { mesh: network.mesh(SELF.peer), runtime });
  const changes: number[] = [];
  network.connect(SELF.peer, OTHER.peer);
  network.mesh(SELF.peer).serve(PROTOCOLS.log, () => ({ frame: () => undefined, closed: () => undefined }));
  const other = network.mesh(OTHER.peer);
  const link = await other.open(PROTOCOLS.log, SELF.peer, { frame: () => undefined, closed: () => undefined });
  await link.send(new Uint8Array([1]));
  await settled();
  assert.deepEqual(roster.members(), []);
  other.publish(TOPICS.presence, presenceOf(OTHER));
  await settled();
  roster.onChange(() => changes.push(runtime.monotonic()));
  await runtime.advance(10_000);
  await link.send(new Uint8Array([1]));
  await settled();
  assert.equal(roster.members()[0]?.heardAt, 0);
  assert.deepEqual(changes, [], 'it was live all the time');
  await runtime.advance(20_000);
  await link.send(new Uint8Array([1]));
  await settled();
  assert.deepEqual(changes, [25_000, 30_000], 'it left and came back');
});

function processOf(boot: string, epoch: number, clock: () => number) {
  let counter = 0;
  const health = { boot, concerns: [] };
  return () => presenceOf(OTHER, { epoch: epochNumber(epoch), counter: counter++, clock: clock(), health });
}

test('membership / roster / a restart is no twin, even if a presence of the old process comes late', () => {
  const { runtime, roster, hear } = setUp();
  const [old, restarted] = [processOf('old', 1, runtime.wall), processOf('new', 2, runtime.wall)];
  const [first, late] = [old(), old()];
  for (const presence of [first, restarted(), late, restarted(), late, restarted(), first, restarted()]) hear(presence);
  assert.deepEqual(roster.twins.list(), []);
});

test('membership / roster / twins are reported, and the original counts again when the copy has left', async () => {
  const { runtime, roster, hear, member } = setUp();
  const [original, copy] = [processOf('original', 1, runtime.wall), processOf('copy', 2, runtime.wall)];
  for (let turn = 0; turn < 3; turn++) for (const next of [original, copy]) hear(next());
  assert.deepEqual(roster.twins.list(), [{ peer: OTHER.peer, processes: ['other', 'other'] }]);
  hear({ ...copy(), draining: true });
  assert.deepEqual(roster.twins.list(), []);
  await runtime.advance(20_000);
  hear(original());
  assert.partialDeepStrictEqual(member(), { live: true, presence: { draining: false } });
});

test('membership / roster / a revoked node is dropped, but not the time at which it was last heard', async () => {
  const [runtime, bus, revoked] = [manualRuntime(), new GossipBus(), new Set<PeerId>()];
  const isRevoked = (peer: PeerId) => revoked.has(peer);
  const roster = new MeshRoster({ self: SELF.peer }, { mesh: bus.mesh(SELF.peer), runtime, isRevoked });
  bus.connect(SELF.peer, OTHER.peer);
  await runtime.advance(60_000);
  bus.deliver(OTHER.peer, TOPICS.presence, presenceOf(OTHER));
  await runtime.advance(4_000);
  assert.equal(roster.revokedHeardAgoMs(OTHER.peer), undefined);
  revoked.add(OTHER.peer);
  roster.dropRevoked();
  await runtime.advance(10_000);
  assert.deepEqual(roster.members(), []);
  assert.equal(roster.revokedHeardAgoMs(OTHER.peer), 14_000);
});

test('membership / roster / a failed dial is a sign of a crash only between a lost connection and a heartbeat', () => {
  const [bus, gossip] = [new GossipBus(), new GossipBus()];
  gossip.connect(SELF.peer, OTHER.peer);
  let failDial: (peer: PeerId, problem: string) => void = () => assert.fail();
  const onDialFailure = (listener: typeof failDial) => {
    failDial = listener;
  };
  const mesh = { ...bus.mesh(SELF.peer), onGossip: gossip.mesh(SELF.peer).onGossip, onDialFailure };
  const roster = new MeshRoster({ self: SELF.peer }, { mesh, runtime: manualRuntime() });
  const hear = (counter: number) => gossip.deliver(OTHER.peer, TOPICS.presence, presenceOf(OTHER, { counter }));
  const dial = () => {
    failDial(OTHER.peer, 'connection refused');
    return roster.members()[0]?.dialProblem;
  };
  bus.connect(SELF.peer, OTHER.peer);
  hear(1);
  bus.disconnect(SELF.peer, OTHER.peer);
  assert.equal(roster.members()[0]?.dialProblem, undefined);
  assert.equal(dial(), 'connection refused');
  // Other nodes relay it, as for a node behind NAT.
  hear(2);
  assert.equal(dial(), undefined);
});
