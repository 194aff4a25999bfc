import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { openStore } from '../../daemon/adapters/store/level.ts';
import { BLOB_PART_BYTES, splitBlob } from '../../protocols/blob.ts';
import { computeBlobName } from '../../protocols/blob-name.ts';
import type { BlobStore } from '../../roles/ports/store/blobs.ts';
import { MemoryBlobs } from '../fakes/memory-blobs.ts';
import { eventId } from '../fakes/records.ts';
import { silentLogger } from '../fakes/runtime-lite.ts';
import { drawBytes } from '../support/seeded-data.ts';

const bodyOf = (bytes: number) => Buffer.from(Array.from({ length: bytes }, (_, i) => (i * 31 + (i >> 8)) % 251));
const noteOf = (body: Uint8Array) => ({ at: 1_700_000_000_000, bytes: body.length, eventId: eventId(1) });

/** What every store of blobs does: run on the fake and on LevelDB. */
function blobSuite(name: string, open: () => Promise<{ readonly blobs: BlobStore; close(): Promise<void> }>): void {
  describe(`blobs / ${name}`, () => {
    for (const bytes of [0, 1, BLOB_PART_BYTES, BLOB_PART_BYTES + 1, 3 * BLOB_PART_BYTES]) {
      test(`${bytes} bytes come back`, async () => {
        const { blobs, close } = await open();
        const body = bodyOf(bytes);
        const blob = computeBlobName(body);
        assert.equal(await blobs.get(blob), undefined);
        await blobs.put(blob, body, noteOf(body));
        assert.equal(Buffer.compare((await blobs.get(blob)) ?? Buffer.from('none'), body), 0);
        const parts = splitBlob(body);
        for (const [i, bytes] of parts.entries()) {
          const part = (await blobs.getPart(blob, i)) ?? assert.fail(`part ${i} is missing`);
          assert.deepEqual([Buffer.compare(part.bytes, bytes), part.count], [0, parts.length]);
        }
        assert.equal(await blobs.getPart(blob, parts.length), undefined);
        await close();
      });
    }

    test('it is noted once, whoever brings it, and gone when it is removed', async () => {
      const { blobs, close } = await open();
      const [one, two] = [bodyOf(10), bodyOf(20)];
      await blobs.put(computeBlobName(one), one, noteOf(one));
      await blobs.put(computeBlobName(one), one, { ...noteOf(one), at: 5 });
      await blobs.put(computeBlobName(two), two, noteOf(two));
      const notes = new Map(await blobs.notes());
      assert.deepEqual([notes.size, notes.get(computeBlobName(one))], [2, noteOf(one)]);
      await blobs.remove([computeBlobName(one)]);
      assert.equal(await blobs.get(computeBlobName(one)), undefined);
      assert.deepEqual(await blobs.notes(), [[computeBlobName(two), noteOf(two)]]);
      assert.ok(await blobs.get(computeBlobName(two)));
      await close();
    });

    test('what two events have in common belongs to the later one, so that it outlives the first', async () => {
      const { blobs, close } = await open();
      const body = bodyOf(10);
      const later = { ...noteOf(body), at: 1_800_000_000_000, eventId: eventId(2) };
      await blobs.put(computeBlobName(body), body, noteOf(body));
      await blobs.put(computeBlobName(body), body, later);
      assert.deepEqual(await blobs.notes(), [[computeBlobName(body), later]]);
      assert.equal(Buffer.compare((await blobs.get(computeBlobName(body))) ?? Buffer.from('none'), body), 0);
      await close();
    });
  });
}

blobSuite('memory', async () => ({ blobs: new MemoryBlobs(), close: async () => {} }));
blobSuite('level', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-blobs-'));
  const store = await openStore({ dir }, { runtime: { log: silentLogger } });
  const close = async () => {
    await store.close();
    await rm(dir, { recursive: true });
  };
  return { blobs: store.blobs, close };
});

test('blobs / level / an erased blob is in no file of the store any more, also if that was being read', async () => {
  // A store reads its tables right after it opens, which keeps the old file in one round of ten.
  for (let round = 0; round < 10; round++) await Promise.all([1, 2, 3, 4].map(eraseInNewStore));
});

async function eraseInNewStore(): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-blobs-'));
  const { blobs, close } = await openStore({ dir }, { runtime: { log: silentLogger } });
  const secret = Buffer.from(drawBytes('secret', 24).toString('base64url'));
  const filesWith = () => readdirSync(dir).filter((name) => readFileSync(join(dir, name)).includes(secret));
  await blobs.put(computeBlobName(secret), secret, noteOf(secret));
  assert.notDeepEqual(filesWith(), []);
  await blobs.erase([computeBlobName(secret)]);
  assert.deepEqual(filesWith(), []);
  assert.equal(await blobs.get(computeBlobName(secret)), undefined);
  await close();
  await rm(dir, { recursive: true });
}
