// Processes the tasks of a BullMQ queue: bullmq-worker.ts PORT QUEUE CONCURRENCY [SERVICE_URL]
import { type Job, Worker } from 'bullmq';
import { RESULT_BYTES } from '../load.ts';
import { redisConnection } from './redis-connection.ts';

const [port = '', name = '', concurrency = '', serviceUrl] = process.argv.slice(2);
const result = { summary: 'x'.repeat(RESULT_BYTES) };
const work = async ({ data }: Job) =>
  serviceUrl ? (await fetch(serviceUrl, { method: 'POST', body: JSON.stringify(data) })).json() : result;
const worker = new Worker(name, work, {
  connection: redisConnection(port),
  concurrency: Number(concurrency),
});
await worker.waitUntilReady();
process.on('disconnect', () => process.exit());
process.send?.({ ready: true, url: '' });
