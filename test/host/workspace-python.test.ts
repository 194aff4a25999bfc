import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadRepositoryFacts } from '../../agents/develop/developer/context.ts';
import { narrowPython } from '../../agents/proof/narrow/python.ts';
import { detectTestSuites } from '../../agents/repository/testing/suites.ts';
import type { Workspace } from '../../roles/ports/code/workspace.ts';
import { never, withBuilds } from './build-world.ts';
import { needTool } from './need.ts';
import { makeWheel, startEmptyIndex, withEnv } from './package-sources.ts';

const SLOW = { timeout: 600_000 };
const FOCUS = { focus: 'src/app/__init__.py' };

function runPython(workspace: Workspace, code: string) {
  return workspace.run({ argv: ['python3', '-c', code] }, never);
}

test('host / Python / one test runs with the variables of tox, without its tools, and on another Python than the pinned one', async () => {
  needTool('python3');
  const files = {
    'pyproject.toml': '[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.99"\ndependencies = ["halves"]\n',
    'requirements-dev.txt': 'app\nruff\n',
    'requirements-docs.txt': 'never-published-here\n',
    'tox.ini':
      '[testenv]\nchangedir = tests\nsetenv = DATA = {toxinidir}/data\ncommands =\n  coverage run -m pytest {posargs:.}\n  coverage report --fail-under=100\n',
    'src/app/__init__.py': 'from halves import half\n',
    'tests/test_app.py':
      'import os\nfrom app import half\n\n\ndef test_data():\n    assert (os.environ["DATA"], os.getcwd()) == ("/work/data", "/work/tests")\n',
    'tests/test_other.py': 'import never_published_here\n',
  };
  const index = await startEmptyIndex();
  await withBuilds(files, async ({ dir, open }) => {
    makeWheel(join(dir, 'wheels'));
    await withEnv({ PIP_INDEX_URL: index.url, PIP_FIND_LINKS: join(dir, 'wheels') }, async () => {
      const app = await open(FOCUS);
      const facts = await loadRepositoryFacts(await app.baseFiles());
      const [suite] = detectTestSuites(facts);
      const narrow = suite && narrowPython(suite, { path: 'tests/test_app.py', name: 'test_data' }, facts);
      assert.ok(narrow);
      const { exitCode, output, installProblem, notes } = await app.run({ argv: narrow.argv }, never);
      assert.deepEqual([exitCode, installProblem, index.asked], [0, undefined, ['/simple/halves/']], output);
      assert.match(
        notes?.join() ?? '',
        /^pyproject\.toml requires Python >=3\.99, but the tests run with Python 3\.\d+/,
      );
    });
  }).finally(() => index.close());
});

test(
  'host / Python / a project has the version of its tag and is imported from the working tree; only dependencies are compiled',
  SLOW,
  async () => {
    needTool('python3');
    const files = {
      'pyproject.toml':
        '[build-system]\nrequires = ["setuptools", "setuptools-scm"]\n[project]\nname = "app"\ndynamic = ["version"]\ndependencies = ["halves"]\n[tool.setuptools_scm]\n',
      'setup.py': 'import sys\nfrom setuptools import setup\n\nsys.path.insert(0, "src")\nimport app\n\nsetup()\n',
      'src/app/__init__.py': 'FEE = 1\n',
    };
    await withBuilds(files, async ({ dir, open }) => {
      execFileSync('git', ['-C', join(dir, 'acme/app.git'), 'tag', 'v2.3.0', 'main']);
      makeWheel(join(dir, 'wheels'));
      await withEnv({ PIP_FIND_LINKS: join(dir, 'wheels') }, async () => {
        const app = await open(FOCUS);
        await app.write(FOCUS.focus, 'FEE = 2\n');
        const compiled = await app.run({ argv: ['find', '/work', '/opt/packages', '-name', '*.pyc'] }, never);
        assert.match(compiled.output, /^\/opt\/packages\/.*\/halves\.[\w-]+\.pyc$/m);
        assert.doesNotMatch(compiled.output, /^\/work/m);
        const { output } = await runPython(
          app,
          'import app, importlib.metadata as m; print(app.FEE, m.version("app"))',
        );
        assert.equal(output, '2 2.3.0\n');
      });
    });
  },
);
