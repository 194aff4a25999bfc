import { parentPort } from 'node:worker_threads';
import { drawPlan } from './plan.ts';
import { runAlerts } from './run.ts';

parentPort?.on('message', async ({ seed }: { seed: number }) => {
  const { violations } = await runAlerts(drawPlan(seed));
  parentPort?.postMessage({ seed, violations, counts: { violations: violations.length } });
});
