// npm run fuzz [-- KIND ...] [--count N] [--seed N]
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { withUsage } from '../../scripts/shared/with-usage.ts';
import { openKinds } from './kinds.ts';
import { tryOne } from './run.ts';

const USAGE = `usage: npm run fuzz [-- KIND ...] [--count N] [--seed N]

  Damages valid first messages, credentials, frames, records and policies, N in all (default 10000), and has them read
  by the code that reads them in a node. Each that is malformed must be refused, without a crash. The seed makes the
  same ones again; without one, others are made each time.`;

/** Problems of one kind that are printed. */
const SHOWN = 5;

/** Input \`at\` of a kind has the seed \`seed + at\`, whichever worker makes it. */
interface Job {
  readonly names: readonly string[];
  readonly count: number;
  readonly seed: number;
  readonly worker: number;
  readonly workers: number;
}

interface Tried {
  readonly count: number;
  readonly problems: readonly { readonly seed: number; readonly problem: string }[];
}

type Report = Readonly<Record<string, Tried>>;

if (isMainThread) process.exitCode = await withUsage(USAGE, () => main(process.argv.slice(2)));
else parentPort?.postMessage(await work(workerData));

async function main(args: string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: { count: { type: 'string', default: '10000' }, seed: { type: 'string' } },
  });
  const { kinds, close } = await openKinds();
  await close();
  const names = positionals.length > 0 ? positionals : Object.keys(kinds);
  const [count, seed] = [Number(values.count), Number(values.seed ?? Date.now() % 1_000_000_000)];
  if (
    !names.every((name) => Object.hasOwn(kinds, name)) ||
    !Number.isSafeInteger(count) ||
    !Number.isSafeInteger(seed)
  ) {
    process.stderr.write(`${USAGE}\n\nkinds: ${Object.keys(kinds).join(', ')}\n`);
    return 2;
  }
  process.stdout.write(`seed ${seed}\n`);
  const workers = Math.min(availableParallelism(), count);
  const jobs = Array.from({ length: workers }, (_, worker): Job => ({ names, count, seed, worker, workers }));
  const reports = await Promise.all(jobs.map(reportOf));
  const wrong = names.map((name) =>
    tell(
      name,
      reports.map((report) => report[name]).filter((tried) => tried !== undefined),
    ),
  );
  return wrong.some((problems) => problems > 0) ? 1 : 0;
}

function reportOf(job: Job): Promise<Report> {
  const { promise, resolve, reject } = Promise.withResolvers<Report>();
  const worker = new Worker(new URL(import.meta.url), { workerData: job });
  worker.once('message', resolve);
  worker.once('error', reject);
  return promise;
}

async function work({ names, count, seed, worker, workers }: Job): Promise<Report> {
  const { kinds, close } = await openKinds();
  const report: Record<string, Tried> = {};
  for (const [at, name] of names.entries()) {
    const kind = kinds[name];
    const share = Math.floor((count + at) / names.length);
    const problems: { seed: number; problem: string }[] = [];
    let tried = 0;
    for (let one = worker; one < share && kind !== undefined; one += workers) {
      const problem = await tryOne(kind, seed + one);
      if (problem !== undefined) problems.push({ seed: seed + one, problem });
      tried++;
    }
    report[name] = { count: tried, problems };
  }
  await close();
  return report;
}

/** Returns the number of problems. */
function tell(name: string, tried: readonly Tried[]): number {
  const count = tried.reduce((sum, each) => sum + each.count, 0);
  const problems = tried.flatMap((each) => each.problems);
  process.stdout.write(`${name}: ${count} malformed, ${count - problems.length} refused\n`);
  for (const { seed, problem } of problems.slice(0, SHOWN)) {
    process.stdout.write(`  ${problem}\n  again: npm run fuzz -- ${name} --count 1 --seed ${seed}\n`);
  }
  return problems.length;
}
