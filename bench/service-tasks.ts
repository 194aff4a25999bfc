// node bench/service-tasks.ts [SECONDS]: tasks per second through a plain service, beside a BullMQ worker that calls it.
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBullmq } from './dispatch/bullmq.ts';
import type { Load, Measured } from './dispatch/load.ts';
import { thisMachine } from './machine.ts';
import { median } from './median.ts';
import { BenchMesh } from './nodes/bench-mesh.ts';
import { GENERAL, ONE_TASK_EACH, ORCHESTRATOR } from './nodes/task-mesh.ts';
import { round } from './percentiles.ts';
import { untilQuiet } from './quiet.ts';
import { ServerProcess } from './server-process.ts';

const NAME = 'service';
const LATENCY_MS = 100;
const CALLS = 32;
const ROUNDS = 5;
const seconds = Number(process.argv[2] ?? 5);
/** Twice the calls, so that a task is ready whenever the service has room. */
const LOAD: Load = { inFlight: 2 * CALLS, seconds, warmupSeconds: seconds / 2, bytes: 1_024 };

await using started = new AsyncDisposableStack();
const stopLater = <T extends { stop(): Promise<void> }>(each: T) => started.adopt(each, () => each.stop());
const { path: generalsDir } = started.use(await mkdtempDisposable(join(tmpdir(), 'mindmesh-bench-')));
await writeFile(join(generalsDir, `${NAME}.md`), `---\nwhen: issue\nendpoint: ${NAME}\n---\nAnswer.\n`);
const file = join(import.meta.dirname, 'dispatch/processes/slow-service.ts');
const { url } = stopLater(await ServerProcess.start(file, { args: [LATENCY_MS, CALLS].map(String) }));
const bullmq = stopLater(await startBullmq(CALLS, url));
const overrides = { node: { generalsDir }, endpoints: [{ name: NAME, url, concurrency: CALLS }] };
const mesh = stopLater(
  await BenchMesh.start({
    nodes: [ORCHESTRATOR, { ...GENERAL, overrides }],
    overrides: { ...ONE_TASK_EACH, routes: ONE_TASK_EACH.routes.map((route) => ({ ...route, generals: [NAME] })) },
  }),
);

const orchestrator = mesh.node(ORCHESTRATOR.name);
const toRate = (measured: Measured) => Math.round(measured.roundTrip.length / measured.seconds);
const rounds: { readonly ours: number; readonly bullmq: number }[] = [];
while (rounds.length < ROUNDS) {
  const ours = toRate(await orchestrator.ask('drive', LOAD));
  // The orchestrator stores summaries after the load, which would slow the peer down.
  await untilQuiet([orchestrator.pid]);
  rounds.push({ ours, bullmq: toRate(await bullmq.run(LOAD)) });
}
const ratio = round(median(rounds.map((each) => each.ours / each.bullmq)), 2);
console.log(JSON.stringify({ ratio, rounds, machine: thisMachine() }));
