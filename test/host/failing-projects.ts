/** A project whose first test fails. The later ones pass, and print more than 5 000 lines that mention errors. */
interface FailingProject {
  readonly files: Readonly<Record<string, string>>;
  readonly commands: readonly string[];
  /** The name of the test, its place and its message. */
  readonly expected: readonly string[];
}

const NOISE = '[ERROR] Error: the request failed as this test expects, and is retried after an error in';
const toId = (group: string, name: string, version: string) =>
  `<groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version>`;
const toPlugin = (name: string, version: string) =>
  `<plugin>${toId('org.apache.maven.plugins', `maven-${name}-plugin`, version)}</plugin>`;

export const FAILING_PROJECTS: Readonly<Record<string, FailingProject>> = {
  go: {
    files: {
      'go.mod': 'module example.org/shop\n\ngo 1.21\n',
      'cart_test.go': `package shop
import ("strconv"; "testing")
func TestCart(t *testing.T) {
  t.Run("total", func(t *testing.T) { t.Error("got 2, want 3") })
  for i := 0; i < 5000; i++ { t.Run("error", func(t *testing.T) { t.Log("${NOISE}", strconv.FormatInt(int64(i), 36)) }) }
}`,
    },
    commands: ['go test -vet=off -v', 'go test -vet=off -json'],
    expected: ['--- FAIL: TestCart/total', 'cart_test.go:4: got 2, want 3'],
  },
  pytest: {
    files: {
      'requirements.txt': 'pytest==8.3.4\n',
      'test_cart.py': `def test_total():
    assert 1 + 1 == 3
def test_retry():
    for i in range(5000): print("${NOISE}", hex(i))
`,
    },
    commands: ['python3 -m pytest -rP --color=yes'],
    expected: ['test_total', 'assert (1 + 1) == 3', 'test_cart.py:2'],
  },
  cargo: {
    files: {
      'Cargo.toml': '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n',
      'tests/cart.rs': '#[test] fn total() { assert_eq!(1 + 1, 3); }',
      'tests/retry.rs': `#[test] fn retry() { for i in 0..5000 { println!("${NOISE} {i:x}"); } }`,
    },
    commands: ['--show-output', '--nocapture'].map((flag) => `cargo test --color=always --no-fail-fast -- ${flag}`),
    expected: ['total', 'tests/cart.rs:1', 'left: 2', 'right: 3'],
  },
  maven: {
    files: {
      'pom.xml': `<project><modelVersion>4.0.0</modelVersion>${toId('org.example', 'shop', '1')}
        <dependencies><dependency>${toId('junit', 'junit', '4.13.2')}</dependency></dependencies><build><plugins>
        ${toPlugin('resources', '3.3.1')}${toPlugin('compiler', '3.13.0')}${toPlugin('surefire', '3.2.5')}
        </plugins></build></project>`,
      'src/test/java/CartTest.java':
        'public class CartTest { @org.junit.Test public void total() { org.junit.Assert.assertEquals(3, 2); } }',
      'src/test/java/RetryTest.java': `public class RetryTest { @org.junit.Test public void retry() {
        for (int i = 0; i < 5000; i++) System.out.println("${NOISE} " + Integer.toString(i, 36)); } }`,
    },
    commands: ['mvn --offline test -Dstyle.color=always -Dsurefire.runOrder=alphabetical'],
    expected: ['AssertionError: expected:<3> but was:<2>', 'CartTest.total(CartTest.java:1)'],
  },
  node: {
    files: {
      'cart.test.js': "require('node:test')('total', () => require('node:assert').strictEqual(1 + 1, 3));",
      'retry.test.js': `require('node:test')('retry', () => {
        for (let i = 0; i < 5000; i++) console.log('${NOISE}', i.toString(36)); });`,
    },
    commands: [
      'node --test --test-reporter=tap',
      'FORCE_COLOR=1 node --test --test-reporter=spec cart.test.js; node --test retry.test.js',
    ],
    expected: ['total', '2 !== 3', 'cart.test.js:1'],
  },
};
