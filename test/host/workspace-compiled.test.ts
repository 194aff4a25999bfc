// Go and Rust in real sandboxes: toolchains, installations for one package, and compiled dependencies.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Workspace } from '../../roles/ports/code/workspace.ts';
import { never, withBuilds } from './build-world.ts';
import { addGoModule, startChecksumDatabase } from './go-sources.ts';
import { needTool } from './need.ts';
import { withEnv } from './package-sources.ts';

const SLOW = { timeout: 600_000 };
const TOOLCHAIN = `v0.0.1-go1.99.2.linux-${process.arch === 'x64' ? 'amd64' : process.arch}`;
/** Stands for a Go that no machine has. */
const FUTURE_GO = `#!/bin/sh
case "$*" in version) echo go1.99.2 ;; 'env GOROOT') echo "\${0%/bin/go}" ;; esac
`;

const run = (workspace: Workspace, command: string) => workspace.run({ argv: ['sh', '-c', command] }, never);

function createProxy(t: TestContext): string {
  needTool('go');
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-proxy-'));
  t.after(() => rmSync(dir, { recursive: true }));
  return dir;
}

test('host / compiled / a required Go is fetched only if the checksum database confirms it', SLOW, async (t) => {
  const proxy = createProxy(t);
  const publish = (program: string) =>
    addGoModule(proxy, 'golang.org/toolchain', TOOLCHAIN, {
      'bin/go': program,
      'bin/gofmt': '',
      'pkg/tool/vet': '',
      'lib/README': '',
    });
  const database = await startChecksumDatabase(publish(FUTURE_GO));
  t.after(() => database.close());
  await withBuilds({ 'go.mod': 'module example.org/app\n\ngo 1.99\n', 'a.go': 'package app\n' }, async ({ open }) => {
    const expect = (GOSUMDB: string, pattern: RegExp) =>
      withEnv({ GOPROXY: `file://${proxy}`, GOSUMDB }, async () => {
        const { output, notes = [] } = await run(await open({ focus: 'a.go' }), 'go version');
        assert.match([...notes, output].join('\n'), pattern);
      });
    await expect('off', /^go\.mod requires Go 1\.99, but the tests run with Go 1\.\d+.*GOSUMDB=off/);
    publish(`${FUTURE_GO}# changed\n`);
    await expect(database.setting, /^go\.mod requires Go 1\.99, but .*checksum mismatch/);
    publish(FUTURE_GO);
    await expect(database.setting, /^go1\.99\.2\n$/);
  });
});

test(
  'host / compiled / Go gets the imports of a small module compiled, and more when a test imports them',
  SLOW,
  async (t) => {
    const proxy = createProxy(t);
    const publish = (name: string) =>
      addGoModule(proxy, `example.com/${name}`, 'v1.0.0', { 'a.go': `package ${name}\n\nfunc N() int { return 2 }\n` });
    const files = {
      'go.mod':
        'module example.org/app\n\ngo 1.21\n\nrequire (\n\texample.com/used v1.0.0\n\texample.com/spare v1.0.0\n)\n',
      'go.sum': publish('spare') + publish('used'),
      'fee/fee.go': 'package fee\n\nfunc Fee() int { return 2 }\n',
      'bill/bill.go': 'package bill\n\nimport _ "example.com/used"\n',
      'tools/go.mod': 'module example.org/tools\n\ngo 1.21\n\nrequire example.com/unpublished v1.0.0\n',
    };
    const inspect = `ls "$GOMODCACHE/example.com"; go list -f '{{.Name}} {{.Stale}}' testing example.com/used ./fee`;
    const installed = 'used@v1.0.0\ntesting false\nused false\nfee true\n';
    await withEnv({ GOPROXY: `file://${proxy}`, GOSUMDB: 'off' }, () =>
      withBuilds(files, async ({ open }) => {
        const first = await open({ focus: 'fee/fee.go' });
        assert.equal((await run(first, inspect)).output, installed);
        await first.write(
          'fee/fee_test.go',
          'package fee\n\nimport (\n\t"example.com/spare"\n\t"testing"\n)\n\nfunc TestFee(t *testing.T) { _ = Fee() + spare.N() }\n',
        );
        assert.match((await run(first, 'go test ./fee')).output, /^ok/);
        rmSync(join(proxy, 'example.com'), { recursive: true });
        const second = await open({ focus: 'bill/bill.go' });
        assert.equal((await run(second, inspect)).output, installed, 'from the cache, which the test has not changed');
      }),
    );
  },
);

test(
  'host / compiled / Cargo keeps the dependencies of a small workspace compiled, but never its crates',
  SLOW,
  async () => {
    needTool('cargo');
    const crate = (name: string, rest: string) =>
      `[package]\nname = "${name}"\nversion = "1.0.0"\nedition = "2021"\n\n[dependencies]\n${rest}\n`;
    const writeRate = (rate: number) => `pub const RATE: u8 = ${rate};\n`;
    const files = {
      'rust-toolchain.toml': '[toolchain]\nchannel = "1.2.3"\n',
      'Cargo.toml': '[workspace]\nmembers = ["fee", "rate", "bench"]\nresolver = "2"\n',
      'rate/Cargo.toml': crate('rate', ''),
      'rate/src/lib.rs': writeRate(4),
      'fee/Cargo.toml': crate('fee', 'itoa = "=1.0.11"\nrate = { path = "../rate" }'),
      'fee/src/lib.rs': '#[test]\nfn four() { assert_eq!(itoa::Buffer::new().format(rate::RATE), "4"); }\n',
      'bench/Cargo.toml': crate('bench', 'cfg-if = "=1.0.0"\neither = { version = "=1.9.0", optional = true }'),
      'bench/src/lib.rs': '',
    };
    const listCrates = 'ls "$CARGO_HOME"/registry/cache/*';
    const listCompiled = (output: string) => [...output.matchAll(/Compiling (\S+)/g)].map(([, name]) => name);
    await withBuilds(files, async ({ open }) => {
      const first = await open({ focus: 'fee/src/lib.rs' });
      const { output, notes = [] } = await run(first, listCrates);
      assert.equal(output, 'cfg-if-1.0.0.crate\nitoa-1.0.11.crate\n');
      assert.match(
        notes.join(),
        /requires Rust 1\.2\.3, but the tests run with Rust 1\.\d+.*`rustup toolchain install 1\.2\.3`/,
      );
      const passing = await run(first, 'cargo test --offline -p fee --lib');
      assert.deepEqual([passing.exitCode, listCompiled(passing.output)], [0, ['rate', 'fee']], passing.output);
      await first.write('rate/src/lib.rs', writeRate(5));
      const backdated = 'find . -name "*.rs" -exec touch -d 2001-01-01 {} +; cargo test --offline -p fee --lib';
      assert.match((await run(first, backdated)).output, /left: "5"/);
      const other = await run(first, 'cargo test --offline -p file://"$PWD"/bench#bench --lib --features either');
      assert.deepEqual([other.exitCode, listCompiled(other.output)], [0, ['bench']], other.output);
      assert.equal((await run(await open({ focus: 'fee/src/other.rs' }), listCrates)).output, output);
    });
  },
);
