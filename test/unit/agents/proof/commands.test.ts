import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { narrowSuite, selectSuite } from '../../../../agents/proof/commands.ts';
import { detectTestSuites } from '../../../../agents/repository/testing/suites.ts';

type Files = Readonly<Record<string, string>>;

const manifest = (script: string, more = {}) => JSON.stringify({ scripts: { test: script }, ...more });
const npm = (script: string, more = {}) => ({ 'package.json': manifest(script, more) });

/** The repository or its configured command, the test's path, and `DIRECTORY: COMMAND`; undefined: the whole suite. */
const CASES: readonly (readonly [Files | string, string, string | undefined])[] = [
  [npm('node --import tsx --test "test/*.ts"'), 'test/a.test.ts', ': node --import tsx --test test/a.test.ts'],
  [npm('TZ=UTC jest --ci'), 'a.test.js', ': npm test -- --coverage=false a.test.js'],
  [
    npm('lint && check', { devDependencies: { vitest: '3' } }),
    'a.spec.ts',
    ': npx --no -- vitest run --coverage.enabled=false a.spec.ts',
  ],
  [npm('lint && check'), 'a.spec.ts', undefined],
  ['rspec $MINDMESH_TEST_FILE', 'a_spec.rb', ': export MINDMESH_TEST_FILE=a_spec.rb; rspec $MINDMESH_TEST_FILE'],
  [
    { ...npm('pnpm -r test'), 'pnpm-workspace.yaml': '', 'pnpm-lock.yaml': '', 'web/package.json': manifest('vitest') },
    'web/a.test.ts',
    'web: pnpm test --coverage.enabled=false a.test.ts',
  ],
  [{ ...npm('jest'), 'pytest.ini': '' }, 'tests/test_a.py', ': python3 -m pytest tests/test_a.py -k Name -rfE'],
  [{ 'tests/test_b.py': '' }, 'tests/test_a.py', ': python3 -m unittest discover -s tests -p test_a.py -k Name'],
  [{ 'go.mod': '', 'api/go.mod': '' }, 'api/db/a_test.go', "api: go test -run '^Name$' ./db"],
  [{ 'Cargo.toml': '' }, 'src/lib.rs', ': cargo test --offline Name'],
  ['go test -tags unit ./a/... ./b', 'a_test.go', ": go test -tags unit -run '^Name$' ./"],
  ['make unit', 'a_test.go', undefined],
  ['make generate && go test ./...', 'a_test.go', undefined],
];

function narrow(source: Files | string, path: string, name: string): string | undefined {
  const files: Files = typeof source === 'string' ? {} : source;
  const facts = { paths: Object.keys(files), text: (each: string) => files[each] };
  const configured = typeof source === 'string' ? [{ folder: '', command: source }] : [];
  const selected = selectSuite(detectTestSuites(facts, configured), path);
  assert.ok(selected);
  const command = narrowSuite(selected, { path, name }, facts);
  return command && `${command.folder}: ${command.shown}`;
}

suite('developer / proof / commands', () => {
  for (const [source, path, expected] of CASES)
    test(expected ?? `${JSON.stringify(source)} is not narrowed`, () =>
      assert.equal(narrow(source, path, 'Name'), expected),
    );

  test('a name that is not an identifier never reaches the shell', () => {
    for (const name of ["a'; false; '", '--help', 'a b'])
      assert.equal(narrow('cargo test', 'tests/a.rs', name), undefined);
  });
});
