import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { narrowGo } from '../../../../agents/proof/narrow/go.ts';
import type { Narrower, TestTarget } from '../../../../agents/proof/narrow/narrowing.ts';
import { narrowRust } from '../../../../agents/proof/narrow/rust.ts';
import { detectTestSuites } from '../../../../agents/repository/testing/suites.ts';
import { MAX_WHOLE_SUITE_CRATES, MAX_WHOLE_SUITE_GO_FILES } from '../../../../protocols/work/proof.ts';

type Files = Readonly<Record<string, string>>;

function narrow(
  narrower: Narrower,
  files: Files,
  target: Omit<TestTarget, 'name'> & { name?: string },
  command?: string,
) {
  const facts = { paths: Object.keys(files), text: (path: string) => files[path] };
  const [detected] = detectTestSuites(facts, command === undefined ? [] : [{ folder: '', command }]);
  assert.ok(detected);
  return narrower(detected, { name: 'it', ...target }, facts);
}

const WORKSPACE: Files = {
  'Cargo.toml': `[workspace]\nmembers = ["core"]\n[package]\nname = "app"\n[features]\na = []\nb = []\nc = []
[[test]]\nname = "gated"\nrequired-features = ["a", "core/x"]\n[[test]]\nname = "moved"\npath = "checks/all.rs"`,
  'src/lib.rs': '#[cfg(feature = "a")]\n/// Optional.\npub mod extra;\npub mod plain;\n',
  'src/extra/mod.rs': '#[cfg(all(\n  feature = "b",\n  not(feature = "c")\n))]\nmod deep;\n',
  'src/main.rs': 'mod cli;\n',
  'src/bin/tool/main.rs': '',
  'tests/gated.rs': '',
  'tests/suite/main.rs': '#![cfg(feature = "b")]\n#![cfg(feature = "unknown")]\nautomod::dir!("tests/suite");\n',
  'tests/some.rs':
    '#[test]\n#[cfg(feature = "a")]\nfn other() {}\n\n#[cfg(any(feature = "c", feature = "b"))]\n#[test]\nfn it() {}\n',
  'core/Cargo.toml': '[package]\nname = "core"',
  'core/src/lib.rs': '',
};

suite('developer / proof / narrowing Rust', () => {
  const cases: readonly (readonly [path: string, selection: string])[] = [
    ['core/src/lex.rs', '-p core --lib'],
    ['src/plain.rs', '-p app --lib'],
    ['src/extra/deep.rs', '-p app --lib --features a,b'],
    ['src/cli.rs', '-p app --bin app'],
    ['src/bin/tool/args.rs', '-p app --bin tool'],
    ['tests/new.rs', '-p app --test new'],
    ['tests/gated.rs', '-p app --test gated --features a,core/x'],
    ['tests/suite/new.rs', '-p app --test suite --features b'],
    ['tests/some.rs', '-p app --test some --features c'],
    ['checks/all.rs', '-p app --test moved'],
    ['tests/shared/unknown.rs', '--workspace'],
  ];
  for (const [path, selection] of cases)
    test(`${path}: ${selection}`, () =>
      assert.equal(narrow(narrowRust, WORKSPACE, { path })?.shown, `cargo test --offline ${selection} it`));

  test('a new test names the features that it needs', () => {
    const code = '#[cfg(all(test, feature = "a"))]\nmod proof {\n  #[test] #[cfg(feature = "c")] fn it() {}\n}';
    assert.match(narrow(narrowRust, WORKSPACE, { path: 'src/plain.rs', code })?.shown ?? '', / --features a,c it$/);
  });

  test('a crate that is also a published dependency is selected by its directory', () => {
    const files = { ...WORKSPACE, 'Cargo.lock': '[[package]]\nname = "core"\n'.repeat(2) };
    const { shown } = narrow(narrowRust, files, { path: 'core/src/lib.rs' }) ?? {};
    assert.equal(shown, 'cargo test --offline -p file://"$PWD"/core#core --lib it');
  });

  test('a configured selection stays', () => {
    const command = 'cargo test --workspace --features core/x';
    assert.equal(narrow(narrowRust, WORKSPACE, { path: 'src/lib.rs' }, command)?.shown, `${command} it`);
  });

  test('names from a manifest never reach the shell unchecked', () => {
    const files = { 'Cargo.toml': '[workspace]\n[package]\nname = "a; false"', 'src/lib.rs': '' };
    assert.equal(narrow(narrowRust, files, { path: 'src/lib.rs' })?.shown, 'cargo test --offline --workspace it');
  });

  test('only in a large workspace is a fix checked against fewer tests than all', () => {
    const target = { path: 'tests/suite/new.rs', subject: 'core/src/lib.rs' };
    const more = Array.from({ length: MAX_WHOLE_SUITE_CRATES }, (_, at) => [`crate${at}/Cargo.toml`, '']);
    assert.equal(narrow(narrowRust, WORKSPACE, target)?.related, undefined);
    assert.equal(
      narrow(narrowRust, { ...WORKSPACE, ...Object.fromEntries(more) }, target)?.related?.shown,
      'cargo test --offline -p app -p core --tests --features b --no-fail-fast',
    );
  });
});

suite('developer / proof / narrowing Go', () => {
  test('only in a large module is a fix checked against fewer tests than all', () => {
    const target = { path: 'api/a_test.go', subject: 'db/a.go' };
    const more = Array.from({ length: MAX_WHOLE_SUITE_GO_FILES + 1 }, (_, at) => [
      `${at % 2 ? 'api' : 'db'}/${at}.go`,
      '',
    ]);
    assert.equal(narrow(narrowGo, { 'go.mod': '' }, target)?.related, undefined);
    assert.equal(
      narrow(narrowGo, { 'go.mod': '', ...Object.fromEntries(more) }, target)?.related?.shown,
      'go test ./api ./db',
    );
  });
});
