import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { releasedDaemon } from '../scripts/build/released-daemon.ts';
import { formatKubeconfig, startShopApiServer } from '../test/support/node-tools/shop-api-server.ts';
import { median } from './median.ts';
import type { BenchOptions } from './options.ts';

const SIZES = [
  { pods: 50, failing: 5 },
  { pods: 1_000, failing: 300 },
] as const;
const RUNS_PER_ROUND = 3;

interface Level {
  readonly pods: number;
  readonly failing: number;
  readonly requests: number;
  readonly ms: number;
  readonly byNode: number;
}

export interface DiagnoseReport {
  readonly case: 'diagnose';
  readonly runs: number;
  /** Duration of a process of Node that does nothing. */
  readonly nodeMs: number;
  readonly levels: readonly Level[];
}

/** Times the released `mindmesh diagnose` without a model, in turns with a bare start of Node. */
export async function runDiagnose({ rounds, tell }: BenchOptions): Promise<DiagnoseReport> {
  const { command, args } = await releasedDaemon();
  using home = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-diagnose-'));
  const env = { HOME: home.path, KUBECONFIG: join(home.path, 'kubeconfig') };
  const time = async (words: readonly string[], expected: number) => {
    const start = performance.now();
    const [code] = await once(spawn(command, words, { cwd: home.path, env, stdio: 'ignore' }), 'exit');
    assert.equal(code, expected);
    return performance.now() - start;
  };
  const runs = rounds * RUNS_PER_ROUND;
  const levels: Level[] = [];
  const starts: number[] = [];
  for (const size of SIZES) {
    tell(`diagnosing ${size.pods} Pods`);
    const server = await startShopApiServer(size);
    using _ = { [Symbol.dispose]: server.close };
    writeFileSync(env.KUBECONFIG, formatKubeconfig({ bench: server.url }));
    const diagnose = () => time([...args, 'diagnose'], 1);
    // Fills the code cache.
    await diagnose();
    const requests = server.requests.length;
    const samples: { node: number; ours: number }[] = [];
    while (samples.length < runs) samples.push({ node: await time(['-e', ''], 0), ours: await diagnose() });
    starts.push(...samples.map(({ node }) => node));
    const ms = median(samples.map(({ ours }) => ours));
    levels.push({ ...size, requests, ms, byNode: median(samples.map(({ node, ours }) => ours / node)) });
  }
  return { case: 'diagnose', runs, nodeMs: median(starts), levels };
}
