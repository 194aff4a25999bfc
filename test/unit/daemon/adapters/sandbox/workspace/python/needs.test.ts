import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  collectAllNeeds,
  collectSelectedNeeds,
  selectFolders,
} from '../../../../../../../daemon/adapters/sandbox/workspace/packages/python/needs.ts';
import { parsePackageName } from '../../../../../../../daemon/adapters/sandbox/workspace/packages/python/requirements.ts';
import { type Files, toProject } from './project.ts';

function collectAll(files: Files) {
  const { wanted, elsewhere } = collectAllNeeds(toProject(files), () => true);
  return { wanted, elsewhere };
}

const wantedOf = (path: string, text: string) => collectAll({ [path]: text }).wanted;

/** Returns the requirements for a file, then the directories of the projects that are linked. */
function collectFor(focus: string, files: Files, imports: readonly string[] = []): string {
  const project = toProject(files);
  const { wanted, projects } = collectSelectedNeeds(project, selectFolders(project, focus), new Set(imports));
  return [...wanted.toSorted(), ...projects.map(({ folder }) => `./${folder}`)].join(' ');
}

suite('workspace / Python requirements', () => {
  test('reads requirements files without comments, hashes and options', () => {
    const text = [
      '# for tests',
      '-r base.txt',
      '--index-url https://index.example.org/simple',
      'pytest>=7,<9  # the runner',
      'requests[socks] == 2.31.0 \\',
      '    --hash=sha256:aa',
      'tomli~=2.0; python_version < "3.11"',
      '',
    ].join('\n');
    assert.deepEqual(wantedOf('requirements-dev.txt', text), [
      'pytest>=7,<9',
      'requests[socks] == 2.31.0',
      'tomli~=2.0; python_version < "3.11"',
    ]);
  });

  test('reports packages from elsewhere than an index, and does not request them', () => {
    const text = [
      'secret @ https://example.org/a-secret.whl',
      '-e git+https://example.org/acme/other.git#egg=Other_Thing',
      'https://example.org/a-secret.whl',
      './own',
      'x --index-url=https://example.org/a-secret',
      'pytest',
    ].join('\n');
    const elsewhere = ['secret', 'other-thing', 'x'];
    assert.deepEqual(collectAll({ 'requirements.txt': text }), { wanted: ['pytest'], elsewhere });
  });

  test('reads the dependencies of projects, and their extras and groups for tests', () => {
    const project = [
      '[project]\ndependencies = ["attrs"]',
      '[project.optional-dependencies]\ntest = ["pytest"]\ncuda = ["torch"]',
      '[dependency-groups]\ndev = ["coverage", {include-group = "x"}]',
      '[tool.poetry.dependencies]\npython = "^3.11"\nhttpx = "^0.27"\nown = {path = "../own"}',
      '[tool.poetry.group.test.dependencies]\nrespx = "*"',
    ].join('\n');
    const { wanted, elsewhere } = collectAll({ 'api/pyproject.toml': project });
    assert.deepEqual(wanted, ['attrs', 'httpx', 'pytest', 'coverage', 'respx']);
    assert.deepEqual(elsewhere, ['own']);
    assert.deepEqual(wantedOf('pyproject.toml', '[project'), []);
  });

  test('reads the deps of tox', () => {
    const text = '[testenv]\ndeps =\n    pytest\n    {toxinidir}/x\n    -rrequirements.txt\ncommands = pytest\n';
    assert.deepEqual(wantedOf('tox.ini', text), ['pytest']);
  });

  test('follows included groups and extras, and never requests the project itself', () => {
    const text = [
      '[project]\nname = "My_App"\noptional-dependencies = { cli = ["click"], gpu = ["torch"] }',
      '[dependency-groups]\ntest = ["my-app[cli]", {include-group = "base"}]\nbase = ["pytest", {include-group = "test"}]',
    ].join('\n');
    assert.deepEqual(wantedOf('pyproject.toml', text), ['click', 'pytest']);
  });

  test('omits documentation, linters, benchmarks and examples for one file, but not a tool that is imported', () => {
    const files = {
      'pyproject.toml': [
        '[project]\nname = "app"\ndependencies = ["black"]\noptional-dependencies = { http2 = ["h2"], docs = ["a"] }',
        '[dependency-groups]\ndev = ["trio", "ruff", "mypy", {include-group = "typing"}]\ntyping = ["b"]',
      ].join('\n'),
      'requirements.txt': '-e .[http2,docs]\nmkdocs-material\npytest\n-r requirements/lint.txt',
      'requirements/lint.txt': 'c',
      'tests/requirements.txt': 'sphinx',
      'benchmarks/requirements.txt': 'd',
      'examples/web/pyproject.toml': '[project]\ndependencies = ["e"]',
      'tests/test_a.py': '',
    };
    assert.equal(collectFor('app/a.py', files), 'black h2 pytest sphinx trio ./');
    assert.equal(collectFor('app/a.py', files, ['mypy']), 'black h2 mypy pytest sphinx trio ./');
    assert.deepEqual(
      collectAll(files)
        .wanted.filter((name) => name.length === 1)
        .sort(),
      ['a', 'b', 'c', 'd'],
    );
  });

  test('takes the groups and extras that tox names instead of the usual mixed ones', () => {
    const text = [
      '[project]\noptional-dependencies = { yaml = ["pyyaml"], all = ["torch"] }',
      '[dependency-groups]\ndev = ["jupyter"]\nunit = ["pytest"]',
      '[tool.tox.env_run_base]\ndependency_groups = ["unit"]\nextras = ["yaml"]\ndeps = ["mock"]',
    ].join('\n');
    assert.equal(collectFor('a.py', { 'pyproject.toml': text }), 'mock pytest pyyaml ./');
  });

  test('installs one project of a monorepo, with those that it requires and the test runner of the root', () => {
    const member = (name: string, required: string) => `[project]\nname = "${name}"\ndependencies = [${required}]`;
    const files = {
      'pyproject.toml': `${member('root', '"api", "ml"')}\n[dependency-groups]\ndev = ["pytest"]`,
      'api/pyproject.toml': member('api', '"core", "flask"'),
      'api/tests/test_api.py': '',
      'api/tests/data/setup.cfg': '[metadata]\nname = flask',
      'core/pyproject.toml': member('core', '"attrs"'),
      'ml/pyproject.toml': member('ml', '"torch"'),
    };
    assert.equal(collectFor('api/src/a.py', files), 'attrs flask pytest ./api ./core ./');
    assert.deepEqual(selectFolders(toProject(files), 'core/a.py'), ['', 'core'], 'it has no tests of its own');
  });

  test('normalises names as pip does', () => {
    assert.deepEqual(['A_b.C >=1', 'a-b-c==1', '-x', ''].map(parsePackageName), [
      'a-b-c',
      'a-b-c',
      undefined,
      undefined,
    ]);
  });
});
