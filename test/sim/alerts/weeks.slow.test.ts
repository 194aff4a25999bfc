import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawPlan } from './plan.ts';
import { runAlerts } from './run.ts';

for (const seed of [1, 2, 3, 4, 5, 6]) {
  test(`alerts / weeks of alerts hide no outage, seed ${seed}`, async () => {
    const { mesh, violations } = await runAlerts(drawPlan(seed));
    assert.deepEqual(violations, [], [`npm run sim -- --alerts --seed ${seed} --story`, ...violations].join('\n'));
    assert.ok(mesh.hasCutLogs);
  });
}
