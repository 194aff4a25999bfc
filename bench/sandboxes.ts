import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { BubblewrapSandbox } from '../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import type { Sandboxes } from '../daemon/adapters/sandbox/workspace/sandbox.ts';
import { nodeImage } from '../scripts/build/images/language-images.ts';
import { withUsage } from '../scripts/shared/with-usage.ts';
import { giveImage } from '../test/cluster/own-images.ts';
import { openSandboxNamespace } from '../test/cluster/sandboxes/jobs.ts';
import { startRegistry } from '../test/host/package-sources.ts';
import { makeBareRepository, startGitServer } from '../test/support/git-server.ts';
import { thisMachine } from './machine.ts';
import { median } from './median.ts';

const USAGE = `npm run -s cluster -- exec node bench/sandboxes.ts

Times the work of a sandbox for one issue, in Jobs and in bubblewrap: the checkout, the installation of a package, one
test run on the base and four with changes. Start the cluster first, with npm run -s cluster -- up.
`;
const ROUNDS = 3;
const RUNS = 5;
/** Each takes a process of its own. */
const TEST_FILES = [1, 40];
const TEST = "import { test } from 'node:test';\nimport { half } from 'half';\ntest('half', () => half(8));\n";
const MANIFEST = { type: 'module', scripts: { test: 'node --test' }, dependencies: { half: '1.0.0' } };

/** Returns the seconds from the start until the end of each test run. */
async function timeIssue(sandbox: Sandboxes, repository: string, dir: string, url: string): Promise<number[]> {
  const { signal } = new AbortController();
  const options = { dir: mkdtempSync(join(dir, 'node-')), siteUrlOf: () => url, packages: 'all' as const };
  const workspaces = new GitWorkspaces(options, { sandbox, credentials: async () => undefined });
  const start = performance.now();
  const workspace = await workspaces.open({ key: options.dir, repository, base: 'main' }, signal);
  const seconds: number[] = [];
  try {
    for (let run = 0; run < RUNS; run++) {
      if (run > 0) await workspace.write('test/0.test.js', `${TEST}// Attempt ${run}\n`);
      const { exitCode, output } = await workspace.run({ argv: ['npm', 'test'] }, signal);
      if (exitCode !== 0) throw new Error(`the tests failed: ${output}`);
      seconds.push(Math.round((performance.now() - start) / 100) / 10);
    }
    return seconds;
  } finally {
    await workspace.close();
  }
}

async function main(): Promise<number> {
  parseArgs({});
  giveImage(await nodeImage());
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-sandboxes-'));
  const { namespace, create } = await openSandboxNamespace();
  const [git, npm] = await Promise.all([startGitServer(dir), startRegistry(join(dir, 'npm'), join(dir, 'marker'))]);
  process.env.npm_config_registry = npm.url;
  const [inJobs, onServer] = [create(), new BubblewrapSandbox({ hidden: [] })];
  try {
    console.log(JSON.stringify(thisMachine()));
    for (const testFiles of TEST_FILES) {
      const repository = `acme/app-${testFiles}`;
      const tests = Array.from({ length: testFiles }, (_, index) => [`test/${index}.test.js`, TEST]);
      makeBareRepository(dir, repository, { 'package.json': JSON.stringify(MANIFEST), ...Object.fromEntries(tests) });
      const ratios: number[] = [];
      for (let round = 0; round < ROUNDS; round++) {
        const jobs = await timeIssue(inJobs, repository, dir, git.url);
        const bubblewrap = await timeIssue(onServer, repository, dir, git.url);
        ratios.push(Math.max(...jobs) / Math.max(...bubblewrap));
        console.log(JSON.stringify({ testFiles, jobs, bubblewrap }));
      }
      console.log(JSON.stringify({ testFiles, ratio: median(ratios) }));
    }
    return 0;
  } finally {
    await Promise.all([inJobs.close(), git.close(), npm.close()]);
    await namespace.close();
    rmSync(dir, { recursive: true });
  }
}

process.exitCode = await withUsage(USAGE, main);
