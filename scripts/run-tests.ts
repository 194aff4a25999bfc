// npm test [-- part-of-a-path ...]: runs test files with node:test, and fails if no test ran.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { type Batches, batchTests } from './batch-tests.ts';
import { selectTests } from './collect-tests.ts';
import { withUsage } from './with-usage.ts';

/** Timeout for one test or hook. A test that needs longer sets `{ timeout }`. */
const TEST_TIMEOUT_MS = Number(process.env.TEST_TIMEOUT_MS ?? 120_000);

/** If no test starts or ends for this long, something keeps a file open: it is killed and counts as failed. */
const SILENCE_MS = Number(process.env.TEST_SILENCE_MS ?? 600_000);

/** Files that run at the same time. Each gets a processor, or the daemons of one file starve those of another. */
const CONCURRENCY = Number(process.env.TEST_CONCURRENCY ?? availableParallelism());

/** Tests that start no daemon and leave nothing behind in their process. */
const SHARING = ['test/unit/', 'test/contract/', 'test/sim/'];

const SLOW_S = 10;

const USAGE = `usage: npm test [-- PATH...]

Runs the test files whose path contains one of these; without any, the suite "test". See docs/testing.md.`;

process.exitCode = await withUsage(USAGE, () => runTests(process.cwd(), process.argv.slice(2)));

async function runTests(root: string, args: readonly string[]): Promise<number> {
  const filters = args.map((arg) => relative(root, resolve(root, arg)).replaceAll('\\', '/'));
  const files = selectTests(listTestFolder(root), filters);
  const unmatched = filters.filter((filter) => !files.some((file) => file.includes(filter)));
  if (files.length === 0 || unmatched.length > 0)
    return fail(`no test file matches ${unmatched.join(' ') || 'test/**/*.test.ts'}`);
  const { success, executed, empty, left } = await runFiles(root, files);
  if (empty.length > 0) return fail(`no test ran in ${empty.map((file) => relative(root, file)).join(', ')}`);
  if (left.length > 0) return fail(`no test may be skipped or marked as todo: ${left.join(', ')}`);
  if (executed === 0) return fail('no test ran');
  return success ? 0 : 1;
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

interface Outcome {
  readonly success: boolean;
  /** Number of tests that ran, without suites. */
  readonly executed: number;
  /**
   * Names of tests that did not run, or whose failure would not count (`skip`, `todo`). They would look as if they had
   * passed.
   */
  readonly left: readonly string[];
  /** Files that ended successfully without a single test, e.g. because of a typo. */
  readonly empty: readonly string[];
}

async function runFiles(root: string, files: readonly string[]): Promise<Outcome> {
  const scratch = mkdtempSync(join(tmpdir(), 'mindmesh-tests-'));
  try {
    const paths = files.map((file) => resolve(root, file));
    return await runBatches(
      batchTests(
        paths,
        SHARING.map((folder) => join(root, folder)),
        scratch,
      ),
    );
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

async function runBatches({ entries: [...files], together }: Batches): Promise<Outcome> {
  // Set if a test starts this script; node:test would then run nothing and report success.
  delete process.env.NODE_TEST_CONTEXT;
  // Every test file and every daemon in it is a process, and half of their processor time was spent compiling the same
  // modules.
  process.env.NODE_COMPILE_CACHE ??= join(tmpdir(), 'node-compile-cache');
  const silence = new AbortController();
  const watch = setTimeout(() => silence.abort(), SILENCE_MS);
  const stream = run({ files, concurrency: CONCURRENCY, timeout: TEST_TIMEOUT_MS, signal: silence.signal });
  reportSlowest(stream);
  const counted = countTests(stream, files, together);
  for (const event of ['test:dequeue', 'test:complete'] as const) stream.on(event, () => watch.refresh());
  stream.compose(new spec()).pipe(process.stdout);
  try {
    return await counted;
  } finally {
    clearTimeout(watch);
  }
}

/** Lists the files to look at first when a run takes too long. */
function reportSlowest(stream: ReturnType<typeof run>): void {
  const took: { readonly file: string; readonly seconds: number }[] = [];
  stream.on('test:summary', ({ file, duration_ms }) => {
    if (file !== undefined) return void took.push({ file: nameOf(file), seconds: duration_ms / 1_000 });
    const slowest = took.filter(({ seconds }) => seconds >= SLOW_S).sort((a, b) => b.seconds - a.seconds);
    for (const { file, seconds } of slowest) process.stderr.write(`run-tests: ${Math.round(seconds)} s ${file}\n`);
  });
}

function nameOf(file: string): string {
  return file.endsWith('.test.ts') ? relative('.', file) : basename(file, '.mjs');
}

function countTests(
  stream: ReturnType<typeof run>,
  files: readonly string[],
  together: ReadonlySet<string>,
): Promise<Outcome> {
  let executed = 0;
  const empty: string[] = [];
  const unseen = new Set(together);
  const left: string[] = [];
  return new Promise((done) => {
    stream.on('test:pass', ({ name, file, details, skip, todo }) => {
      unseen.delete(file ?? '');
      // node:test reports a file without tests as one passed test named after the file.
      if (name === file && files.includes(name)) empty.push(name);
      else if (isSet(skip) || isSet(todo)) left.push(name);
      else if (details.type !== 'suite') executed += 1;
    });
    stream.on('test:fail', ({ name, todo }) => {
      if (isSet(todo)) left.push(name);
      else executed += 1;
    });
    stream.on('test:summary', ({ file, success }) => {
      if (file !== undefined) return;
      // A failure in a batch keeps its remaining files from running, and has already been reported.
      done({ success, executed, empty: success ? [...empty, ...unseen] : empty, left });
    });
  });
}

/** `skip` and `todo` are true or a reason; a computed reason may be false. */
function isSet(mark: string | boolean | undefined): boolean {
  return mark !== undefined && mark !== false;
}
