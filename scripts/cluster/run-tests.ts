// npm run test:cluster [-- [--keep] PATH...]: runs the tests below test/cluster on the cluster of KUBECONFIG, or on a
// temporary one.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { selectTests } from '../collect-tests.ts';
import { withLock } from '../with-lock.ts';
import { withUsage } from '../with-usage.ts';
import { checkMachine } from './check-machine.ts';
import { type Cluster, ownCluster } from './cluster.ts';
import { takeDown } from './down.ts';
import { commandInside, environmentOf } from './inside.ts';
import { untilInterrupted } from './interrupted.ts';
import { prepareTests } from './prepare-tests.ts';
import { tellErrors } from './tell-errors.ts';
import { openToolbox } from './toolbox.ts';
import { bringUp } from './up.ts';

const USAGE = `usage: npm run test:cluster [-- [--keep] PATH...]

  --keep   leaves the cluster up, for the next call; one that was up before is left up anyway

With KUBECONFIG the tests run on that cluster. To it CLUSTER_LOAD_IMAGE brings images: a shell command that takes a docker archive, like
"kind load image-archive". See docs/testing.md.`;

/** Images are built and a dozen Pods started before a test begins, on a machine that may be busy. */
const TIME = { TEST_TIMEOUT_MS: '600000' };
/** These tests often wait for Pods. With more of them at once, Pods starve and fail their liveness probes. */
const AT_ONCE = { TEST_CONCURRENCY: String(availableParallelism() + 1) };

const RUNNER = [process.execPath, 'scripts/run-tests.ts'];
/** These drain the machine and remove the CRDs, so each file gets a cluster to itself. */
const INSTALLS = 'test/cluster/installs';

process.exitCode = await withUsage(USAGE, () => {
  const { values, positionals } = parseArgs({
    options: { keep: { type: 'boolean', default: false } },
    allowPositionals: true,
  });
  const foreign = Boolean(process.env.KUBECONFIG);
  const paths = positionals.length > 0 ? positionals : foreign ? testsForAnyCluster() : ['test/cluster'];
  return tellErrors(async () => {
    if (!foreign) checkMachine();
    await prepareTests(paths);
    return foreign ? run([...RUNNER, ...paths], {}) : runOnOwnClusters(paths, values.keep);
  });
});

/** Tests of outages start their own clusters, and those with a tailnet reach into the network of this one. */
function testsForAnyCluster(): string[] {
  return globSync('test/cluster/**/*.test.ts', { exclude: ['test/cluster/outages', 'test/cluster/tailnet', INSTALLS] });
}

async function runOnOwnClusters(paths: readonly string[], keep: boolean): Promise<number> {
  const files = selectTests(globSync('test/**/*.test.ts'), paths);
  if (files.length === 0) throw new Error(`no test file matches ${paths.join(' ')}`);
  const installs = files.filter((file) => file.startsWith(INSTALLS));
  const others = files.filter((file) => !installs.includes(file));
  const signal = untilInterrupted();
  const first = others.length === 0 ? 0 : await runOn(ownCluster(), others, keep, signal);
  signal.throwIfAborted();
  const codes = installs.map((file) => runOn(ownCluster(`-${basename(file, '.test.ts')}`), [file], false, signal));
  return Math.max(first, ...(await Promise.all(codes)));
}

async function runOn(cluster: Cluster, files: readonly string[], keep: boolean, signal: AbortSignal): Promise<number> {
  const toolbox = await openToolbox();
  const test = () => run(commandInside(cluster, [...RUNNER, ...files]), environmentOf(cluster, toolbox));
  // The process that starts the cluster also stops it, so others wait for that.
  const code = await withLock(`${cluster.name} tests`, async () => {
    if (!(await bringUp(cluster, toolbox, signal)) || keep) return undefined;
    try {
      return await test();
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
    env: { ...TIME, ...AT_ONCE, ...process.env, ...env, ...marks },
  });
  const forward = () => child.kill('SIGTERM');
  process.once('SIGTERM', forward);
  const [code] = await once(child, 'close');
  process.removeListener('SIGTERM', forward);
  rmSync(marks.CLUSTER_LOADED_IMAGES, { recursive: true });
  return code ?? 1;
}
