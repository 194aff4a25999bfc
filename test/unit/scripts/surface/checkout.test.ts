import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkOut } from '../../../../scripts/rigs/surface/checkout.ts';

test('scripts / surface / a commit that this clone does not have is named, with how to get it', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mindmesh-checkout-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const missing = 'f'.repeat(40);
  await assert.rejects(checkOut(missing, folder), /f{40} is not in this clone: .*git fetch --unshallow/);
});
