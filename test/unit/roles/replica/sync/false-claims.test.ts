import assert from 'node:assert/strict';
import { describe, mock, test } from 'node:test';
import { TOPICS } from '../../../../../protocols/names.ts';
import { encodeRecord } from '../../../../../protocols/records/encode-record.ts';
import type { SignedHead } from '../../../../../protocols/records/log-chain.ts';
import { emptyTip, extendTip, signHead } from '../../../../../roles/replica/log/chain.ts';
import { FloorWait } from '../../../../../roles/replica/sync/floor-wait.ts';
import { encodeCaughtUp } from '../../../../../roles/replica/sync/frames.ts';
import { HeadsGossip } from '../../../../../roles/replica/sync/heads-gossip.ts';
import { LinkManager } from '../../../../../roles/replica/sync/link-manager.ts';
import { PeerProgress } from '../../../../../roles/replica/sync/peer-progress.ts';
import { LogReceiver } from '../../../../../roles/replica/sync/receiver.ts';
import { listRecordRefs } from '../../../../../roles/replica/tables/record-positions.ts';
import { batchOf, LOG, ORIGIN } from '../../../../fakes/batches.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { FakeNetwork } from '../../../../fakes/fake-mesh.ts';
import { countingMeter, manualRuntime, settled } from '../../../../fakes/manual-runtime.ts';
import {
  AT,
  acceptedRecord,
  effectRecord,
  eventId,
  eventRecord,
  failedRecord,
  handedBackRecord,
  intendedRecord,
  startedRecord,
} from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const DAY_MS = 24 * 60 * 60_000;
const [a, b, liar] = [peerNamed('a'), peerNamed('b'), peerNamed('liar')];

describe('replica / false claims / floors', () => {
  const openAt = (disk: { rows(table: 'open'): readonly (readonly [string, unknown])[] }) =>
    disk.rows('open').map(([id]) => id);

  test('events younger than the retention stay open, older ones are forgotten', async () => {
    const runtime = manualRuntime({ wall: AT + 1 });
    const { replica, disk } = await startedNode('a', { runtime, keepMs: DAY_MS });
    await replica.apply(batchOf(0, 4), liar);
    await runtime.advance(DAY_MS);
    // The events were received one millisecond after another, and the first two are a day old now.
    assert.equal(await replica.floors.jump({ head: batchOf(0, 4).head }, liar), 'known');
    assert.deepEqual(openAt(disk), [eventId(2), eventId(3)]);
  });

  test('young events below a floor that this node jumps to are kept with their records', async () => {
    const { replica, disk } = await startedNode('a');
    await replica.apply(batchOf(0, 3), liar);
    assert.equal(await replica.floors.jump({ head: batchOf(0, 9).head }, liar), 'applied');
    assert.deepEqual(openAt(disk), [eventId(0), eventId(1), eventId(2)]);
    const own = { origin: a, epoch: replica.epoch };
    const kept = await Promise.all([1, 2, 3].map((seq) => replica.read({ ...own, seq })));
    assert.deepEqual(
      kept.map((each) => each?.ok === true && each.record.type === 'event' && each.record.event.id),
      [eventId(0), eventId(1), eventId(2)],
    );
  });

  test('the tasks that the writer of that log held do not become those of this node', async () => {
    const { replica, disk } = await startedNode('a');
    const held = [acceptedRecord(0), startedRecord(0), failedRecord(0), handedBackRecord(0), acceptedRecord(0)];
    const records = [eventRecord(0), ...held, intendedRecord(0), effectRecord(0)].map(encodeRecord);
    const headOf = (all: readonly Uint8Array[]) => signHead(ORIGIN, LOG, extendTip(emptyTip(LOG), all));
    await replica.apply({ from: 0, records, head: headOf(records) }, liar);
    assert.equal(await replica.floors.jump({ head: headOf([...records, ...records]) }, liar), 'applied');
    const kept = listRecordRefs(eventId(0), replica.tables).filter(({ position }) => position.origin === a);
    assert.deepEqual(kept.map(({ type }) => type).toSorted(), ['effect', 'event', 'intended']);
    assert.deepEqual(disk.rows('inbox'), []);
  });
});

describe('replica / false claims / that events have ended', () => {
  const runtime = manualRuntime();
  const jumps: SignedHead[] = [];
  const jump = async ({ head }: { head: SignedHead }) => {
    jumps.push(head);
    return 'applied' as const;
  };
  const remembered: (typeof a)[] = [];
  const waitWith = (...members: readonly (typeof a)[]) =>
    new FloorWait({
      replica: { expectedLengthOf: () => 2, floors: { jump, keptForMs: async () => 0 } },
      runtime,
      readers: () => [],
      members: () => members,
      remembered: () => remembered,
      resume: () => {},
    });
  const [low, high] = [batchOf(0, 4).head, batchOf(0, 7).head];

  test('one peer alone is not believed, and two are up to where they agree', () => {
    const wait = waitWith(b, liar);
    assert.equal(wait.confirmFloor(high, liar), undefined);
    assert.equal(wait.confirmFloor(high, liar), undefined);
    assert.equal(wait.confirmFloor(low, b), low);
  });

  test('the only other member is believed', () => {
    assert.equal(waitWith(b).confirmFloor(high, b), high);
  });

  test('the first member that a starting node hears of is believed only once others had time to come', async () => {
    remembered.push(b, liar);
    const wait = waitWith(liar);
    assert.equal(wait.confirmFloor(high, liar), undefined);
    await runtime.advance(5 * 60_000);
    assert.equal(wait.confirmFloor(high, liar), high);
    remembered.length = 0;
  });

  test('one peer is not believed about other logs either, once a log had to continue after its floor', async () => {
    const wait = waitWith(b, liar);
    wait.onFloorOffered({ head: low }, { peer: liar } as LogReceiver);
    await runtime.advance(6 * 60_000);
    assert.deepEqual(jumps, [low]);
    assert.deepEqual(wait.listSkippedLogs(liar).length, 1);
    assert.equal(wait.confirmFloor(high, liar), undefined);
  });
});

for (const { id, peer, skips } of [
  { id: 'its writer is believed after five minutes', peer: LOG.origin, skips: 1 },
  { id: 'another peer is not believed', peer: liar, skips: 0 },
]) {
  test(`replica / false claims / that young records of a log are gone, while a member is away: ${id}`, async () => {
    const runtime = manualRuntime();
    const jump = mock.fn(async () => 'applied' as const);
    const wait = new FloorWait({
      replica: { expectedLengthOf: () => 2, floors: { jump, keptForMs: async () => DAY_MS } },
      runtime,
      readers: () => [],
      members: () => [b, peer],
      remembered: () => [],
      resume: () => {},
    });
    wait.onFloorOffered({ head: batchOf(0, 4).head }, { peer } as LogReceiver);
    await runtime.advance(6 * 60_000);
    assert.deepEqual([jump.mock.callCount(), wait.isWaiting], [skips, false]);
  });
}

describe('replica / false claims / lengths', () => {
  function listening() {
    const network = new FakeNetwork();
    const runtime = manualRuntime();
    const asked: string[] = [];
    const replica = { lengthOf: () => 3, expectedLengthOf: () => 3, isQuarantined: () => false };
    const onGap = (from: string) => void asked.push(from);
    const gossip = new HeadsGossip(a, { mesh: network.mesh(a), replica, runtime, isAllAsked: () => true, onGap });
    network.connect(a, b);
    network.connect(a, liar);
    return { network, runtime, gossip, asked };
  }

  test('only the writer of a log can say that this node is behind; others are asked for what they claim', async () => {
    const { network, runtime, gossip, asked } = listening();
    network.mesh(liar).publish(TOPICS.heads, { v: 1, logs: [[b, epochNumber(1), 1_000]] });
    await runtime.advance(1_000);
    assert.deepEqual([gossip.countBehind(), asked], [0, [liar, liar]]);
    network.mesh(b).publish(TOPICS.heads, { v: 1, logs: [[b, epochNumber(1), 5]] });
    await runtime.advance(1_000);
    assert.deepEqual([gossip.countBehind(), asked], [1, [liar, liar, b, b]]);
  });

  test('claims about thousands of logs take no room from those of others', async () => {
    const { network, runtime, gossip } = listening();
    for (let i = 0; i < 3_000; i++) {
      network.mesh(liar).publish(TOPICS.heads, { v: 1, logs: [[liar, epochNumber(i), 1_000]] });
    }
    network.mesh(b).publish(TOPICS.heads, { v: 1, logs: [[b, epochNumber(1), 5]] });
    await runtime.advance(100);
    assert.equal(gossip.countBehind(), 17);
  });

  test('what a peer claims to have of unknown logs is not kept', () => {
    const lengthOf = ({ origin }: { readonly origin: string }) => (origin === ORIGIN.peer ? 7 : 0);
    const progress = new PeerProgress({ monotonic: () => 0, lengthOf });
    const stranger = { origin: liar, epoch: epochNumber(1) };
    progress.recordReport(
      liar,
      [LOG, stranger].map(({ origin, epoch }) => [origin, epoch, 7]),
      true,
    );
    assert.deepEqual([progress.lowestOf(LOG), progress.lowestOf(stranger)], [7, 0]);
  });
});

test('replica / false claims / a peer that takes a request and never answers it is waited for only 15 s', async () => {
  const runtime = manualRuntime();
  const network = new FakeNetwork();
  const mesh = network.mesh(a);
  network.connect(a, liar);
  network.mesh(liar).serve('/mindmesh/log/1', () => ({ frame: () => undefined, closed: () => undefined }));
  const { replica } = await startedNode('a', { runtime });
  const createReader = (peer: typeof a): LogReceiver =>
    new LogReceiver(peer, {
      replica,
      log: runtime.log,
      meter: countingMeter(),
      hasFasterSource: () => false,
      have: () => ({ type: 'have', logs: [] }),
      onHeld: () => {},
      onFirst: () => {},
      onCaughtUp: () => {},
      onProgress: () => {},
      onSuspect: () => {},
      onClosed: () => {},
    });
  const keeper = new LinkManager(a, { mesh, runtime, createReceiver: createReader, onOpen: (reader) => reader.ask() });
  keeper.start();
  await runtime.advance(1_000);
  assert.equal(keeper.areAllAsked(), false);
  await runtime.advance(14_000);
  assert.equal(keeper.areAllAsked(), false);
  const [reader] = keeper.receivers();
  await runtime.advance(1_000);
  assert.equal(keeper.areAllAsked(), true);
  reader?.frame(encodeCaughtUp());
  await settled();
  assert.equal(reader?.isLive, true);
});
