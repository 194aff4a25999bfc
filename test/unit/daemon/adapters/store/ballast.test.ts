import assert from 'node:assert/strict';
import { appendFile, mkdtemp, readdir, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { Ballast } from '../../../../../daemon/adapters/store/ballast.ts';
import { createDiskGauge } from '../../../../../daemon/adapters/store/disk-gauge.ts';
import { waitFor } from '../../../../support/wait-for.ts';

const LATER = Date.now() + 3_600_000;
const BYTES = 3 * 1024 * 1024 + 17;

async function inFolder(body: (dir: string) => Promise<void>): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-ballast-'));
  try {
    await body(dir);
  } finally {
    await rm(dir, { recursive: true });
  }
}

describe('store / ballast', () => {
  test('occupies real disk space in a private file and releases it', async () => {
    await inFolder(async (dir) => {
      const file = join(dir, 'ballast');
      const ballast = new Ballast({ file, bytes: BYTES });
      assert.equal(await ballast.isHeld(), false);
      assert.equal(await ballast.make(), true);
      const { size, blocks, mode } = await stat(file);
      assert.equal(size, BYTES);
      assert.ok(blocks * 512 >= BYTES);
      assert.equal(mode & 0o777, 0o600);
      assert.equal(await ballast.isHeld(), true);
      await ballast.release();
      assert.deepEqual([await ballast.isHeld(), await readdir(dir)], [false, []]);
      await ballast.release();
    });
  });

  test('a partial file, a sparse file and one of another size do not count', async () => {
    await inFolder(async (dir) => {
      const file = join(dir, 'ballast');
      const ballast = new Ballast({ file, bytes: BYTES });
      await writeFile(file, Buffer.alloc(BYTES - 1));
      assert.equal(await ballast.isHeld(), false);
      await writeFile(file, '');
      await truncate(file, BYTES);
      assert.equal(await ballast.isHeld(), false);
      assert.equal(await ballast.make(), true);
      assert.equal(await new Ballast({ file, bytes: BYTES * 2 }).isHeld(), false);
    });
  });

  test('leaves no partial file where it cannot be written', async () => {
    const ballast = new Ballast({ file: '/dev/null/ballast', bytes: BYTES });
    assert.equal(await ballast.make(), false);
    assert.equal(await ballast.isHeld(), false);
  });

  test('a size of 0 disables it', async () => {
    await inFolder(async (dir) => {
      assert.equal(await new Ballast({ file: join(dir, 'ballast'), bytes: 0 }).isHeld(), false);
    });
  });
});

describe('store / room', () => {
  test('reports free space, total space and the size of a folder', async () => {
    await inFolder(async (dir) => {
      await writeFile(join(dir, 'a'), Buffer.alloc(1_000));
      await writeFile(join(dir, 'b'), Buffer.alloc(500));
      const room = createDiskGauge(dir);
      const { freeBytes, totalBytes } = await room.read();
      assert.ok(freeBytes > 0 && freeBytes <= totalBytes);
      assert.equal(await room.storeBytes(), 1_500);
    });
  });

  test('notices a write to the journal of a store that was at rest', async (t) => {
    await inFolder(async (dir) => {
      const journal = join(dir, '000003.log');
      await writeFile(journal, Buffer.alloc(1_000));
      t.mock.method(Date, 'now', () => LATER);
      const room = createDiskGauge(dir);
      assert.deepEqual([await room.storeBytes(), await room.storeBytes()], [1_000, 1_000]);
      const { ctimeMs } = await stat(journal);
      const { size } = await waitFor('the clock of files to move on', async () => {
        await appendFile(journal, 'x');
        const now = await stat(journal);
        return now.ctimeMs > ctimeMs ? now : undefined;
      });
      assert.equal(await room.storeBytes(), size);
    });
  });

  test('rejects for a missing folder', async () => {
    await assert.rejects(createDiskGauge('/nowhere/at/all').read(), /ENOENT/);
    await assert.rejects(createDiskGauge('/nowhere/at/all').storeBytes(), /ENOENT/);
  });
});
