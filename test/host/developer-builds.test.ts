// Small builds with the real package managers and the public registries.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Files, never, reportTests, withBuilds } from './build-world.ts';
import { needTool } from './need.ts';
import { HALF_MODULE, makeGoProxy, withEnv } from './package-sources.ts';

const SLOW = { timeout: 600_000 };
const PASS = 'These tests pass:';
const FAIL = '**Tests fail with this change.**';
const ran = (count: number) => `${count} ran: ${count} passed, 0 failed`;
const json = (value: object) => `${JSON.stringify(value, null, 2)}\n`;
const formatReport = (headline: string, ...rows: string[]) =>
  [`${headline}\n`, '| Tests | Before | With this change |', '|---|---|---|', ...rows].join('\n');
const withFailing = (row: string, command: string, name: string) =>
  `${row}\n\nFailing tests of ${command}:\n\n- \`${name}\``;
const writeNodeTest = (imports: string, actual: string, expected: string) =>
  `import assert from 'node:assert/strict';\nimport { test } from 'node:test';\n${imports}\n\ntest('it', () => assert.equal(${actual}, ${expected}));\n`;

const MS_INTEGRITY = 'sha512-Tpp60P6IUJDTuOq/5Z8cdskzJujfwqfOTkrwIwj7IRISpnkJnT6SyJ4PCPnGMoFjC9ddhal5KVIYtAt97ix05A==';
/** The range of the manifests allows newer versions. */
const LOCKED_TEST = writeNodeTest(
  "import { createRequire } from 'node:module';",
  "createRequire(import.meta.url)('ms/package.json').version",
  "'2.0.0'",
);

test(
  'host / builds / pnpm installs its lock file, builds a changed member for its dependant, and adds a package',
  SLOW,
  async () => {
    const sail = {
      name: 'sail',
      type: 'module',
      scripts: { test: 'pnpm run unit', unit: 'node --test' },
      dependencies: { ms: '^2.0.0', rope: 'workspace:*' },
    };
    const files = {
      '.gitignore': 'dist\n',
      'package.json': json({ private: true, packageManager: 'pnpm@10.28.0' }),
      'pnpm-workspace.yaml': 'packages:\n  - rope\n  - sail\n',
      'pnpm-lock.yaml': `lockfileVersion: '9.0'
settings: { autoInstallPeers: true, excludeLinksFromLockfile: false }
importers:
  .: {}
  rope: {}
  sail:
    dependencies:
      ms: { specifier: ^2.0.0, version: 2.0.0 }
      rope: { specifier: 'workspace:*', version: 'link:../rope' }
packages:
  ms@2.0.0:
    resolution: { integrity: ${MS_INTEGRITY} }
snapshots:
  ms@2.0.0: {}
`,
      'rope/package.json': json({
        name: 'rope',
        type: 'module',
        main: 'dist/index.js',
        scripts: { build: 'cp -r src dist', prepare: 'cp -r src dist' },
      }),
      'rope/src/index.js': 'export const feet = 6;\n',
      'sail/package.json': json(sail),
      'sail/locked.test.js': LOCKED_TEST,
      'sail/rope.test.js': writeNodeTest("import { feet } from 'rope';", 'feet', '6'),
    };
    await withBuilds(files, async ({ open }) => {
      const workspace = await open();
      assert.equal(
        await reportTests(workspace, { 'rope/src/index.js': 'export const feet = 7;\n' }),
        formatReport(
          FAIL,
          withFailing(
            `| \`(cd ../rope && pnpm run build) && pnpm test\` in \`sail\` | ${ran(2)} | **2 ran: 1 passed, 1 failed** |`,
            '`(cd ../rope && pnpm run build) && pnpm test` in `sail`',
            'it',
          ),
        ),
      );
      await workspace.write('sail/package.json', json({ ...sail, devDependencies: { 'is-number': '7.0.0' } }));
      const { added, lockFiles, problem } = await workspace.install(never);
      assert.deepEqual(
        [problem, added, lockFiles.map(({ path }) => path)],
        [undefined, ['is-number'], ['pnpm-lock.yaml']],
      );
      assert.match(lockFiles[0]?.text ?? '', /is-number@7\.0\.0:[\s\S]*ms@2\.0\.0:/);
      const used = await workspace.run({ argv: ['node', '-e', "require('is-number')"], folder: 'sail' }, never);
      assert.equal(used.exitCode, 0, used.output);
    });
  },
);

test('host / builds / yarn installs its lock file', SLOW, async () => {
  const files = {
    'package.json': json({ type: 'module', scripts: { test: 'node --test' }, dependencies: { ms: '^2.0.0' } }),
    'yarn.lock': `ms@^2.0.0:\n  version "2.0.0"\n  resolved "https://registry.yarnpkg.com/ms/-/ms-2.0.0.tgz"\n  integrity ${MS_INTEGRITY}\n`,
    'locked.test.js': LOCKED_TEST,
  };
  await withBuilds(files, async ({ open }) => {
    assert.equal(
      await reportTests(await open(), { 'a.txt': 'a\n' }),
      formatReport(PASS, `| \`yarn test\` | ${ran(1)} | ${ran(1)} |`),
    );
  });
});

test(
  'host / builds / npm follows .npmrc in a conflict of peers, and the coloured result of Vitest is counted',
  SLOW,
  async () => {
    const files = {
      '.npmrc': 'legacy-peer-deps=true\n',
      'package.json': json({
        type: 'module',
        scripts: { test: 'vitest run' },
        devDependencies: { react: '16.14.0', 'react-dom': '17.0.2', vite: '7.1.12', vitest: '3.2.4' },
      }),
      'view.test.js': "import 'react';\nimport { test } from 'vitest';\n\ntest('loads', () => {});\n",
    };
    await withBuilds(files, async ({ open }) => {
      assert.equal(
        await reportTests(await open(), { 'a.txt': 'a\n' }),
        formatReport(PASS, `| \`npm test\` | ${ran(1)} | ${ran(1)} |`),
      );
    });
  },
);

const PYTHON_LOCKS: Files = {
  'uv.lock':
    'version = 1\nrequires-python = ">=3.9"\n\n[[package]]\nname = "app"\nversion = "1"\nsource = { virtual = "." }\n',
  'poetry.lock': 'package = []\n\n[metadata]\nlock-version = "2.1"\npython-versions = ">=3.9"\ncontent-hash = "0"\n',
};

for (const [lock, empty] of Object.entries(PYTHON_LOCKS)) {
  test(
    `host / builds / ${lock} is renewed for an added package, and its version holds on another node`,
    SLOW,
    async () => {
      needTool('python3');
      const writeProject = (required: string) =>
        `[project]\nname = "app"\nversion = "1"\nrequires-python = ">=3.9"\ndependencies = [${required}]\n\n[tool.poetry]\npackage-mode = false\n`;
      const changed: Record<string, string> = {
        'pyproject.toml': writeProject('"iniconfig==2.0.0"'),
        'test_locked.py':
          'from importlib.metadata import distribution\n\n\ndef test_locked():\n    found = distribution("iniconfig")\n    assert found.version == "2.0.0" and "/opt/" in str(found.locate_file(""))\n',
      };
      await withBuilds({ 'pyproject.toml': writeProject(''), [lock]: empty }, async ({ open }) => {
        const [first, second] = [await open(), await open()];
        for (const [path, text] of Object.entries(changed)) await first.write(path, text);
        const { added, lockFiles, problem } = await first.install(never);
        assert.deepEqual([problem, added, lockFiles.map(({ path }) => path)], [undefined, ['iniconfig'], [lock]]);
        assert.doesNotMatch(lockFiles[0]?.text ?? '', /127\.0\.0\.1/);
        for (const { path, text } of lockFiles) changed[path] = text;
        for (const [path, text] of Object.entries(changed)) await second.write(path, text);
        const { output, exitCode, installProblem } = await second.run({ argv: ['python3', '-m', 'pytest'] }, never);
        assert.deepEqual([exitCode, installProblem], [0, undefined], output);
      });
    },
  );
}

test(
  'host / builds / a Go workspace has its modules, and a change is tested in the module that imports it',
  SLOW,
  async () => {
    needTool('go');
    const writeFee = (factor: number) =>
      `package fee\n\nimport "example.com/half"\n\nfunc Of(n int) int { return half.Of(n * ${factor}) }\n`;
    const files = {
      'go.work': 'go 1.21\n\nuse (\n\t./fee\n\t./bill\n)\n',
      'fee/go.mod': `module example.org/fee\n\ngo 1.21\n\n${HALF_MODULE.mod}`,
      'fee/go.sum': HALF_MODULE.sum,
      'fee/fee.go': writeFee(4),
      'fee/fee_test.go': 'package fee\n\nimport "testing"\n\nfunc TestFree(t *testing.T) { Of(0) }\n',
      'bill/go.mod': 'module example.org/bill\n\ngo 1.21\n',
      'bill/bill_test.go':
        'package bill\n\nimport (\n\t"example.org/fee"\n\t"testing"\n)\n\nfunc TestBill(t *testing.T) {\n\tif fee.Of(1) != 2 {\n\t\tt.Fail()\n\t}\n}\n',
    };
    const proxy = mkdtempSync(join(tmpdir(), 'mindmesh-proxy-'));
    await withEnv({ GOPROXY: makeGoProxy(proxy), GOSUMDB: 'off' }, () =>
      withBuilds(files, async ({ open }) => {
        const workspace = await open();
        assert.equal(
          await reportTests(workspace, { 'fee/fee.go': writeFee(6) }),
          formatReport(
            FAIL,
            `| \`go test ./...\` in \`fee\` | ${ran(1)} | ${ran(1)} |`,
            withFailing(
              `| \`go test ./...\` in \`bill\` | ${ran(1)} | **1 ran: 0 passed, 1 failed** |`,
              '`go test ./...` in `bill`',
              'TestBill',
            ),
          ),
        );
        await workspace.write('bill/go.mod', `${files['bill/go.mod']}\n${HALF_MODULE.mod}`);
        const { lockFiles, problem } = await workspace.install(never);
        assert.deepEqual(
          [problem, lockFiles.find(({ path }) => path === 'bill/go.sum')?.text],
          [undefined, HALF_MODULE.sum],
        );
      }),
    ).finally(() => rmSync(proxy, { recursive: true }));
  },
);

test('host / builds / Cargo fetches a crate that a change adds, and its lock file is renewed', SLOW, async () => {
  needTool('cargo');
  const manifest = '[package]\nname = "app"\nversion = "1.0.0"\nedition = "2021"\n\n[dependencies]\n';
  const files = {
    'Cargo.toml': manifest,
    'Cargo.lock': 'version = 3\n\n[[package]]\nname = "app"\nversion = "1.0.0"\n',
    'src/lib.rs': '#[test]\nfn runs() {}\n',
  };
  const changed = {
    'Cargo.toml': `${manifest}itoa = "=1.0.11"\n`,
    'tests/text.rs': '#[test]\nfn formats() {\n    assert_eq!(itoa::Buffer::new().format(7), "7");\n}\n',
  };
  await withBuilds(files, async ({ open }) => {
    const workspace = await open();
    assert.equal(
      await reportTests(workspace, changed),
      formatReport(PASS, `| \`cargo test --offline\` | ${ran(1)} | ${ran(2)} |`),
    );
    await workspace.write('Cargo.toml', changed['Cargo.toml']);
    const { added, lockFiles } = await workspace.install(never);
    assert.deepEqual(added, ['itoa']);
    assert.match(lockFiles[0]?.text ?? '', /name = "itoa"\nversion = "1\.0\.11"/);
  });
});

test('host / builds / Maven has its plugins and the runner of the tests without a network', SLOW, async () => {
  needTool('mvn');
  const writeArtifact = (tag: string, group: string, name: string, version: string) =>
    `<${tag}><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version></${tag}>`;
  const plugins = Object.entries({ resources: '3.3.1', compiler: '3.13.0', surefire: '3.2.5' }).map(([name, version]) =>
    writeArtifact('plugin', 'org.apache.maven.plugins', `maven-${name}-plugin`, version),
  );
  const writeFee = (fee: number) => `class Fee {\n  static int get() { return ${fee}; }\n}\n`;
  const files = {
    'pom.xml': `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId><artifactId>app</artifactId><version>1</version>
  <dependencies>${writeArtifact('dependency', 'junit', 'junit', '4.13.2')}</dependencies>
  <build><plugins>${plugins.join('')}</plugins></build>
</project>
`,
    'src/main/java/Fee.java': writeFee(2),
    'src/test/java/FeeTest.java':
      'public class FeeTest {\n  @org.junit.Test public void fee() { org.junit.Assert.assertEquals(2, Fee.get()); }\n}\n',
  };
  await withBuilds(files, async ({ open }) => {
    assert.equal(
      await reportTests(await open(), { 'src/main/java/Fee.java': writeFee(3) }),
      formatReport(
        FAIL,
        withFailing(
          `| \`mvn --offline --batch-mode test\` | ${ran(1)} | **1 ran: 0 passed, 1 failed** |`,
          '`mvn --offline --batch-mode test`',
          'FeeTest.fee',
        ),
      ),
    );
  });
});
