import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { InstalledRuntime } from '../../../../../../daemon/adapters/sandbox/shared/runtimes.ts';
import { CARGO } from '../../../../../../daemon/adapters/sandbox/workspace/packages/cargo.ts';
import type { Ecosystem, Project } from '../../../../../../daemon/adapters/sandbox/workspace/packages/ecosystem.ts';
import { GO } from '../../../../../../daemon/adapters/sandbox/workspace/packages/go.ts';
import { listIndependent } from '../../../../../../daemon/adapters/sandbox/workspace/packages/go-packages.ts';
import { chooseRust } from '../../../../../../daemon/adapters/sandbox/workspace/packages/rust-toolchain.ts';
import type { InstallSession } from '../../../../../../daemon/adapters/sandbox/workspace/registries/session.ts';
import { MAX_WHOLE_SUITE_GO_FILES } from '../../../../../../protocols/work/proof.ts';

type Files = Readonly<Record<string, string>>;

/** @param versions by the name of their directory; the first is the default */
function toRuntimes(kind: InstalledRuntime['kind'], versions: Files): InstalledRuntime[] {
  return Object.entries(versions).map(([name, version], at) => ({
    kind,
    version,
    program: `/toolchains/${name}/bin/${kind}`,
    isDefault: at === 0,
  }));
}

function toProject({ manifest }: Ecosystem, files: Files, runtimes: readonly InstalledRuntime[] = []): Project {
  const paths = Object.keys(files);
  const manifests = paths.filter((path) => manifest.test(path)).map((path) => ({ path, text: files[path] ?? '' }));
  return { paths, manifests, runtimes, has: (path) => path in files, text: (path) => files[path] };
}

test('workspace / packages / an installed Go or Rust that CI uses is preferred, but not to a pin', () => {
  const select = (ecosystem: Ecosystem, kind: 'go' | 'rust', files: Files, ciVersions: readonly string[]) => {
    const runtimes = toRuntimes(kind, { a: '1.90.1', b: '1.85.0', c: '1.80.1' });
    return ecosystem.selectRuntime?.({ ...toProject(ecosystem, files, runtimes), ciVersions })?.version;
  };
  for (const [ecosystem, kind, manifest] of [
    [GO, 'go', 'go.mod'],
    [CARGO, 'rust', 'Cargo.toml'],
  ] as const) {
    const files = { [manifest]: '' };
    assert.equal(select(ecosystem, kind, files, ['1.86', '1.85', '1.80']), '1.85.0');
    assert.equal(select(ecosystem, kind, files, ['1.86']), '1.90.1');
    assert.equal(select(ecosystem, kind, { ...files, '.tool-versions': `${kind} 1.80.1` }, ['1.85']), '1.80.1');
  }
});

suite('workspace / packages / Go', () => {
  const runtimes = toRuntimes('go', { a: '1.23.4', b: '1.25.1', c: '1.22.9' });
  const cases: readonly (readonly [string, Files, string])[] = [
    ['a go line is only a minimum', { 'go.mod': 'go 1.22.9' }, '1.23.4'],
    ['a newer Go replaces a default that is too old', { 'go.mod': 'go 1.24' }, '1.25.1'],
    ['a toolchain line is a pin', { 'go.mod': 'go 1.21\ntoolchain go1.22.9' }, '1.22.9'],
    ['.go-version may name a series', { 'go.mod': 'toolchain go1.25.1', '.go-version': '1.22\n' }, '1.22.9'],
    ['.tool-versions is a pin', { 'go.mod': '', '.tool-versions': 'golang 1.25.1' }, '1.25.1'],
    ['a pin below the minimum is ignored', { 'go.mod': 'go 1.23', '.go-version': '1.22.9' }, '1.23.4'],
    ['a path is no pin', { 'go.mod': 'toolchain /toolchains/go1.22.9' }, '1.23.4'],
    ['a workspace has its own minimum', { 'a/go.mod': 'go 1.21', 'go.work': 'go 1.25\nuse ./a' }, '1.25.1'],
    ['a workspace does not apply to other modules', { 'b/go.mod': '', 'go.work': 'go 1.25\nuse ./a' }, '1.23.4'],
  ];
  for (const [title, files, version] of cases)
    test(title, () => assert.equal(GO.selectRuntime?.(toProject(GO, files, runtimes))?.version, version));

  test('only the module of the focus decides', () => {
    const project = toProject(GO, { 'go.mod': 'go 1.21', 'tools/go.mod': 'go 1.25' }, runtimes);
    const choose = (focus: string) =>
      GO.selectRuntime?.({ ...project, selected: GO.select?.(project, focus) })?.version;
    assert.deepEqual(['db/a.go', 'tools/a.go', 'run.sh'].map(choose), ['1.23.4', '1.25.1', '1.25.1']);
  });

  test('a focus selects all of a small module, and one package of a large one', () => {
    const many = Array.from({ length: MAX_WHOLE_SUITE_GO_FILES + 1 }, (_, at) => [`db/f${at}.go`, '']);
    const project = toProject(GO, { 'go.mod': '', 'tools/go.mod': '', ...Object.fromEntries(many) });
    const selected = ['db/f0.go', 'tools/lint/a.go'].map((path) => GO.select?.(project, path));
    assert.deepEqual(selected, [['db'], ['tools/...']]);
    assert.deepEqual(GO.select?.(toProject(GO, { 'go.mod': '' }), 'db/a.go'), ['...']);
  });

  test('a dependency that imports the repository is not compiled in advance', () => {
    const independent = listIndependent([
      { path: 'internal/abi', kind: 'standard', imports: [] },
      { path: 'fmt', kind: 'standard', imports: ['internal/abi'] },
      { path: 'example.org/app', kind: 'own', imports: ['fmt'] },
      { path: 'example.com/plugin', kind: 'dependency', imports: ['example.org/app'] },
      { path: 'example.com/plugin/more', kind: 'dependency', imports: ['example.com/plugin'] },
      { path: 'example.com/half', kind: 'dependency', imports: ['fmt'] },
    ]);
    assert.deepEqual(independent, ['fmt', 'example.com/half']);
  });
});

suite('workspace / packages / Rust', () => {
  const runtimes = toRuntimes('rust', {
    'stable-x86_64-unknown-linux-gnu': '1.80.0',
    'nightly-x86_64-unknown-linux-gnu': '1.90.0',
    'nightly-2025-01-02-x86_64-unknown-linux-gnu': '1.86.0',
    '1.85-x86_64-unknown-linux-gnu': '1.85.1',
  });
  const channel = (name: string) => ({ 'rust-toolchain.toml': `[toolchain]\nchannel = "${name}"` });
  const minimum = (version: string) => ({ 'a/Cargo.toml': `[package]\nrust-version = "${version}"` });
  const workspace = { 'Cargo.toml': '[workspace.package]\nrust-version = "1.82"' };
  const cases: readonly (readonly [string, Files, string, string?])[] = [
    ['a version selects its series', channel('1.85'), '1.85.1'],
    ['the older file has only the channel', { 'rust-toolchain': 'nightly\n' }, '1.90.0'],
    ['a date selects its nightly', channel('nightly-2025-01-02'), '1.86.0'],
    ['.tool-versions is a pin', { '.tool-versions': 'rust 1.85.1' }, '1.85.1'],
    ['a path is no pin', { 'rust-toolchain.toml': '[toolchain]\npath = "/toolchains/1.85"' }, '1.80.0'],
    ['rust-version is only a minimum', minimum('1.70'), '1.80.0'],
    ['a release replaces a default that is too old', minimum('1.82'), '1.85.1'],
    ['a minimum is inherited', { ...workspace, 'a/Cargo.toml': '[package]\nrust-version.workspace = true' }, '1.85.1'],
    ['a minimum is inherited only on request', { ...workspace, 'a/Cargo.toml': '[package]' }, '1.80.0'],
    [
      'a nightly does not stand in for a release',
      channel('1.90.0'),
      '1.80.0',
      'rust-toolchain.toml requires Rust 1.90.0, but the tests run with Rust 1.80.0. Run `rustup toolchain install 1.90.0`.',
    ],
    [
      'an unmet minimum is reported',
      minimum('1.99'),
      '1.80.0',
      'a/Cargo.toml requires Rust 1.99 or later, but the tests run with Rust 1.80.0. Run `rustup toolchain install 1.99`.',
    ],
  ];
  for (const [title, files, version, note] of cases)
    test(title, () => {
      const { runtime, notes } = chooseRust(toProject(CARGO, files, runtimes), ['a']);
      assert.deepEqual([runtime?.version, notes[0]], [version, note]);
    });

  test('crates outside a workspace are installed separately, except fuzz targets', async () => {
    const project = toProject(CARGO, {
      'Cargo.toml': '[workspace]\nmembers = ["a"]\nexclude = ["out"]',
      'a/Cargo.toml': '[package]',
      'out/Cargo.toml': '[package]',
      'fuzz/Cargo.toml': '[workspace]\n[package.metadata]\ncargo-fuzz = true',
    });
    const folders: (string | undefined)[] = [];
    const run: InstallSession['run'] = async (_, options) => {
      folders.push(options?.folder);
      return { ok: true, output: '' };
    };
    await CARGO.install({ run } as InstallSession, project);
    assert.deepEqual(folders, ['', 'out']);
  });

  test('a focus selects its crate, and the root if it has no integration tests', () => {
    const project = toProject(CARGO, {
      'Cargo.toml': '[workspace]\n[package]\nname = "app"',
      'core/Cargo.toml': '[package]\nname = "core"',
      'lex/Cargo.toml': '[package]\nname = "lex"',
      'lex/tests/a.rs': '',
    });
    const selected = ['lex/src/a.rs', 'core/src/a.rs', 'src/a.rs', 'a.sh'].map((path) => CARGO.select?.(project, path));
    assert.deepEqual(selected, [['lex'], ['core', ''], [''], undefined]);
  });
});
