import assert from 'node:assert/strict';
import { test } from 'node:test';
import { identifyPackage } from '../../../../agents/proof/check.ts';
import { findExistingTests, selectTypicalFile } from '../../../../agents/proof/existing-tests.ts';
import { detectTestSuites } from '../../../../agents/repository/testing/suites.ts';

const MANIFEST = '{"scripts":{"test":"node --test"}}';
const SCRIPT_TEST = "test('a', () => {});";

function createCheckout(files: Record<string, string>, changed: readonly string[] = []) {
  const facts = { paths: Object.keys(files), text: (path: string) => files[path] };
  const items = changed.map((path) => ({ path, status: 'modified' as const, additions: 1, deletions: 0 }));
  return {
    facts,
    suites: detectTestSuites(facts),
    read: async (path: string) => files[path],
    changes: { items, cut: false },
  };
}

const REPOSITORIES: readonly (readonly [source: string, files: Record<string, string>, tests: readonly string[]])[] = [
  [
    'src/cart.js',
    {
      'package.json': MANIFEST,
      'test/e2e/shop.test.js': SCRIPT_TEST,
      'test/a b.test.js': SCRIPT_TEST,
      'test/data.js': 'module.exports = 1;',
      'test/other.test.js': SCRIPT_TEST,
      'test/cart.test.js': SCRIPT_TEST,
    },
    ['test/cart.test.js', 'test/other.test.js', 'test/e2e/shop.test.js'],
  ],
  [
    'cart.py',
    { 'pytest.ini': '', 'test_cart.py': '@pytest.mark.skip\r\ndef test_a(): pass\r\n\r\ndef test_b(): pass\r\n' },
    ['test_cart.py test_b'],
  ],
  [
    'b/cart.go',
    {
      'go.mod': 'module a',
      'a/cart_test.go': 'func TestFar(t *testing.T) {\n}',
      'b/x_test.go':
        'func TestMain(m *testing.M) {}\nfunc TestA(t *testing.T) {\n\tt.Skip()\n}\nfunc TestB(t *testing.T) {\n}',
    },
    ['b/x_test.go TestB', 'a/cart_test.go TestFar'],
  ],
  [
    'src/lib.rs',
    {
      'Cargo.toml': '[package]',
      'src/lib.rs': '#[test]\n#[ignore]\nfn a() {}\n#[test]\nfn b() {}',
      'tests/c.rs': '#[tokio::test]\nasync fn c() {}',
    },
    ['src/lib.rs b', 'tests/c.rs c'],
  ],
  [
    'src/main/java/Cart.java',
    {
      'pom.xml': '',
      'src/test/java/CartTest.java': '  @Disabled\n  @Test\n  void a() {}\n\n  @Test public void b() {}',
    },
    ['src/test/java/CartTest.java b'],
  ],
];

for (const [source, files, expected] of REPOSITORIES) {
  test(`developer / proof / existing tests / the nearest enabled tests of ${source}`, async () => {
    const tests = await Array.fromAsync(findExistingTests(source, createCheckout(files)));
    assert.deepEqual(
      tests.map(({ path, name }) => `${path} ${name}`.trim()),
      expected,
    );
  });
}

test('developer / proof / existing tests / a typical file is changed, or has a test of its own', () => {
  const sources = ['index.js', 'examples/cart.js', 'scripts/cart.js', 'src/a.js', 'src/cart.js', 'tool.py'];
  const files = {
    'package.json': MANIFEST,
    'test/cart.test.js': '',
    ...Object.fromEntries(sources.map((path) => [path, ''])),
  };
  assert.equal(selectTypicalFile(createCheckout(files)), 'src/cart.js');
  assert.equal(selectTypicalFile(createCheckout(files, ['src/a.js', 'tool.py'])), 'src/a.js');
});

test('developer / proof / existing tests / only the files of one package share a check', () => {
  const { facts, suites } = createCheckout({ 'package.json': MANIFEST, 'web/package.json': '{}' });
  const [suite] = suites;
  assert.ok(suite);
  const paths = ['a.js', 'src/b.ts', 'web/a.js', 'a.py', 'a/a.go', 'b/a.go'];
  const keys = paths.map((path) => identifyPackage(path, suite, facts));
  assert.deepEqual(
    keys.map((key) => keys.indexOf(key)),
    [0, 0, 2, 3, 4, 5],
  );
});
