import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TeamGitHub } from '../../../sim/month/github.ts';
import { REPOSITORY } from '../../../sim/month/payloads.ts';
import { startReconcilingNode } from '../../../support/reconciling-node.ts';

test('reconciler / names a polled repository that was renamed, until the list is corrected', async () => {
  const github = new TeamGitHub(
    () => {},
    () => '2026-01-01T00:00:00Z',
  );
  const repositories = [REPOSITORY];
  const node = startReconcilingNode({ repositories, since: 0, openFeed: async () => github.feed() });
  assert.deepEqual([await node.round(), node.reconciler.problems()], [[], []]);
  github.rename('store', 'ada');
  await node.round();
  assert.deepEqual(
    node.reconciler.problems().map(({ repository, fix }) => [repository, fix.includes('acme/store')]),
    [[REPOSITORY, true]],
  );
  repositories[0] = 'acme/store';
  assert.deepEqual(node.reconciler.problems(), []);
});
