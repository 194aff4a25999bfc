import { parentPort } from 'node:worker_threads';
import * as z from 'zod';
import { judgeGrowth } from './judge.ts';
import { planOf } from './plan.ts';
import { GROWTH_PLANT_NAMES } from './plants.ts';

const JobSchema = z.object({ seed: z.int(), plant: z.enum(GROWTH_PLANT_NAMES).optional() });

parentPort?.on('message', (message: unknown) => {
  const { seed, plant } = JobSchema.parse(message);
  void judgeGrowth(planOf(seed), plant).then(({ story: _, ...judgement }) =>
    parentPort?.postMessage({ seed, ...judgement, counts: { violations: judgement.violations.length } }),
  );
});
