import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergePull } from '../../daemon/adapters/forges/github/effects/merge.ts';
import { toExactAdapter } from '../../daemon/adapters/forges/shared/effects/exact.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { MARKER } from './exact.suite.ts';

test('effects / merge / where a merge queue is required, the approved head joins it once, and no other head does', async (t) => {
  const repository = 'acme/app';
  const lab = await startGitHubLab({ repositories: [{ name: repository, files: { 'a.txt': 'a\n' } }] });
  t.after(() => lab.stop());
  lab.mergeability.rules.isQueueRequired = true;
  const alice = lab.as('alice');
  const old = await alice.push({ branch: 'topic', files: { 'b.txt': 'b\n' } });
  const number = await alice.openPull({ head: 'topic' });
  const head = await alice.push({ branch: 'topic', files: { 'c.txt': 'c\n' } });
  const adapter = toExactAdapter(mergePull, lab.client('app'));
  const merge = (sha: string) => adapter.create({ repository, number }, MARKER, { sha }, t.signal);

  assert.equal((await merge(old)).outcome, 'conflict');
  assert.deepEqual(lab.mergeability.queue, []);
  const ref = { id: 'in the merge queue' };
  assert.deepEqual(await merge(head), { outcome: 'created', ref });
  assert.deepEqual(await merge(head), { outcome: 'exists', ref });
  assert.deepEqual(lab.mergeability.queue, [number]);
});
