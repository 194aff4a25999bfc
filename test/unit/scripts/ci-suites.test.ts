import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { selectTests } from '../../../scripts/ci/collect-tests.ts';
import { commandsOf, FULL_SUITES, filesOf, SUITE_NAMES, SUITES } from '../../../scripts/ci/suites.ts';

const root = resolve(import.meta.dirname, '../../..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const files = globSync('test/**/*.test.ts', { cwd: root }).sort();

test('scripts / suites / together they run every test file exactly once', () => {
  const run = SUITE_NAMES.filter((name) => SUITES[name].tests).flatMap((name) =>
    commandsOf(name, files).flatMap((command) => selectTests(files, command.slice(command.indexOf('--') + 1))),
  );
  assert.deepEqual(run.sort(), files);
});

test('scripts / suites / npm test runs the suite of that name', () => {
  assert.deepEqual(selectTests(files, []).sort(), filesOf('test', files));
});

test('scripts / suites / every path in the table has a test file', () => {
  const starts = SUITE_NAMES.flatMap((name) => SUITES[name].tests ?? []);
  assert.deepEqual(
    starts.filter((start) => !files.some((file) => file.startsWith(`test/${start}`))),
    [],
  );
});

test('scripts / suites / the nightly workflow and the manual name them all', () => {
  assert.deepEqual(parse(read('.github/workflows/full.yml')).jobs.suite.strategy.matrix.suite, FULL_SUITES);
  const manual = read('docs/testing.md');
  assert.deepEqual(
    SUITE_NAMES.filter((name) => !manual.includes(`\n| \`${name}\` |`)),
    [],
  );
});

/** Runs a script of .ci with an npm that only records its calls, and fails for one of them. */
function runCi(script: string, args: readonly string[], failing = 'nothing') {
  using bin = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-ci-'));
  const npm = join(bin.path, 'npm');
  const list = `*--list*) shift 4; exec '${process.execPath}' scripts/ci/main.ts "$@" ;;`;
  writeFileSync(npm, `#!/bin/sh\ncase "$*" in ${list} esac\necho "npm $*"\n[ "$*" != '${failing}' ]\n`);
  chmodSync(npm, 0o755);
  const env = { PATH: `${bin.path}:${process.env.PATH}` };
  const { status, stdout } = spawnSync(join(root, '.ci', script), args, { env, encoding: 'utf8' });
  const suites = [...stdout.matchAll(/^npm (?:run --silent suite -- ([a-z]\S*)|(test))$/gm)];
  return { status, stdout, ran: suites.map(([, suite, test]) => suite ?? test) };
}

test('scripts / .ci/run / runs the suites of the gate, and fails with the first that fails', () => {
  const { status, ran } = runCi('run', []);
  assert.deepEqual([status, ran], [0, SUITE_NAMES.filter((name) => SUITES[name].isGate)]);
  const failed = runCi('run', [], 'test');
  assert.deepEqual([failed.status, failed.ran], [1, ['test']]);
});

test('scripts / .ci/full / runs each suite once, also after a failure, and prints its time and result', () => {
  const { status, ran, stdout } = runCi('full', [], 'run --silent suite -- gitea');
  assert.deepEqual([status, ran], [1, FULL_SUITES]);
  for (const name of FULL_SUITES)
    assert.match(stdout, new RegExp(`^ci: ${name} +\\d+ s  ${name === 'gitea' ? 'FAILED' : 'passed'}$`, 'm'));
});

test('scripts / .ci/full / runs only the named suites, and none if a name or an option is unknown', () => {
  const [named, unknown] = [runCi('full', ['fuzz', 'gitea']), runCi('full', ['fuzz', 'gitae'])];
  assert.deepEqual([named.status, named.ran], [0, ['fuzz', 'gitea']]);
  for (const { status, ran } of [unknown, runCi('full', ['--list'])]) assert.deepEqual([status, ran], [2, []]);
});
