import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { GitWorkspaces } from '../../daemon/workspace/git-workspaces.ts';
import { installGoModules } from '../../daemon/workspace/go-modules.ts';
import { Sandbox } from '../../daemon/workspace/sandbox.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { needTool } from './need.ts';
import { makeWheel, startEmptyIndex, withEnv } from './package-sources.ts';

const never = new AbortController().signal;
const TEST = "import { half } from 'half';\nimport { test } from 'node:test';\ntest('half', () => half(4));\n";
const manifest = (dependencies: object) =>
  JSON.stringify({ name: 'app', type: 'module', scripts: { test: 'halves && node --test' }, dependencies });

/** Starts a registry with one package, which has a program, and a script that must not run. */
async function startRegistry(dir: string, marker: string) {
  const half = {
    name: 'half',
    version: '1.0.0',
    type: 'module',
    main: 'index.js',
    bin: { halves: 'bin.js' },
    scripts: { postinstall: `touch ${marker}` },
  };
  await mkdir(join(dir, 'package'), { recursive: true });
  await writeFile(join(dir, 'package/package.json'), JSON.stringify(half));
  await writeFile(join(dir, 'package/index.js'), 'export const half = (n) => n / 2;\n');
  await writeFile(join(dir, 'package/bin.js'), "#!/usr/bin/env node\nconsole.log('it has a program');\n");
  execFileSync('tar', ['-czf', join(dir, 'half.tgz'), '-C', dir, 'package']);
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url ?? '');
    const { port } = server.address() as AddressInfo;
    const dist = { tarball: `http://127.0.0.1:${port}/half.tgz` };
    const packument = { name: 'half', 'dist-tags': { latest: '1.0.0' }, versions: { '1.0.0': { ...half, dist } } };
    if (request.url === '/half') response.end(JSON.stringify(packument));
    else if (request.url === '/half.tgz') response.end(readFileSync(join(dir, 'half.tgz')));
    else response.writeHead(404).end('{}');
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  const close = () => new Promise((done) => server.close(done));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked, close };
}

test('host / workspace / tests have the packages that the branch requires, fetched once, and none of their scripts has run', async () => {
  needTool('git');
  needTool('bwrap');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-packages-'));
  const marker = join(dir, 'a-script-ran');
  const registry = await startRegistry(join(dir, 'registry'), marker);
  const before = process.env.npm_config_registry;
  process.env.npm_config_registry = registry.url;
  const elsewhere = { told: `${registry.url.replace('127.0.0.1', 'localhost')}/a-secret.tgz`, git: 'acme/a-secret' };
  makeBareRepository(dir, 'acme/app', {
    'package.json': manifest({ half: '^1.0.0', ...elsewhere }),
    'a.test.js': TEST,
  });
  makeBareRepository(dir, 'acme/lost', { 'package.json': manifest({ nowhere: '1.0.0' }), 'a.test.js': TEST });
  const server = await startGitServer(dir);
  const workspaces = new GitWorkspaces(
    { dir: join(dir, 'workspaces'), baseUrl: server.url, packages: 'npm' },
    { sandbox: new Sandbox({ hidden: [] }), credentials: async () => undefined },
  );
  const open = (repository: string) => workspaces.open({ key: repository, repository, base: 'main' }, never);
  try {
    const app = await open('acme/app');
    const first = await app.run({ argv: ['npm', 'test'] }, never);
    assert.equal(first.exitCode, 0, first.output);
    assert.match(first.output, /it has a program[\s\S]*pass 1/);
    assert.match(first.output, /^These packages are missing, [^\n]*: git, told\n/);
    assert.deepEqual(registry.asked, ['/half', '/half.tgz']);
    const asked = registry.asked.length;
    // Changes that an agent makes there are ignored and reported to no registry.
    await app.write('package.json', manifest({ half: '^1.0.0', 'a-secret-in-a-name': '1.0.0' }));
    assert.equal((await app.run({ argv: ['npm', 'test'] }, never)).exitCode, 0);
    assert.equal(registry.asked.length, asked);
    assert.deepEqual(await app.files(), ['a.test.js', 'package.json'], 'nothing of it is committed');
    assert.equal(existsSync(marker), false);
    const lost = await (await open('acme/lost')).run({ argv: ['npm', 'test'] }, never);
    assert.notEqual(lost.exitCode, 0);
    assert.match(lost.output, /^npm cannot fetch the packages: [\s\S]*nowhere/);
  } finally {
    if (before === undefined) delete process.env.npm_config_registry;
    else process.env.npm_config_registry = before;
    await server.close();
    await registry.close();
    await rm(dir, { recursive: true });
  }
});

test('host / workspace / Python tests have the wheels that the branch requires and the projects themselves, and unavailable packages are reported', async () => {
  needTool('python3');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-wheels-'));
  makeWheel(join(dir, 'wheels'));
  const index = await startEmptyIndex();
  const project = [
    '[project]\nname = "app"\nversion = "1"\ndependencies = ["Halves >=1,<2; python_version > \'3\'"]',
    '[dependency-groups]\ntest = ["never-published-here", "told @ https://example.org/a-secret.whl"]\n',
  ];
  makeBareRepository(dir, 'acme/app', {
    'pyproject.toml': project.join('\n'),
    'src/app/__init__.py': 'from halves import half\n\n\ndef quarter(n):\n    return half(half(n))\n',
    'tests/test_app.py': 'from app import quarter\n\n\ndef test_quarter():\n    assert quarter(8) == 2\n',
  });
  const server = await startGitServer(dir);
  const workspaces = new GitWorkspaces(
    { dir: join(dir, 'workspaces'), baseUrl: server.url, packages: 'all' },
    { sandbox: new Sandbox({ hidden: [] }), credentials: async () => undefined },
  );
  try {
    await withEnv({ PIP_INDEX_URL: index.url, PIP_FIND_LINKS: join(dir, 'wheels') }, async () => {
      const app = await workspaces.open({ key: 'a', repository: 'acme/app', base: 'main' }, never);
      const argv = ['sh', '-c', 'halve && python3 -m pytest --junitxml=/tmp/TEST-a.xml'];
      const { exitCode, output, reports, lacking } = await app.run({ argv }, never);
      assert.equal(exitCode, 0, output);
      assert.match(output, /it has a program\n[\s\S]*1 passed/);
      assert.match(reports ?? '', /<testsuite name="pytest" errors="0" failures="0" skipped="0" tests="1"/);
      assert.deepEqual(lacking, ['told', 'never-published-here']);
      assert.ok(
        index.asked.length > 0 && index.asked.every((url) => /^\/simple\/(?:halves|never-published-here)\/$/.test(url)),
      );
      const asked = index.asked.length;
      await app.run({ argv: ['true'], folder: 'src/app' }, never);
      assert.equal(index.asked.length, asked, 'they are installed once');
    });
  } finally {
    await index.close();
    await server.close();
    await rm(dir, { recursive: true });
  }
});

test('host / workspace / go leaves no process behind that still writes to its home, which is removed after each call', async () => {
  needTool('go');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-packages-'));
  const written = join(dir, 'written');
  const real = execFileSync('sh', ['-c', 'command -v go'], { encoding: 'utf8' }).trim();
  try {
    // Instead of building anything, it only shows what the real go writes.
    const program = `#!/bin/sh\n${real} env GOVERSION\nfind "$HOME" -type f ! -name authorities.pem -printf '%P\\n' >> ${written}\n`;
    await mkdir(join(dir, 'bin'));
    await writeFile(join(dir, 'bin/go'), program, { mode: 0o755 });
    await mkdir(join(dir, 'own/tree'), { recursive: true });
    const base = [{ path: 'go.mod', executable: false, hash: 'a', read: async () => 'module example.org/a\n' }];
    const site = { dir: join(dir, 'own'), shared: join(dir, 'shared'), path: `${dir}/bin:${process.env.PATH}` };
    await installGoModules(base, { ...site, signal: never });
    assert.deepEqual([...new Set(readFileSync(written, 'utf8').trim().split('\n'))], ['.config/go/telemetry/mode']);
  } finally {
    await rm(dir, { recursive: true });
  }
});
