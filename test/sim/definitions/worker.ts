import { parentPort } from 'node:worker_threads';
import * as z from 'zod';
import { judgeSets } from './checks.ts';
import { drawPlan } from './plan.ts';
import { runSets, SET_PLANTS } from './run.ts';

const SetJobSchema = z.object({ seed: z.int(), plant: z.enum(SET_PLANTS).optional() });

parentPort?.on('message', (message: unknown) => {
  const { seed, plant } = SetJobSchema.parse(message);
  void runSets(drawPlan(seed), plant).then((run) => parentPort?.postMessage(judgeSets(run)));
});
