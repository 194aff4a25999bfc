import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { RepositoryFacts } from '../../../../../agents/repository/testing/facts.ts';
import {
  detectTestSuites,
  findEditedDefinition,
  selectAffectedSuites,
} from '../../../../../agents/repository/testing/suites.ts';

type Files = Readonly<Record<string, string>>;

function factsOf(files: Files): RepositoryFacts {
  return { paths: Object.keys(files), text: (path) => files[path] };
}

const commandsOf = (files: Files) =>
  detectTestSuites(factsOf(files)).map(({ folder, shown }) => (folder === '' ? shown : `${folder}: ${shown}`));

const packageJson = (test?: string, more: object = {}) =>
  JSON.stringify({ scripts: { ...(test !== undefined && { test }) }, ...more });
const toModules = (path: string) => `<modules><module>${path}</module></modules>`;
const PYTEST = 'from a import b\n\n\ndef test_b():\n    assert b\n';
const UNITTEST = 'import unittest\n\n\nclass B(unittest.TestCase):\n    def test_b(self):\n        pass\n';

const LAYOUTS: readonly (readonly [what: string, files: Files, ...commands: string[]])[] = [
  ['npm', { 'package.json': packageJson('node --test') }, 'npm test'],
  ['pnpm', { 'package.json': packageJson('vitest'), 'pnpm-lock.yaml': '' }, 'pnpm test'],
  ['a named package manager', { 'package.json': packageJson('jest', { packageManager: 'yarn@4.9.1' }) }, 'yarn test'],
  [
    'tests of built files',
    {
      'package.json': JSON.stringify({ scripts: { build: 'tsc', test: 'node --test' } }),
      'test/a.js': "import '../dist/a.js';",
    },
    'npm run build && npm test',
  ],
  [
    'tests of sources, beside a build',
    {
      'package.json': JSON.stringify({ main: 'dist/a.js', scripts: { build: 'tsc', test: 'vitest' } }),
      'src/a.ts': '',
      'test/a.ts': "import '../src/a.js';",
    },
    'npm test',
  ],
  [
    'tests that build first',
    { 'package.json': JSON.stringify({ scripts: { build: 'tsc', pretest: 'npm run build', test: 'mocha dist/' } }) },
    'npm test',
  ],
  [
    'the test script of npm init is ignored',
    { 'package.json': packageJson('echo "Error: no test specified" && exit 1'), 'go.mod': '' },
    'go test ./...',
  ],
  ['a manifest that is not JSON', { 'package.json': '{', 'Cargo.toml': '' }, 'cargo test --offline'],
  [
    'a manifest with fields of unexpected types',
    { 'package.json': '{"scripts":{"test":7}}', 'a.test.js': '' },
    'node --test',
  ],
  ['a manifest that is null', { 'package.json': 'null', Makefile: 'test: all\n\tx' }, 'make test'],
  ...[
    'npm test --workspaces',
    'pnpm run -r test',
    'turbo run test',
    'nx run-many -t lint,test',
    'tsc && vitest run --coverage',
  ].map(
    (script) =>
      [
        `a workspace whose root runs all tests with ${script}`,
        { 'package.json': packageJson(script, { workspaces: ['p/*'] }), 'p/a/package.json': packageJson('y') },
        'npm test',
      ] as const,
  ),
  [
    'a workspace whose root runs all tests with another script',
    {
      'package.json': JSON.stringify({
        workspaces: ['p/*'],
        scripts: { test: 'npm run test:unit', 'test:unit': 'jest' },
      }),
      'p/a/package.json': packageJson('y'),
    },
    'npm test',
  ],
  ...[
    'node --test test/',
    'vitest run --project=web',
    'jest --testPathPattern=src',
    'cd web && vitest',
    'npm run build --workspaces && mocha test/',
    'turbo run build && mocha',
    'turbo run test --filter=web',
    'nx test web',
  ].map(
    (script) =>
      [
        `a workspace whose root runs only some tests with ${script}`,
        { 'package.json': packageJson(script, { workspaces: ['p/*'] }), 'p/a/package.json': packageJson('y') },
        'npm test',
        'p/a: npm test',
      ] as const,
  ),
  [
    'a workspace whose members have their own tests',
    {
      'package.json': packageJson(),
      'pnpm-workspace.yaml': 'packages: [p/*]',
      'p/a/package.json': packageJson('y'),
      'p/b/package.json': packageJson('y'),
      'p/c/package.json': '{}',
    },
    'p/a: pnpm test',
    'p/b: pnpm test',
  ],
  ['pytest by its settings', { 'pyproject.toml': '[tool.pytest.ini_options]' }, 'python3 -m pytest'],
  ['pytest by its native table', { 'pyproject.toml': '[tool.pytest]', 'test_a.py': UNITTEST }, 'python3 -m pytest'],
  ['pytest by pytest.toml', { 'pytest.toml': '', 'test_a.py': UNITTEST }, 'python3 -m pytest'],
  ['pytest by .pytest.toml', { '.pytest.toml': '', 'test_a.py': UNITTEST }, 'python3 -m pytest'],
  ['pytest by .pytest.ini', { 'api/.pytest.ini': '', 'api/test_a.py': UNITTEST }, 'api: python3 -m pytest'],
  ['pytest by a lazy import', { 'test_a.py': `lazy import pytest\n${UNITTEST}` }, 'python3 -m pytest'],
  ['pytest by conftest', { 'tests/conftest.py': '', 'tests/test_a.py': '' }, 'python3 -m pytest'],
  ['pytest by its requirements', { 'requirements-dev.txt': 'pytest>=7\n', 'tests/test_a.py': '' }, 'python3 -m pytest'],
  ['pytest by the style of its tests', { 'README.md': '', 'tests/test_a.py': PYTEST }, 'python3 -m pytest'],
  ['unittest', { 'test_a.py': UNITTEST }, 'python3 -m unittest discover'],
  ['unittest in a folder', { 'tests/test_a.py': UNITTEST }, 'python3 -m unittest discover -s tests'],
  ['unittest in a package', { 'tests/__init__.py': '', 'tests/test_a.py': UNITTEST }, 'python3 -m unittest discover'],
  ['Django', { 'manage.py': '', 'shop/tests.py': 'from django.test import TestCase\n' }, 'python3 manage.py test'],
  [
    'tox commands that run without tox',
    {
      'tox.ini':
        '[tox]\nenvlist = py\n\n[testenv]\ndeps = pytest\ncommands =\n    pytest {posargs:tests}\n    python -m a\n',
    },
    'python3 -m pytest tests && python3 -m a',
  ],
  [
    'tox commands with placeholders that only tox can fill in',
    { 'tox.ini': '[testenv]\ncommands = pytest {env_site_packages_dir}\n[pytest]\n', 'test_a.py': '' },
    'python3 -m pytest',
  ],
  [
    'Go, several modules',
    { 'a/go.mod': '', 'b/go.mod': '', 'b/b_test.go': '' },
    'a: go test ./...',
    'b: go test ./...',
  ],
  [
    'Cargo, a workspace',
    { 'Cargo.toml': '[workspace]\nmembers = ["a"]', 'a/Cargo.toml': '[package]' },
    'cargo test --offline --workspace',
  ],
  [
    'Cargo, crates outside the workspace',
    {
      'Cargo.toml':
        '[package]\nexclude = ["a"]\n[workspace]\nmembers = ["a", "x/in"]\nexclude = [\n  # "a",\n  "./x/",\n]',
      'a/Cargo.toml': '[package]',
      'own/Cargo.toml': '[workspace]',
      'x/in/Cargo.toml': '[package]',
      'x/out/Cargo.toml': '[package]',
    },
    'cargo test --offline --workspace',
    'own: cargo test --offline --workspace',
    'x/out: cargo test --offline',
  ],
  [
    'Maven, modules and test input',
    {
      'pom.xml': `<project>${toModules('a')}</project>`,
      'a/pom.xml': `<project><profiles><profile><activation/>${toModules('../b/pom.xml')}</profile></profiles></project>`,
      'a/src/it/pom.xml': '',
      'b/pom.xml': '',
    },
    'mvn --offline --batch-mode test',
  ],
  [
    'Maven, projects that the parent does not build',
    {
      'pom.xml': `<project><!-- ${toModules('a')} --><profiles><profile>${toModules('b')}</profile></profiles></project>`,
      'a/pom.xml': '',
      'b/pom.xml': '',
    },
    ...['', 'a: ', 'b: '].map((folder) => `${folder}mvn --offline --batch-mode test`),
  ],
  ['Gradle', { gradlew: '', 'build.gradle.kts': '', 'app/build.gradle.kts': '' }, 'sh ./gradlew --offline test'],
  ['.NET', { 'App.sln': '', 'src/App.csproj': '' }, 'dotnet test --no-restore'],
  ['a Makefile variable is not a target', { Makefile: 'test := 1\ncheck: x\n' }, 'make check'],
  [
    'a monorepo of two languages, and a Makefile that calls them',
    {
      Makefile: 'test:\n\tmake -C web\n',
      'web/package.json': packageJson('node --test'),
      'api/pyproject.toml': '[tool.pytest.ini_options]',
      'api/tests/test_a.py': PYTEST,
    },
    'api: python3 -m pytest',
    'web: npm test',
  ],
  [
    'two languages in one folder',
    { 'package.json': packageJson('jest'), 'requirements.txt': 'pytest', 'tests/test_a.py': PYTEST },
    'npm test',
    'python3 -m pytest',
  ],
  ['examples and third-party packages', { 'vendor/a/go.mod': '', 'node_modules/b/package.json': packageJson('x') }],
  ['fuzz targets', { 'Cargo.toml': '', 'fuzz/Cargo.toml': 'cargo-fuzz = true' }, 'cargo test --offline'],
  ['Maven beside Gradle', { 'pom.xml': '', gradlew: '' }, 'mvn --offline --batch-mode test'],
  ['nothing to go by', { 'README.md': '' }],
];

suite('developer / test commands', () => {
  for (const [what, files, ...commands] of LAYOUTS) {
    test(`${what}: ${commands.join(', ') || 'none'}`, () => assert.deepEqual(commandsOf(files), commands));
  }

  test('commands from the repository settings replace all others, and are made countable if possible', () => {
    const set = [
      { folder: '.', command: 'go test ./...' },
      { folder: './api/', command: 'python3 -m pytest -x' },
      { folder: 'web', command: 'npm run a && npm run b' },
    ];
    const suites = detectTestSuites(factsOf({ Makefile: 'test:' }), set);
    assert.deepEqual(
      suites.map(({ folder, shown, argv }) => [folder, shown, argv.at(-1)]),
      [
        ['', 'go test ./...', 'go test -json ./...'],
        ['api', 'python3 -m pytest -x', 'python3 -m pytest -x --junitxml=/tmp/TEST-pytest.xml'],
        ['web', 'npm run a && npm run b', 'npm run a && npm run b'],
      ],
    );
  });

  test('finds the file by which a change redefines a test command', async () => {
    const files: Files = { 'a/package.json': packageJson('node --test'), Makefile: 'test:\n\tx\n' };
    const [npm] = detectTestSuites(factsOf(files));
    const set = detectTestSuites(factsOf(files), [{ folder: '.', command: 'make test' }])[0];
    assert.ok(npm && set);
    const edited = (suite: typeof npm, path: string, text: string) =>
      findEditedDefinition(suite, new Map([[path, text]]), async (name) => files[name]);
    assert.equal(await edited(npm, 'a/package.json', packageJson('echo 9 passing')), 'a/package.json');
    assert.equal(await edited(npm, 'a/package.json', packageJson('node --test', { version: '2' })), undefined);
    assert.equal(await edited(npm, 'Makefile', 'test:\n\ttrue\n'), undefined);
    assert.equal(await edited(set, 'Makefile', 'test:\n\ttrue\n'), 'Makefile');
  });

  test('also runs the suites that depend on a changed module, directly or not', () => {
    const suites = detectTestSuites(
      factsOf({
        'a/go.mod': 'module x.org/a\nrequire x.org/b v1.0.0\n',
        'b/go.mod': 'module x.org/b\nrequire x.org/c v1.0.0\n',
        'c/go.mod': 'module x.org/c\n',
        'd/go.mod': 'module x.org/d\nrequire x.org/c/v2 v2.0.0\n',
        'lib/package.json': JSON.stringify({ name: '@x/lib' }),
        'web/package.json': packageJson('jest', { devDependencies: { '@x/lib': '*' } }),
      }),
    );
    const foldersFor = (...paths: string[]) => selectAffectedSuites(suites, paths).map(({ folder }) => folder);
    assert.deepEqual(foldersFor('c/c.go'), ['c', 'a', 'b']);
    assert.deepEqual(foldersFor('a/a.go', 'lib/src/a.js'), ['a', 'web']);
  });

  const MEMBERS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    JavaScript: { 'package.json': packageJson('node --test') },
    Deno: { 'deno.json': '{}' },
    Python: { 'pyproject.toml': '[tool.pytest.ini_options]', 'test_a.py': 'def test_a(): pass' },
    Ruby: { '.rspec': '' },
    PHP: { 'phpunit.xml': '' },
    Elixir: { 'mix.exs': '' },
    Gradle: { 'build.gradle': '' },
    '.NET': { 'a.csproj': '' },
    Make: { Makefile: 'test:\n\ttrue\n' },
  };
  for (const [language, files] of Object.entries(MEMBERS)) {
    test(`${language} modules can import one another by path, so all run, the changed one first`, () => {
      const members = ['a', 'b'].flatMap((folder) =>
        Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]),
      );
      const suites = detectTestSuites(factsOf({ ...Object.fromEntries(members), 'c/go.mod': 'module x.org/c\n' }));
      const foldersFor = (path: string) => selectAffectedSuites(suites, [path]).map(({ folder }) => folder);
      assert.deepEqual([foldersFor('b/file'), foldersFor('c/file')], [['b', 'a'], ['c']]);
    });
  }

  test('a change in a member without tests runs those of the members that may import it', () => {
    const suites = detectTestSuites(
      factsOf({
        'package.json': JSON.stringify({ workspaces: ['*'] }),
        'lib/package.json': '{}',
        'web/package.json': packageJson('jest'),
        'api/go.mod': '',
        'cli/go.mod': '',
      }),
    );
    const folders = selectAffectedSuites(suites, ['lib/a.js', 'api/a.go']).map(({ folder }) => folder);
    assert.deepEqual(folders, ['api', 'web']);
  });

  test('runs the suites whose folder a change touches, or all if there are none', () => {
    const suites = detectTestSuites(factsOf({ 'a/go.mod': '', 'ab/go.mod': '', 'a/b/go.mod': '' }));
    const foldersFor = (...paths: string[]) => selectAffectedSuites(suites, paths).map(({ folder }) => folder);
    assert.deepEqual(foldersFor('a/b/c.go'), ['a', 'a/b']);
    assert.deepEqual(foldersFor('ab/c.go', 'README.md'), ['ab']);
    assert.deepEqual(foldersFor('README.md'), ['a', 'a/b', 'ab']);
  });
});
