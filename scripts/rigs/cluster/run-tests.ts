// npm run test:cluster [-- [--keep] PATH...]: runs the tests below test/cluster on the cluster of KUBECONFIG, or on a
// temporary one.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { selectTests } from '../../ci/collect-tests.ts';
import { withLock } from '../../shared/with-lock.ts';
import { withUsage } from '../../shared/with-usage.ts';
import { type Batch, needsSecondCluster, planBatches, runsOnAnyCluster } from './batches.ts';
import { checkMachine } from './check-machine.ts';
import { type Cluster, ownCluster } from './cluster.ts';
import { takeDown } from './down.ts';
import { commandInside, environmentOf } from './inside.ts';
import { untilInterrupted } from './interrupted.ts';
import { prepareTests } from './prepare-tests.ts';
import { reportErrors } from './report-errors.ts';
import { withSecondCluster } from './second-cluster.ts';
import { openToolbox } from './toolbox.ts';
import { bringUp } from './up.ts';

const USAGE = `usage: npm run test:cluster [-- [--keep] PATH...]

  --keep   leaves the cluster up, for the next run; a cluster that was already up always stays up

With KUBECONFIG the tests run on that cluster. Set CLUSTER_LOAD_IMAGE to a shell command that loads a docker archive into it, like
"kind load image-archive". See docs/testing.md.`;

/** Images are built and a dozen Pods started before a test begins, on a machine that may be busy. */
const TIME = { TEST_TIMEOUT_MS: '600000' };
/** Files that share a cluster mostly wait for Pods. */
const WAITING_AT_ONCE = { TEST_CONCURRENCY: '3' };

const RUNNER = [process.execPath, 'scripts/ci/run-tests.ts'];

process.exitCode = await withUsage(USAGE, () => {
  const { values, positionals } = parseArgs({
    options: { keep: { type: 'boolean', default: false } },
    allowPositionals: true,
  });
  const foreign = Boolean(process.env.KUBECONFIG);
  const paths = positionals.length > 0 ? positionals : foreign ? testsForAnyCluster() : ['test/cluster'];
  return reportErrors(async () => {
    if (foreign) {
      await prepareTests(paths);
      return run([...RUNNER, ...paths], {});
    }
    checkMachine();
    await Promise.all([openToolbox(), prepareTests(paths)]);
    return runOnOwnClusters(paths, values.keep);
  });
});

function testsForAnyCluster(): string[] {
  return globSync('test/cluster/**/*.test.ts').filter(runsOnAnyCluster);
}

/** Runs one batch per processor at a time. */
async function runOnOwnClusters(paths: readonly string[], keep: boolean): Promise<number> {
  const files = selectTests(globSync('test/**/*.test.ts'), paths);
  if (files.length === 0) throw new Error(`no test file matches ${paths.join(' ')}`);
  const pending = planBatches(files, keep);
  const signal = untilInterrupted();
  const failed: string[] = [];
  const work = async () => {
    for (let batch = pending.shift(); batch !== undefined && !signal.aborted; batch = pending.shift()) {
      const began = Date.now();
      const name = batch.files.length > 1 ? `${batch.files.length} files on one cluster` : batch.files.join();
      if ((await reportErrors(() => runBatch(batch, keep, signal))) !== 0) failed.push(name);
      console.error(`test:cluster: ${Math.round((Date.now() - began) / 1_000)} s for ${name}`);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  signal.throwIfAborted();
  for (const name of failed) console.error(`test:cluster: failed: ${name}`);
  return failed.length > 0 ? 1 : 0;
}

function runBatch({ files, cluster }: Batch, keep: boolean, signal: AbortSignal): Promise<number> {
  if (cluster === undefined) return run([...RUNNER, ...files], {});
  return runOn(ownCluster(cluster), files, keep && cluster === '', signal);
}

async function runOn(cluster: Cluster, files: readonly string[], keep: boolean, signal: AbortSignal): Promise<number> {
  const toolbox = await openToolbox();
  const test = () => run(commandInside(cluster, [...RUNNER, ...files]), environmentOf(cluster, toolbox));
  // The process that starts the cluster also stops it, so others wait for that.
  const code = await withLock(`${cluster.name} tests`, async () => {
    if (!(await bringUp(cluster, toolbox, signal)) || keep) return undefined;
    try {
      return await (files.some(needsSecondCluster) ? withSecondCluster(cluster, toolbox, signal, test) : test());
    } finally {
      await takeDown(cluster);
    }
  });
  return code ?? (await test());
}

/** Runs the tests. They receive a ctrl-C directly; this process outlives them. */
async function run([program = '', ...args]: readonly string[], env: Readonly<Record<string, string>>): Promise<number> {
  const marks = { CLUSTER_LOADED_IMAGES: mkdtempSync(join(tmpdir(), 'mindmesh-images-')) };
  const child = spawn(program, args, {
    stdio: 'inherit',
    env: { ...TIME, ...WAITING_AT_ONCE, ...process.env, ...env, ...marks },
  });
  const forward = () => child.kill('SIGTERM');
  process.once('SIGTERM', forward);
  const [code] = await once(child, 'close');
  process.removeListener('SIGTERM', forward);
  rmSync(marks.CLUSTER_LOADED_IMAGES, { recursive: true });
  return code ?? 1;
}
