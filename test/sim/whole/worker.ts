import { parentPort } from 'node:worker_threads';
import * as z from 'zod';
import { chooseSchedule } from './failing-work.ts';
import { PLANTS, STALL_PLANTS } from './plants.ts';
import { run } from './run.ts';
import { resultOf } from './summary.ts';

/** A request for one run. */
export const JobSchema = z.object({
  seed: z.int(),
  events: z.int().positive(),
  plant: z.enum([...PLANTS, ...STALL_PLANTS]).optional(),
  stalls: z.boolean().optional(),
});
export type Job = z.infer<typeof JobSchema>;

parentPort?.on('message', (message: unknown) => {
  const { seed, events, plant, stalls } = JobSchema.parse(message);
  const schedule = chooseSchedule({ seed, events, stalls });
  void run(schedule, { plant }).then((outcome) => parentPort?.postMessage(resultOf(outcome)));
});
