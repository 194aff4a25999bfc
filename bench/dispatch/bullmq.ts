import { join } from 'node:path';
import { startRedis } from '../servers/redis.ts';
import { decodeMeasured } from './decode-measured.ts';
import type { Contender } from './load.ts';
import { startBeside } from './start-beside.ts';

const QUEUE = 'bench';

/**
 * Starts BullMQ on Redis with `appendfsync always`. Submitter, worker and Redis are one process each.
 * @param serviceUrl where the worker gets each result. Default: it answers at once
 */
export async function startBullmq(concurrency: number, serviceUrl = ''): Promise<Contender> {
  const redis = await startRedis();
  const file = (name: string) => join(import.meta.dirname, 'processes', `bullmq-${name}.ts`);
  const args = [String(redis.port), QUEUE, String(concurrency), serviceUrl];
  const [worker, submitter] = await startBeside(redis, [file('worker'), file('submitter')], args);
  return {
    name: 'bullmq',
    pids: { server: redis.pid, submitter: submitter.pid, worker: worker.pid },
    setup: { sync: 'appendonly yes, appendfsync always' },
    run: async (load) => decodeMeasured(await submitter.ask(load)),
    stop: async () => {
      await Promise.all([submitter.stop(), worker.stop()]);
      await redis.stop();
    },
  };
}
