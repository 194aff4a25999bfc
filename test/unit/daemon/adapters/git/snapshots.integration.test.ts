import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Git } from '../../../../../daemon/adapters/git/git.ts';
import { Snapshots } from '../../../../../daemon/adapters/git/snapshots.ts';
import { Checkout } from '../../../../support/checkout.ts';

test('git / snapshots / manifests that were saved on Windows read like clean ones', async () => {
  using checkout = new Checkout();
  const sha = checkout.commit({
    'package.json': '\uFEFF{}',
    'requirements.txt': Buffer.from('\uFEFFflask', 'utf16le'),
  });
  const git = new Git({ home: checkout.root, gitDir: checkout.gitDir, workTree: checkout.dir, protocol: 'http' });
  const { files, read } = await new Snapshots(checkout.root, git).load(sha);
  assert.deepEqual(Object.fromEntries(await read(files)), { 'package.json': '{}', 'requirements.txt': 'flask' });
});
