// npm test [-- part-of-a-path ...]: runs test files with node:test, and fails if no test ran.
import { setMaxListeners } from 'node:events';
import { mkdtempDisposableSync, readdirSync, realpathSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { CACHE } from '../shared/cached.ts';
import { withUsage } from '../shared/with-usage.ts';
import { selectTests } from './collect-tests.ts';
import { batchTests } from './test-runner/batch-tests.ts';
import { Report } from './test-runner/report.ts';
import { runBatch } from './test-runner/run-batch.ts';

/** Files that run at the same time. Each gets a processor, or the daemons of one file starve those of another. */
const CONCURRENCY = Number(process.env.TEST_CONCURRENCY ?? availableParallelism());

/** Tests that start no daemon and leave nothing behind in their process. */
const SHARING = ['test/unit/', 'test/contract/', 'test/sim/'];

/** Tests create Unix sockets some directories below it, and the path of one has at most 100 bytes. */
const MAX_TMPDIR_CHARS = 16;

const THE_REST = `
These are the fast tests. To run the others that need only npm packages: npm run suite -- integration
The complete gate is .ci/run; see docs/testing.md.`;

const USAGE = `usage: npm test [-- PATH...]

Runs the test files whose path contains one of these; without any, the suite "test". See docs/testing.md.`;

process.exitCode = await withUsage(USAGE, () => runTests(process.cwd(), process.argv.slice(2)));

async function runTests(root: string, args: readonly string[]): Promise<number> {
  const filters = args.map((arg) => relative(root, resolve(root, arg)).replaceAll('\\', '/'));
  const files = selectTests(listTestFolder(root), filters);
  const unmatched = filters.filter((filter) => !files.some((file) => file.includes(filter)));
  if (files.length === 0 || unmatched.length > 0)
    return fail(`no test file matches ${unmatched.join(' ') || 'test/**/*.test.ts'}`);
  prepareEnvironment();
  const code = await runFiles(root, files);
  if (args.length === 0) console.log(THE_REST);
  return code;
}

function listTestFolder(root: string): string[] {
  return readdirSync(root, { withFileTypes: true }).some((entry) => entry.name === 'test')
    ? readdirSync(resolve(root, 'test'), { recursive: true, encoding: 'utf8' }).map(
        (path) => `test/${path.replaceAll('\\', '/')}`,
      )
    : [];
}

function fail(reason: string): number {
  process.stderr.write(`run-tests: ${reason}\n`);
  return 1;
}

function prepareEnvironment(): void {
  // Set if a test starts this script; node:test would then run nothing and report success.
  delete process.env.NODE_TEST_CONTEXT;
  // Every test file and every daemon in it is a process, and half of their processor time was spent compiling the same
  // modules.
  process.env.NODE_COMPILE_CACHE ??= join(CACHE, 'compiled');
  // On macOS it is long, and behind a symbolic link that git and `process.cwd()` resolve.
  const dir = realpathSync(tmpdir());
  process.env.TMPDIR = dir.length > MAX_TMPDIR_CHARS ? realpathSync('/tmp') : dir;
}

async function runFiles(root: string, files: readonly string[]): Promise<number> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-tests-'));
  const inRoot = (path: string) => join(root, path);
  const pending = batchTests(files.map(inRoot), SHARING.map(inRoot), scratch.path).values();
  const interrupt = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => interrupt.abort());
  // Each running batch listens to both.
  setMaxListeners(0, process, interrupt.signal);
  const report = new Report(files.length);
  const work = async () => {
    for (const batch of pending) if (!interrupt.signal.aborted) await runBatch(batch, report, interrupt.signal);
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  const isPassed = report.end();
  if (interrupt.signal.aborted) return fail('interrupted');
  return isPassed ? 0 : 1;
}
