import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reviewerFiles } from '../fakes/set-nodes.ts';
import { waitFor } from '../support/wait-for.ts';
import { testMesh } from './mesh.ts';

const PLACE = { cluster: 'test', region: 'test', preferredPort: 0, runsAppliedSets: true } as const;

test('e2e / apply / the audit still says who applied a set that has expired', async (t) => {
  const { mesh, end } = await testMesh({
    nodes: [
      { ...PLACE, name: 'ops', role: 'orchestrator', generals: [] },
      { ...PLACE, name: 'worker', role: 'general', generals: ['security-general'] },
    ],
    overrides: { node: { retention: '4s' }, routing: { deadline: '4s', waitingDeadline: '4s' } },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const ops = mesh.client('ops');
  const { set } = await ops.applyDefinitions({ files: reviewerFiles('Check the rounding.'), replaces: null });
  await ops.applyDefinitions({ files: reviewerFiles('Check the taxes.'), replaces: set.id, replaceAll: true });
  const lines = await ops.audit({ general: 'people' });
  assert.deepEqual(
    lines.map(({ action }) => action),
    ['definitions-applied', 'definitions-applied'],
  );

  const worker = mesh.client('worker');
  await waitFor(
    'the first set to expire',
    async () => (await worker.definitions()).sets.every(({ id }) => id !== set.id),
    60_000,
  );
  assert.deepEqual((await worker.audit({ general: 'people' }))[0], lines[0]);
});
