import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, globSync, mkdtempDisposableSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { selectTests } from '../../../scripts/ci/collect-tests.ts';
import { commandsOf, FULL_SUITES, filesOf, RELEASE_SUITES, SUITE_NAMES, SUITES } from '../../../scripts/ci/suites.ts';

const root = resolve(import.meta.dirname, '../../..');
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

test('scripts / suites / every path in the table exists', () => {
  const starts = SUITE_NAMES.flatMap((name) => SUITES[name].tests ?? []);
  const paths = SUITE_NAMES.flatMap((name) => SUITES[name].paths ?? []);
  const missing = [
    ...starts.filter((start) => !files.some((file) => file.startsWith(`test/${start}`))),
    ...paths.filter(
      (path) => statSync(join(root, path), { throwIfNoEntry: false })?.isDirectory() !== path.endsWith('/'),
    ),
  ];
  assert.deepEqual(missing, []);
});

test('scripts / .ci/full --since / chooses by committed, staged, moved and new files, and by the users of a helper', () => {
  using clone = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-since-'));
  const shell = (commands: string) => spawnSync('sh', ['-ec', commands], { cwd: clone.path, encoding: 'utf8' });
  const since = (commit: string) =>
    shell(`'${process.execPath}' '${root}/scripts/ci/main.ts' --list --since ${commit}`);
  const commit = 'git add . && git -c user.name=a -c user.email=a@example.org commit -qm change';
  shell(`git init -qb main && mkdir -p bench docs test/year test/tailnet test/unit
    echo "import './lab.ts'" > test/tailnet/a.test.ts && echo "run('child.c')" > test/tailnet/lab.ts
    echo "import '../common.ts'" | tee test/unit/a.test.ts test/year/a.test.ts
    echo moved > bench/a.ts && ${commit}
    git checkout -qb work && touch test/common.ts test/unit/b.test.ts action.yml.bak && ${commit}
    git checkout -q main && touch Dockerfile && ${commit} && git checkout -q work`);
  assert.partialDeepStrictEqual(since('main'), { status: 0, stdout: '' });

  shell(`touch action.yml && ${commit} && git mv bench/a.ts docs && touch test/tailnet/child.c test/b.slow.test.ts`);
  assert.deepEqual(
    since('main')
      .stdout.replaceAll(/ .* for /g, ' ')
      .trim()
      .split('\n'),
    ['slow test/b.slow.test.ts', 'recipes action.yml', 'bench bench/a.ts', 'tailnet test/tailnet/child.c'],
  );
  assert.partialDeepStrictEqual(since('mian'), { status: 2, stdout: '' });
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
  for (const { status, ran } of [unknown, runCi('full', ['--install'])]) assert.deepEqual([status, ran], [2, []]);
});

test('scripts / .ci/full / --list runs nothing, and starts each line with a suite, which the workflow reads', () => {
  const { status, ran, stdout } = runCi('full', ['--release', '--list']);
  assert.deepEqual([status, ran, stdout.match(/^\S+/gm)], [0, [], RELEASE_SUITES]);
});
