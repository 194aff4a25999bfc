import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { MeshError } from '../../../../../protocols/errors.ts';
import { encodeFrame } from '../../../../../protocols/wire/frames.ts';
import { CATCH_UP_WINDOW, type Have } from '../../../../../protocols/wire/log-sync.ts';
import type { Link } from '../../../../../roles/ports/mesh/links.ts';
import type { Batch } from '../../../../../roles/ports/store/disk.ts';
import type { ApplyResult } from '../../../../../roles/replica/log/intake.ts';
import {
  decodeLogFrame,
  encodeBatch,
  encodeCaughtUp,
  encodeHave,
  encodeMore,
} from '../../../../../roles/replica/sync/frames.ts';
import { LogReceiver } from '../../../../../roles/replica/sync/receiver.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { countingMeter, manualRuntime, settled } from '../../../../fakes/manual-runtime.ts';

const PEER = peerNamed('writer');
const head = { origin: PEER, epoch: epochNumber(1), length: 1, hash: Buffer.alloc(32), signature: Buffer.alloc(64) };
const BATCH = encodeBatch({ from: 0, records: [Buffer.from('x')], head });
const HAVE: Have = { type: 'have', logs: [] };

const typeOf = (frame: Uint8Array) => decodeLogFrame(frame, PEER).type;
const asked = (sent: readonly Uint8Array[]) => sent.filter((frame) => typeOf(frame) === 'have').length;

/** A reader whose batches are written when the test says so. */
function setUp() {
  const sent: Uint8Array[] = [];
  const happened: string[] = [];
  const writing: { resolve: (applied: ApplyResult) => void; reject: (error: unknown) => void }[] = [];
  const meter = countingMeter();
  let synced = 0;
  const link: Link = {
    peer: PEER,
    send: async (frame) => void sent.push(frame),
    close: (reason) => happened.push(`link: ${reason}`),
  };
  const reader = new LogReceiver(PEER, {
    replica: {
      apply: (_batch: Batch) => new Promise<ApplyResult>((resolve, reject) => writing.push({ resolve, reject })),
      floors: { onAnnounced: () => {}, lacks: () => false, jump: async () => 'known' as const },
      lengthOf: () => synced,
    },
    log: manualRuntime().log,
    meter,
    have: () => HAVE,
    onHeld: () => {},
    onFirst: () => {},
    hasFasterSource: () => true,
    onCaughtUp: () => happened.push('caught up'),
    onProgress: () => happened.push('progress'),
    onSuspect: (log) => happened.push(`suspect ${log.epoch === head.epoch}`),
    onClosed: () => happened.push('closed'),
  });
  const written = async (applied: ApplyResult) => {
    writing.shift()?.resolve(applied);
    await settled();
  };
  const failed = async (error: unknown) => {
    writing.shift()?.reject(error);
    await settled();
  };
  return {
    reader,
    link,
    sent,
    happened,
    writing,
    meter,
    written,
    failed,
    setSynced: (length: number) => (synced = length),
  };
}

describe('replica / log reader', () => {
  test('each written batch is answered with a request for the next', async () => {
    const { reader, link, sent, written } = setUp();
    reader.attach(link);
    reader.frame(BATCH);
    reader.frame(BATCH);
    await settled();
    assert.deepEqual(sent.map(typeOf), []);
    await written('applied');
    assert.deepEqual(sent.map(typeOf), ['more']);
    await written('known');
    assert.deepEqual(sent.map(typeOf), ['more', 'more']);
  });

  test('the writer is told not to push records that another link brings sooner, until the next `have`; its own are always welcome', async () => {
    const { reader, link, sent, written } = setUp();
    const other = { ...head, origin: peerNamed('another') };
    const confirmations = () =>
      sent.map((frame) => decodeLogFrame(frame, PEER)).filter((message) => message.type === 'more');
    reader.attach(link);
    reader.frame(encodeBatch({ from: 0, records: [Buffer.from('x')], head }));
    await written('known');
    reader.frame(encodeBatch({ from: 0, records: [Buffer.from('x')], head: other }));
    await written('known');
    assert.deepEqual(
      confirmations().map(({ enough }) => enough),
      [[], [other.origin]],
    );
    reader.frame(encodeCaughtUp());
    await settled();
    reader.ask();
    reader.frame(encodeCaughtUp());
    await settled();
    assert.equal(reader.pushes(other.origin), true);
  });

  test('a writer that sends more than requested is cut off', async () => {
    const { reader, link, written } = setUp();
    reader.attach(link);
    for (let sent = 0; sent < CATCH_UP_WINDOW; sent++) reader.frame(BATCH);
    await written('applied');
    reader.frame(BATCH);
    assert.throws(() => reader.frame(BATCH), { code: 'frame-malformed' });
  });

  test('the reader has caught up once everything before `caught-up` is written', async () => {
    const { reader, link, happened, written } = setUp();
    reader.attach(link);
    reader.ask();
    reader.frame(BATCH);
    reader.frame(encodeCaughtUp());
    await settled();
    assert.deepEqual([happened, reader.isLive], [[], false]);
    await written('applied');
    assert.deepEqual([happened, reader.isLive], [['progress', 'caught up'], true]);
  });

  test('repeated calls of ask while one is unanswered lead to one more `have`', async () => {
    const { reader, link, sent, happened } = setUp();
    reader.attach(link);
    for (let i = 0; i < 4; i++) reader.ask();
    assert.equal(asked(sent), 1);
    reader.frame(encodeCaughtUp());
    await settled();
    assert.deepEqual([asked(sent), happened], [2, []]);
    reader.frame(encodeCaughtUp());
    await settled();
    assert.deepEqual([asked(sent), happened], [2, ['caught up']]);
  });

  test('an unexpected `caught-up` changes nothing', async () => {
    const { reader, link, happened } = setUp();
    reader.attach(link);
    reader.frame(encodeCaughtUp());
    await settled();
    assert.deepEqual([happened, reader.isLive], [[], false]);
  });

  test('a gap triggers a `have`, and a writer that keeps leaving gaps is dropped', async () => {
    const { reader, link, sent, happened, written } = setUp();
    reader.attach(link);
    for (let i = 0; i < 3; i++) {
      reader.frame(BATCH);
      await written('gap');
      reader.frame(encodeCaughtUp());
      await settled();
    }
    assert.equal(asked(sent), 3);
    assert.equal(reader.isClosed, false);
    reader.frame(BATCH);
    await written('gap');
    assert.deepEqual(happened.slice(-2), ['closed', 'link: too many gaps']);
  });

  test('gaps are forgiven once a batch fits', async () => {
    const { reader, link, written } = setUp();
    reader.attach(link);
    for (const applied of ['gap', 'gap', 'gap', 'applied', 'gap', 'gap', 'gap'] as const) {
      reader.frame(BATCH);
      await written(applied);
    }
    assert.equal(reader.isClosed, false);
  });

  const facts = { peer: PEER, log: 'x', length: 1 };
  const failures: { error: MeshError; happened: string[] }[] = [
    { error: new MeshError('head-forged', facts), happened: ['closed'] },
    { error: new MeshError('chain-broken', facts), happened: ['suspect true', 'closed'] },
    { error: new MeshError('disk-full', { dir: 'x' }), happened: ['closed'] },
  ];
  for (const { error, happened: expected } of failures) {
    test(`${error.code} ends the link`, async () => {
      const { reader, link, happened, meter, failed } = setUp();
      reader.attach(link);
      reader.frame(BATCH);
      await failed(error);
      assert.deepEqual(happened, [...expected, `link: ${error.message}`]);
      assert.equal(meter.total('mindmesh_replication_refused_total', { code: error.code }), 1);
    });
  }

  test('a fork does not end the link, but the peer is told what is still needed', async () => {
    const { reader, link, sent, happened, failed } = setUp();
    reader.attach(link);
    reader.frame(BATCH);
    await failed(new MeshError('head-forked', facts));
    assert.deepEqual([happened, asked(sent)], [[], 1]);
  });

  test('frames that only readers send and invalid frames are refused', () => {
    const { reader, link, meter } = setUp();
    reader.attach(link);
    assert.throws(() => reader.frame(encodeHave(HAVE)), { code: 'frame-malformed' });
    assert.throws(() => reader.frame(encodeMore()), { code: 'frame-malformed' });
    assert.throws(() => reader.frame(encodeFrame({ type: 'batch', origin: 'nobody' })), { code: 'frame-malformed' });
    assert.throws(() => reader.frame(Buffer.alloc(0)), { code: 'frame-malformed' });
    assert.equal(meter.total('mindmesh_replication_refused_total', { code: 'frame-malformed' }), 4);
  });

  test('a reader closed while its link was opened closes the link', () => {
    const { reader, link, happened } = setUp();
    reader.close('changed my mind');
    reader.attach(link);
    reader.ask();
    assert.deepEqual(happened, ['closed', 'link: closed while opening']);
  });

  const moreOf = (sent: readonly Uint8Array[]) =>
    sent.flatMap((frame) => {
      const message = decodeLogFrame(frame, PEER);
      return message.type === 'more' ? [message.stored] : [];
    });

  test('once a batch of the writer’s own log is synced, the request for the next says how far', async () => {
    const { reader, link, sent, written, setSynced } = setUp();
    reader.attach(link);
    reader.frame(BATCH);
    await settled();
    assert.deepEqual(moreOf(sent), []);
    setSynced(1);
    await written('applied');
    assert.deepEqual(moreOf(sent), [[[PEER, head.epoch, 1]]]);
  });

  test('nothing is reported about dropped batches and about pushed logs of others', async () => {
    const { reader, link, sent, written, setSynced } = setUp();
    setSynced(1);
    reader.attach(link);
    reader.frame(BATCH);
    await written('quarantined');
    const other = { ...head, origin: peerNamed('other') };
    reader.frame(encodeBatch({ from: 0, records: [Buffer.from('x')], head: other }));
    await written('applied');
    assert.deepEqual(moreOf(sent), [[], []]);
  });

  test('records that came from another peer are reported as soon as they are synced', async () => {
    const { reader, link, sent, written, setSynced } = setUp();
    reader.attach(link);
    reader.frame(BATCH);
    await written('known');
    assert.deepEqual(moreOf(sent), [[]]);
    reader.committed();
    assert.equal(asked(sent), 0);
    setSynced(1);
    reader.committed();
    assert.equal(asked(sent), 1);
    reader.committed();
    assert.equal(asked(sent), 1);
  });
});
