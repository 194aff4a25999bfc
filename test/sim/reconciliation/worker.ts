import { parentPort } from 'node:worker_threads';
import * as z from 'zod';
import { planOf } from './plan.ts';
import { REVIEW_PLANT_NAMES } from './plants.ts';
import { runReviews } from './run.ts';

const JobSchema = z.object({ seed: z.int(), plant: z.enum(REVIEW_PLANT_NAMES).optional() });

parentPort?.on('message', (message: unknown) => {
  const { seed, plant } = JobSchema.parse(message);
  void runReviews(planOf(seed), plant).then(({ violations }) =>
    parentPort?.postMessage({ seed, violations, counts: { violations: violations.length } }),
  );
});
