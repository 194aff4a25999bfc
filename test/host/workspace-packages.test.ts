import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import { ScriptedModel } from '../fakes/scripted-model.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { never, reportTests, withBuilds } from './build-world.ts';
import { changing, developWith, planning, promptOf, whole } from './developer-script.ts';
import { BRANCH, withRepository } from './developer-world.ts';
import { needTool } from './need.ts';
import { makeWheel, startEmptyIndex, startRegistry, withEnv } from './package-sources.ts';

const TEST = "import { half } from 'half';\nimport { test } from 'node:test';\ntest('half', () => half(4));\n";
const manifest = (dependencies: object) =>
  JSON.stringify({ name: 'app', type: 'module', scripts: { test: 'halves && node --test' }, dependencies });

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
    { dir: join(dir, 'workspaces'), siteUrlOf: () => server.url, packages: 'npm' },
    { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined },
  );
  const open = (repository: string) => workspaces.open({ key: repository, repository, base: 'main' }, never);
  try {
    const app = await open('acme/app');
    const first = await app.run({ argv: ['npm', 'test'] }, never);
    assert.equal(first.exitCode, 0, first.output);
    assert.match(first.output, /it has a program[\s\S]*pass 1/);
    assert.match(first.output, /^These packages are missing, [^\n]*: git, told$/m);
    assert.deepEqual(registry.asked, ['/half', '/half.tgz']);
    const asked = registry.asked.length;
    await app.write('a.test.js', `${TEST}\n`);
    assert.equal((await app.run({ argv: ['npm', 'test'] }, never)).exitCode, 0);
    assert.equal(registry.asked.length, asked);
    assert.deepEqual(await app.files(), ['a.test.js', 'package.json'], 'nothing of it is committed');
    assert.equal(existsSync(marker), false);
    const lost = await (await open('acme/lost')).run({ argv: ['npm', 'test'] }, never);
    assert.notEqual(lost.exitCode, 0);
    assert.match(lost.output, /^npm install failed: .*404.*nowhere/m);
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
    { dir: join(dir, 'workspaces'), siteUrlOf: () => server.url, packages: 'all' },
    { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined },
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

/** Runs `body` with a registry of the node that has the package `half` and asks for a login. */
async function withRegistry(body: (registry: Awaited<ReturnType<typeof startRegistry>>) => Promise<void>) {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-registry-'));
  const registry = await startRegistry(dir, join(dir, 'a-script-ran'));
  try {
    await withEnv({ npm_config_registry: registry.url.replace('//', '//node:word-of-the-node@') }, () =>
      body(registry),
    );
  } finally {
    await registry.close();
    await rm(dir, { recursive: true });
  }
}

const APP = { 'package.json': manifest({ half: '^1.0.0' }), 'a.test.js': TEST };

test('host / workspace / later tasks of the same repository reuse the packages, which no test can change', async () => {
  await withRegistry(({ asked }) =>
    withBuilds(APP, async ({ dir, open }) => {
      const first = await open();
      assert.equal((await first.run({ argv: ['rm', '-r', 'node_modules/half'] }, never)).exitCode, 0);
      await first.close();
      assert.equal((await (await open()).run({ argv: ['npm', 'test'] }, never)).exitCode, 0);
      assert.deepEqual(asked, ['/half', '/half.tgz']);
      makeBareRepository(dir, 'acme/other', APP);
      await (await open({ repository: 'acme/other' })).run({ argv: ['true'] }, never);
      assert.equal(asked.length, 4, 'another repository has a cache of its own');
    }),
  );
});

test('host / workspace / an interrupted installation is repeated', async () => {
  await withRegistry((registry) =>
    withBuilds(APP, async ({ open }) => {
      const stop = new AbortController();
      const interrupted = (await open({ key: 'same' })).run({ argv: ['true'] }, stop.signal);
      await waitFor('the first request', () => registry.asked.length > 0, 100_000);
      stop.abort();
      await interrupted;
      const { exitCode, output } = await (await open({ key: 'same' })).run({ argv: ['npm', 'test'] }, never);
      assert.equal(exitCode, 0, output);
    }),
  );
});

test('host / workspace / an added package gets into the lock file without the address of the node’s registry, and a missing one says why', async () => {
  const files = {
    'package.json': manifest({}),
    'package-lock.json': '{"lockfileVersion":3,"packages":{}}',
    'a.test.js': TEST,
  };
  await withRegistry(() =>
    withBuilds(files, async ({ open }) => {
      const app = await open();
      assert.deepEqual(await app.install(never), { lockFiles: [], added: [] });
      await app.write('package.json', APP['package.json']);
      const { added, lockFiles } = await app.install(never);
      const written = await app.run({ argv: ['cat', 'package-lock.json'] }, never);
      assert.deepEqual([added, lockFiles], [['half'], [{ path: 'package-lock.json', text: written.output }]]);
      assert.match(lockFiles[0]?.text ?? '', /"resolved": "https:\/\/registry\.npmjs\.org\/half\.tgz"/);
      assert.deepEqual(await app.install(never), { lockFiles: [], added: ['half'] });
      assert.equal((await app.run({ argv: ['npm', 'test'] }, never)).exitCode, 0);
      await app.write('package.json', manifest({ half: 'acme/half' }));
      assert.match((await app.install(never)).problem ?? '', /only from the registry: half$/);
      const text = await reportTests(app, { 'package.json': manifest({ nowhere: '1.0.0' }) });
      assert.match(text, /^- `.*npm install failed: .*404.*nowhere/m);
    }),
  );
});

test('host / workspace / setup downloads from the registries and can do nothing else there, or anywhere', async () => {
  const other = await startEmptyIndex();
  const script = `import { request } from 'node:http';
const ask = (method, path, port = 3128) =>
  new Promise((done) => request({ host: '127.0.0.1', port, method, path, headers: { authorization: 'own' }, agent: false }, (answer) => done(answer.resume().statusCode)).on('error', ({ code }) => done(code)).end());
const [registry, other] = process.argv.slice(2);
console.log(await ask('GET', registry + '/half'), await ask('PUT', registry + '/half'), await ask('GET', other), await ask('GET', '/', new URL(other).port));
`;
  await withRegistry(({ url, asked, logins }) =>
    withBuilds({ 'ask.mjs': script }, async ({ open }) => {
      const app = await open({ setup: [`node ask.mjs ${url} ${other.url} > answers`, 'env > variables'] });
      const { output } = await app.run({ argv: ['cat', 'answers', 'variables'] }, never);
      assert.match(output, /^200 405 403 ECONNREFUSED\n/);
      assert.doesNotMatch(output, /word-of-the-node/);
      assert.deepEqual([asked, [...logins], other.asked], [['/half'], [`Basic ${btoa('node:word-of-the-node')}`], []]);
      const offline = await app.run({ argv: ['node', 'ask.mjs', url, other.url] }, never);
      assert.match(offline.output, /^(?:ECONNREFUSED\s){4}$/);
    }),
  ).finally(() => other.close());
});

test('host / workspace / setup runs again for a change, and no test runs after it has failed', async () => {
  const files = {
    'package.json': JSON.stringify({ type: 'module', scripts: { test: 'node --test' } }),
    'fee.txt': 'export const fee = 2;\n',
    'fee.test.js':
      "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { fee } from './made.js';\n\ntest('fee', () => assert.equal(fee, 2));\n",
  };
  await withBuilds(files, async ({ open }) => {
    const app = await open({ setup: ['grep export fee.txt > made.js || ls no-fee'] });
    assert.match(
      await reportTests(app, { 'fee.txt': 'export const fee = 3;\n' }),
      /\| 1 ran: 1 passed, 0 failed \| \*\*1 ran: 0 passed, 1 failed\*\* \|\n\nFailing tests of `npm test`:\n\n- `fee`$/,
    );
    assert.match(
      await reportTests(app, { 'fee.txt': 'nothing\n' }),
      /^\*\*Tests fail[\s\S]*could not start[\s\S]*^- `setup \(grep .* failed: .*no-fee/m,
    );
  });
});

test('host / workspace / tests have the submodules of the same forge, and others are named as left out', async () => {
  await withBuilds({ 'a.txt': 'a\n' }, async ({ dir, open }) => {
    const cases = makeBareRepository(dir, 'acme/cases', { 'one.txt': 'a case\n' });
    const git = (bare: string, args: readonly string[], input = '') =>
      execFileSync('git', ['-C', bare, '-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
        input,
        encoding: 'utf8',
      }).trim();
    const bare = join(dir, 'acme/app.git');
    const addresses = Object.entries({
      cases: '../cases.git',
      far: 'https://127.0.0.2:1/acme/cases.git',
      gone: '../gone',
    });
    const settings = addresses
      .map(([path, url]) => `[submodule "${path}"]\n\tpath = ${path}\n\turl = ${url}\n`)
      .join('');
    const links = addresses.map(([path]) => `160000 commit ${git(cases, ['rev-parse', 'main'])}\t${path}\n`).join('');
    const tree = git(
      bare,
      ['mktree'],
      `100644 blob ${git(bare, ['hash-object', '-w', '--stdin'], settings)}\t.gitmodules\n${links}`,
    );
    git(bare, ['update-ref', 'refs/heads/main', git(bare, ['commit-tree', tree], 'Add cases')]);
    const app = await open();
    const { output, notes = [] } = await app.run({ argv: ['cat', 'cases/one.txt'] }, never);
    assert.match(output, /^a case\n/);
    assert.match(
      notes.join('\n'),
      /^The submodule far was skipped: it is not hosted on 127\.0\.0\.1.*\nThe submodule gone was skipped: .*$/,
    );
    assert.equal(await app.diff(), '');
  });
});

test('host / developer / an added dependency is installed, gets into the lock file, and is named in the pull request', async () => {
  const files = { 'package.json': manifest({}), 'package-lock.json': '{"lockfileVersion":3,"packages":{}}' };
  const requiring = (name: string) =>
    changing({ files: [whole('package.json', manifest({ [name]: '^1.0.0' }))], tests: [whole('a.test.js', TEST)] });
  await withRegistry(() =>
    withRepository(files, async (world) => {
      const model = new ScriptedModel(planning({ wants: ['package.json'] }), requiring('nowhere'), requiring('half'));
      await developWith(model, world);
      assert.match(promptOf(model.requests[2]), /The packages that you added could not be installed:\n[\s\S]*nowhere/);
      assert.match(world.git('show', `${BRANCH}:package-lock.json`), /"node_modules\/half"/);
      assert.match(world.pulls[0]?.text ?? '', /\*\*New dependencies:\*\* `half`\./);
      assert.match(world.pulls[0]?.text ?? '', /These tests pass/);
    }),
  );
});

test('host / developer / a dependency that is taken back leaves the lock file as it was', async () => {
  const before = '{"scripts":{"test":"node --test"}}\n';
  const files = { 'package.json': before, 'package-lock.json': '{"lockfileVersion":3,"packages":{}}' };
  const first = [whole('package.json', manifest({ half: '^1.0.0' })), whole('a.test.js', 'process.exit(1);\n')];
  const second = [whole('package.json', before), whole('a.test.js', '// Nothing fails.\n')];
  await withRegistry(() =>
    withRepository(files, async (world) => {
      const model = new ScriptedModel(
        planning({ wants: ['package.json'] }),
        changing({ files: first }),
        changing({ files: second }),
      );
      await developWith(model, world);
      assert.doesNotMatch(promptOf(model.requests[2]), /lockfileVersion/);
      assert.equal(world.git('diff', '--name-only', 'main', BRANCH), 'a.test.js');
      assert.doesNotMatch(world.pulls[0]?.text ?? '', /New dependencies/);
    }),
  );
});
