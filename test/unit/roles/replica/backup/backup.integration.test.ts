import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type BackupFrame, readBackup } from '../../../../../protocols/backup.ts';
import { BLOB_PART_BYTES } from '../../../../../protocols/blob.ts';
import { computeBlobName } from '../../../../../protocols/blob-name.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { headBytes, type SignedHead } from '../../../../../protocols/records/log-chain.ts';
import type { Disk } from '../../../../../roles/ports/store/disk.ts';
import { streamBackup } from '../../../../../roles/replica/backup/backup.ts';
import { BlobAssembler } from '../../../../../roles/replica/backup/blobs.ts';
import { type LogPiece, restoreAll } from '../../../../../roles/replica/backup/restore.ts';
import { lessonRecord } from '../../../../fakes/agent-records.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { fakeIdentity } from '../../../../fakes/fake-identity.ts';
import { MemoryBlobs } from '../../../../fakes/memory-blobs.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { eventId, eventRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { about, piecesOf, restored, verify } from '../../../../fakes/restored-disk.ts';
import { SetNodes } from '../../../../fakes/set-nodes.ts';
import { SimReplicas } from '../../../../fakes/sim-replicas.ts';

const ends = async (disk: Disk) => (await disk.heads()).map(endOf).sort();
const endOf = ({ origin, epoch, length, hash }: SignedHead) =>
  `${origin}/${epoch}/${length}/${Buffer.from(hash).toString('hex')}`;

describe('a backup of a running node', () => {
  test('backup / replica / it holds each log as it was at the call, whatever is written meanwhile', async () => {
    const { replica, disk } = await startedNode('a');
    for (let i = 0; i < 600; i++) await replica.append(eventRecord(i));
    const before = await ends(disk);
    const copy = new MemoryDisk();
    const busy = async function* () {
      let number = 600;
      for await (const bytes of streamBackup({ about }, { disk, tables: disk, blobs: new MemoryBlobs() })) {
        await replica.append(eventRecord(number++));
        yield bytes;
      }
    };
    const made = await restoreAll(piecesOf(busy()), about.peer, {
      disk: copy,
      tables: copy,
      blobs: new MemoryBlobs(),
      verify,
    });
    assert.deepEqual(made, { logs: 1, records: 601 });
    assert.deepEqual(await ends(copy), before);
    assert.notDeepEqual(await ends(disk), before);
  });

  test('backup / replica / a restored node projects its logs at the next start', async () => {
    const { replica, disk } = await startedNode('a');
    await replica.append(eventRecord(1));
    await replica.append(lessonRecord());
    const again = await startedNode('a', { disk: await restored(disk) });
    assert.deepEqual(again.disk.rows('ids'), disk.rows('ids'));
    assert.equal(again.disk.rows('lessons').length, 1);
    assert.notEqual(again.replica.epoch, replica.epoch);
  });

  test('backup / replica / it holds the applied set after the retention has dropped its first record', async () => {
    const nodes = new SetNodes();
    await nodes.boot('ops');
    const stamp = await nodes.apply('ops', 'Check the rounding.');
    await nodes.outlive(3);
    const { replica, peer } = nodes.sim.node('ops');
    assert.ok(replica.floorOf({ origin: peer, epoch: replica.epoch }));
    const disk = await restored(await nodes.sim.kill('ops'));
    assert.deepEqual((await nodes.bootAlone('successor', { disk })).current()?.stamp, stamp);
  });
});

describe('a backup of a log with a floor', () => {
  async function written(): Promise<MemoryDisk> {
    const { replica, disk } = await startedNode('a');
    for (let i = 0; i < 600; i++) await replica.append(eventRecord(i));
    return disk;
  }

  async function dropBelow(length: number, disk: MemoryDisk): Promise<void> {
    const [head] = await disk.heads();
    const floor = head && (await disk.headAt(head, length));
    await disk.commit({ batches: [], ops: [], floors: floor ? [floor] : [] });
  }

  test('backup / replica / a restored log begins at the floor too', async () => {
    const disk = await written();
    await dropBelow(300, disk);
    const copy = await restored(disk);
    assert.deepEqual((await copy.floors()).map(endOf), (await disk.floors()).map(endOf));
    assert.deepEqual(await ends(copy), await ends(disk));
    const [head] = await disk.heads();
    assert.ok(head);
    assert.deepEqual(await copy.record(head, 300), await disk.record(head, 300));
    assert.equal(await copy.record(head, 299), undefined);
  });

  test('backup / replica / a floor that rises during the backup leaves no gap', async () => {
    const disk = await written();
    const before = await ends(disk);
    const copy = new MemoryDisk();
    const busy = async function* () {
      let frames = 0;
      for await (const bytes of streamBackup({ about }, { disk, tables: disk, blobs: new MemoryBlobs() })) {
        frames += 1;
        if (frames === 2) await dropBelow(500, disk);
        yield bytes;
      }
    };
    await restoreAll(piecesOf(busy()), about.peer, { disk: copy, tables: copy, blobs: new MemoryBlobs(), verify });
    assert.deepEqual(await ends(copy), before);
    assert.equal((await copy.floors())[0]?.length, 500);
  });
});

describe('a backup of blobs', () => {
  const bodies = [Buffer.alloc(0), Buffer.from('short'), Buffer.alloc(BLOB_PART_BYTES * 2 + 5, 'x')];

  async function filled(): Promise<MemoryBlobs> {
    const blobs = new MemoryBlobs();
    for (const [i, bytes] of bodies.entries()) {
      const note = { at: i, bytes: bytes.length, eventId: eventId(i), ...(i === 1 && { kind: 'checkpoint' as const }) };
      await blobs.put(computeBlobName(bytes), bytes, note);
    }
    return blobs;
  }

  async function framesOf(blobs: MemoryBlobs): Promise<readonly BackupFrame[]> {
    const { disk } = await startedNode('a');
    const frames = await Array.fromAsync(readBackup(streamBackup({ about }, { disk, tables: disk, blobs }), 'b'));
    return frames.filter(({ type }) => type === 'blob');
  }

  test('backup / replica / blobs come back complete, with their notes', async () => {
    const blobs = await filled();
    const parts = new BlobAssembler(about.peer);
    const found = (await framesOf(blobs)).flatMap((frame) => parts.add(frame) ?? []);
    const copy = new MemoryBlobs();
    const pieces = async function* () {
      yield* found;
    };
    const disk = new MemoryDisk();
    await restoreAll(pieces(), about.peer, { disk, tables: disk, blobs: copy, verify });
    assert.deepEqual(await copy.notes(), await blobs.notes());
    for (const bytes of bodies) assert.deepEqual(Buffer.from((await copy.get(computeBlobName(bytes))) ?? []), bytes);
  });

  test('backup / replica / a blob with a missing or changed part is refused', async () => {
    const frames = await framesOf(await filled());
    const isMalformed = (error: unknown) => hasCode(error, 'frame-malformed');
    const addAll = (given: readonly BackupFrame[]) => {
      const parts = new BlobAssembler(about.peer);
      for (const frame of given) parts.add(frame);
    };
    const large = frames.slice(-3);
    assert.throws(() => addAll([large[0], large[2]].flatMap((frame) => frame ?? [])), isMalformed);
    assert.throws(
      () => addAll(large.map((frame, i) => ({ ...frame, parts: i === 1 ? [Buffer.from('y')] : frame.parts }))),
      isMalformed,
    );
    assert.throws(() => addAll(large.map((frame) => ({ ...frame, header: { type: 'blob' } }))), isMalformed);
  });
});

describe('a backup that was tampered with', () => {
  const CASES: readonly { id: string; code: 'chain-broken' | 'head-forged'; change(pieces: LogPiece[]): LogPiece[] }[] =
    [
      { id: 'a changed record', code: 'chain-broken', change: ([first, ...rest]) => [changed(first), ...rest] },
      { id: 'a missing batch', code: 'chain-broken', change: (batches) => batches.slice(1) },
      {
        id: 'a duplicated batch',
        code: 'chain-broken',
        change: ([first, ...rest]) => [first, first, ...rest].flatMap((b) => b ?? []),
      },
      { id: 'a head that its origin did not sign', code: 'head-forged', change: (batches) => batches.map(forged) },
    ];
  for (const { id, code, change } of CASES) {
    test(`backup / replica / ${id} is refused`, async () => {
      const { replica, disk } = await startedNode('a');
      for (let i = 0; i < 600; i++) await replica.append(eventRecord(i));
      const pieces = await Array.fromAsync(
        piecesOf(streamBackup({ about }, { disk, tables: disk, blobs: new MemoryBlobs() })),
      );
      assert.ok(pieces.length > 2);
      const given = async function* () {
        yield* change(pieces);
      };
      const copy = new MemoryDisk();
      const parts = { disk: copy, tables: copy, blobs: new MemoryBlobs(), verify };
      await assert.rejects(restoreAll(given(), about.peer, parts), (error) => hasCode(error, code));
    });
  }
});

function changed(piece: LogPiece | undefined): LogPiece {
  assert.ok(piece?.type === 'batch');
  const [first = Buffer.alloc(0), ...rest] = piece.batch.records;
  return { type: 'batch', batch: { ...piece.batch, records: [Buffer.concat([first, Buffer.from(' ')]), ...rest] } };
}

function forged(piece: LogPiece): LogPiece {
  assert.ok(piece.type === 'batch');
  const signature = fakeIdentity(peerNamed('b')).sign(headBytes(piece.batch.head));
  return { type: 'batch', batch: { ...piece.batch, head: { ...piece.batch.head, signature } } };
}

describe('a node restored from a backup', () => {
  test('backup / replica / it begins a new epoch, gets back what it wrote later, and nothing is quarantined', async () => {
    const mesh = new SimReplicas();
    await mesh.bootAll('a', 'b');
    await mesh.append('a', ...Array.from({ length: 10 }, (_, i) => eventRecord(i)));
    await mesh.append('b', eventRecord(100));
    await mesh.clock.advance(1_000);
    const { epoch } = mesh.node('a').replica;
    const copy = await restored(mesh.node('a').disk);
    await mesh.append('a', ...Array.from({ length: 5 }, (_, i) => eventRecord(10 + i)));
    await mesh.clock.advance(1_000);
    await mesh.kill('a');
    await mesh.boot('a', copy);
    assert.notEqual(mesh.node('a').replica.epoch, epoch);
    await mesh.append('a', eventRecord(200));
    mesh.connectAll();
    await mesh.clock.advance(30_000);
    assert.ok(mesh.isEqual(), mesh.pictures().join('\n'));
    const { disk } = mesh.node('a');
    for (const number of [0, 9, 10, 14, 100, 200]) assert.ok(disk.get('ids', eventId(number)), `event ${number}`);
    assert.deepEqual(disk.rows('quarantine'), []);
    assert.deepEqual(mesh.node('b').disk.rows('quarantine'), []);
  });
});
