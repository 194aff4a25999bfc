import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { narrowSuite, selectSuite } from '../../agents/proof/commands.ts';
import { isReportedFailed } from '../../agents/proof/runs.ts';
import { evaluateTestRun } from '../../agents/repository/testing/report.ts';
import { detectTestSuites } from '../../agents/repository/testing/suites.ts';
import type { Workspace } from '../../roles/ports/code/workspace.ts';
import { never, withBuilds } from './build-world.ts';

type Files = Readonly<Record<string, string>>;

const json = JSON.stringify;
const run = (workspace: Workspace, script: string, folder?: string) =>
  workspace.run({ argv: ['sh', '-c', script], folder }, never);

async function runNarrowed(workspace: Workspace, files: Files, path: string) {
  const facts = { paths: Object.keys(files), text: (each: string) => files[each] };
  const selected = selectSuite(detectTestSuites(facts), path);
  const command = selected && narrowSuite(selected, { path, name: '' }, facts);
  assert.ok(command);
  return evaluateTestRun(await workspace.run({ argv: command.argv }, never), (text) => text);
}

suite('host / workspace / JavaScript', () => {
  test('tests run with the nearest pinned Node, and an npm that supports it', () =>
    withBuilds(
      {
        'package.json': json({ engines: { node: '>=16' } }),
        'old/package.json': json({ scripts: { test: 'node --version' }, dependencies: { ms: '2.1.3' } }),
        'old/.nvmrc': 'lts/gallium\n',
      },
      async ({ open }) => {
        const workspace = await open();
        const old = await run(workspace, 'npm test && npm --version && node -e "require(\'ms\')"', 'old');
        assert.equal(old.exitCode, 0, old.output);
        assert.match(old.output, /^v16\.20\.2\n9\./m);
        assert.doesNotMatch((await run(workspace, 'node --version')).output, /v16/);
      },
    ));

  test('a Node that does not exist is named, and so is the refusal of the engine', () =>
    withBuilds(
      {
        'package.json': json({ engines: { node: '99.x' }, dependencies: { ms: '2.1.3' } }),
        '.npmrc': 'engine-strict=true\n',
      },
      async ({ open }) => {
        const { notes, installProblem } = await run(await open(), 'true');
        assert.match(String(notes), /package\.json requires Node 99\.x, but the tests run with Node \d+\.\d+\.\d+\./);
        assert.match(String(installProblem), /^npm install failed: .*EBADENGINE.*Required: \{"node":"99\.x"\}/);
      },
    ));

  test('a lock file with conflict markers is named', () =>
    withBuilds(
      {
        'package.json': json({ dependencies: { ms: '2.1.3' } }),
        'package-lock.json': '<<<<<<< HEAD\n{\n=======\n{"a":\n>>>>>>> other\n',
      },
      async ({ open }) => {
        const { installProblem } = await run(await open(), 'true');
        assert.equal(installProblem, 'package-lock.json has unresolved merge conflicts');
      },
    ));

  test('the pinned Bun installs without scripts, and runs one file without the coverage threshold', () => {
    const files = {
      'package.json': json({
        packageManager: 'bun@1.3.10',
        scripts: { test: 'bun test', postinstall: 'touch installed' },
        dependencies: { ms: '2.1.3' },
      }),
      'bunfig.toml': '[test]\ncoverage = true\ncoverageThreshold = 1.0\npreload = ["./setup.ts"]\n',
      'setup.ts': "process.env.UNIT = '1s';\nexport const unused = () => {};\n",
      'a.test.ts': "import ms from 'ms';\ntest('second', () => expect(ms(process.env.UNIT)).toBe(1000));\n",
      'b.test.ts': "test('wrong', () => expect(1).toBe(2));\n",
      'c.test.ts': "import './missing';\n",
    };
    return withBuilds(files, async ({ open }) => {
      const workspace = await open({ focus: 'setup.ts' });
      const { output, installProblem } = await run(
        workspace,
        'test ! -e installed && test -e bun.lock && bun --version',
      );
      assert.deepEqual([output.trim(), installProblem], ['1.3.10', undefined]);
      const passing = await runNarrowed(workspace, files, 'a.test.ts');
      assert.deepEqual([passing.report.end, passing.report.counts?.passed], ['passed', 1], passing.output);
      const failing = await runNarrowed(workspace, files, 'b.test.ts');
      assert.ok(isReportedFailed({ path: 'b.test.ts', name: 'wrong', code: '' }, failing), failing.output);
      assert.equal((await runNarrowed(workspace, files, 'c.test.ts')).report.end, 'broken');
    });
  });

  for (const packageManager of ['npm@10.9.0', 'pnpm@10.34.10', 'bun@1.3.10'])
    test(`${packageManager} installs only the focused member and what it needs`, () =>
      withBuilds(
        {
          'package.json': json({
            name: 'root',
            packageManager,
            workspaces: ['a', 'b', 'bench'],
            devDependencies: { once: '1.4.0' },
          }),
          ...(packageManager.startsWith('pnpm') && { 'pnpm-workspace.yaml': 'packages: [a, b, bench]\n' }),
          'a/package.json': json({ name: 'a', scripts: { test: 'node .' }, dependencies: { b: 'workspace:*' } }),
          'a/index.js': "require('b');\nrequire('once');\n",
          'b/package.json': json({ name: 'b', version: '1.0.0', dependencies: { ms: '2.1.3' } }),
          'b/index.js': "require('ms');\n",
          'bench/package.json': json({ name: 'bench', dependencies: { 'is-number': '7.0.0' } }),
        },
        async ({ open }) => {
          const result = await run(await open({ focus: 'a/index.js' }), "node a && find . -name 'is-number*'");
          assert.deepEqual([result.exitCode, result.output, result.installProblem], [0, '', undefined]);
        },
      ));

  const RUNNERS = [
    ['ava', '6.4.1', "const test = require('ava');\ntest('good', (t) => t.pass());\ntest('bad', (t) => t.fail());\n"],
    ['tape', '5.9.0', "require('tape')('all', (t) => { t.pass('good'); t.fail('bad'); t.end(); });\n"],
  ] as const;
  for (const [runner, version, code] of RUNNERS)
    test(`one file of a chained script runs with ${runner}`, () => {
      const files = {
        'package.json': json({
          scripts: {
            test: 'eslint . && npm run data && cross-env A=1 c8 --100 npm run unit',
            data: 'touch data',
            unit: `${runner} test/*.js`,
          },
          devDependencies: { [runner]: version },
        }),
        'test/a.js': `require('node:assert').ok(process.env.A && require('node:fs').existsSync('data'));\n${code}`,
        'test/b.js': 'throw new Error();\n',
      };
      return withBuilds(files, async ({ open }) => {
        const outcome = await runNarrowed(await open(), files, 'test/a.js');
        assert.deepEqual(outcome.report.counts, { passed: 1, failed: 1, skipped: 0 }, outcome.output);
        assert.ok(isReportedFailed({ path: 'test/a.js', name: 'bad', code }, outcome));
      });
    });
});
