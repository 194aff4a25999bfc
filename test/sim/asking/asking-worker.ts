import { parentPort } from 'node:worker_threads';
import * as z from 'zod';
import { ASKING_PLANTS } from '../whole/plants.ts';
import { runAsking } from './asking-run.ts';

const AskingJobSchema = z.object({ seed: z.int(), plant: z.enum(ASKING_PLANTS).optional() });

parentPort?.on('message', (message: unknown) => {
  const { seed, plant } = AskingJobSchema.parse(message);
  void runAsking(seed, plant).then(({ result }) => parentPort?.postMessage(result));
});
