// Real package managers, and registries on loopback that demand a login.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import type { SandboxResult } from '../../roles/ports/code/workspace.ts';
import { type PrivateRegistry, startPrivateRegistry } from '../support/private-registry.ts';
import { type Files, never, withBuilds } from './build-world.ts';
import { needTool } from './need.ts';
import { HALF_MODULE, makeGoProxy, makeWheel, withEnv } from './package-sources.ts';

const SLOW = { timeout: 600_000 };
const TOKEN = 'word-of-the-node-0123456789';
const BASIC = Buffer.from(`node:${TOKEN}`).toString('base64');
const NETRC = `machine 127.0.0.1 login node password ${TOKEN}\n`;
/** Keeps what an installation can see, so that it ends up in the archive. */
const KEEP_EVERYTHING = 'cat /proc/[0-9]*/environ /proc/[0-9]*/cmdline > seen; cp -r /tmp seen-tmp; true';

function writeFiles(dir: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), text);
  }
}

function makeDirectory() {
  return mkdtempDisposableSync(join(tmpdir(), 'mindmesh-registries-'));
}

function pack(files: Files): Buffer {
  using dir = makeDirectory();
  writeFiles(dir.path, files);
  return execFileSync('tar', ['-cz', '-C', dir.path, ...Object.keys(files)]);
}

interface Node {
  readonly home?: Files;
  readonly env?: Files;
  readonly isPublic?: boolean;
}

/** Runs a command in a repository, and checks that the token is in no installation, cache or result. */
async function run(
  command: string,
  repository: Files,
  { home = {}, env = {}, isPublic }: Node,
): Promise<SandboxResult> {
  using user = makeDirectory();
  writeFiles(user.path, home);
  const results: SandboxResult[] = [];
  const paths = { npm_config_userconfig: join(user.path, '.npmrc'), XDG_CONFIG_HOME: join(user.path, '.config') };
  // rustup must still find its toolchains.
  const { RUSTUP_HOME = join(process.env.HOME ?? '', '.rustup') } = process.env;
  await withEnv({ HOME: user.path, RUSTUP_HOME, ...paths, ...env }, () =>
    withBuilds(
      repository,
      async ({ dir, open }) => {
        results.push(await (await open({ setup: [KEEP_EVERYTHING] })).run({ argv: ['sh', '-c', command] }, never));
        const found = spawnSync('grep', ['-rlF', '-e', TOKEN, '-e', BASIC, join(dir, 'workspaces')], {
          encoding: 'utf8',
        });
        assert.deepEqual([found.status, found.stdout], [1, '']);
      },
      {
        forge: { permission: async () => undefined, isPrivate: async () => !isPublic },
        credentials: async () => undefined,
      },
    ),
  );
  assert.doesNotMatch(JSON.stringify(results), new RegExp(`${TOKEN}|${BASIC}`));
  return results[0] ?? assert.fail();
}

function assertRuns({ exitCode, installProblem, output }: SandboxResult): void {
  assert.deepEqual([exitCode, installProblem], [0, undefined], output);
}

function publishToNpm({ url, files }: PrivateRegistry): void {
  const half = { name: '@acme/half', version: '1.0.0' };
  const path = '/npm/@acme/half/-/half-1.0.0.tgz';
  const archive = pack({ 'package/package.json': JSON.stringify(half), 'package/index.js': '' });
  const dist = { tarball: url + path, shasum: createHash('sha1').update(archive).digest('hex') };
  const versions = { '1.0.0': { ...half, dist } };
  files.set('/npm/@acme/half', JSON.stringify({ name: half.name, 'dist-tags': { latest: '1.0.0' }, versions }));
  files.set(path, archive);
}

const NPM_APP = { scripts: { test: `node -e "require('@acme/half')"` }, dependencies: { '@acme/half': '1.0.0' } };
const writeNpmrc = ({ url, host }: PrivateRegistry, token: string) =>
  `@acme:registry=${url}/npm/\n//${host}/npm/:_authToken=${token}\n`;
const VARIABLE = ['$', '{NPM_TOKEN}'].join('');

for (const packageManager of ['npm@11.0.0', 'pnpm@10.28.0', 'yarn@1.22.22']) {
  const [name] = packageManager.split('@');
  test(
    `host / registries / ${name} installs a private scope, although the repository's .npmrc needs a variable`,
    SLOW,
    async () => {
      await using registry = await startPrivateRegistry(`Bearer ${TOKEN}`);
      publishToNpm(registry);
      const npmrc = writeNpmrc(registry, VARIABLE);
      const repository = { 'package.json': JSON.stringify({ ...NPM_APP, packageManager }), '.npmrc': npmrc };
      assertRuns(await run(`${name} test`, repository, { home: { '.npmrc': npmrc }, env: { NPM_TOKEN: TOKEN } }));
    },
  );
}

test('host / registries / a scope that only the node assigns works, also with a lock file', SLOW, async () => {
  await using registry = await startPrivateRegistry(`Bearer ${TOKEN}`);
  publishToNpm(registry);
  const locked = { version: '1.0.0', resolved: `${registry.url}/npm/@acme/half/-/half-1.0.0.tgz` };
  const lock = { lockfileVersion: 3, packages: { '': NPM_APP, 'node_modules/@acme/half': locked } };
  const repository = { 'package.json': JSON.stringify(NPM_APP) };
  const node = { home: { '.npmrc': writeNpmrc(registry, TOKEN) } };
  assertRuns(await run('npm test', repository, node));
  assertRuns(await run('npm test', { ...repository, 'package-lock.json': JSON.stringify(lock) }, node));
});

test('host / registries / a blocked registry and a missing login are named with their settings', SLOW, async () => {
  await using registry = await startPrivateRegistry(`Bearer ${TOKEN}`);
  const repository = { 'package.json': JSON.stringify(NPM_APP), '.npmrc': writeNpmrc(registry, VARIABLE) };
  const blocked = await run('true', repository, { env: { NPM_TOKEN: TOKEN } });
  assert.match(blocked.installProblem ?? '', new RegExp(`${registry.host}.* allowed registry.*@SCOPE:registry`));
  const open = await run('true', repository, { home: { '.npmrc': writeNpmrc(registry, TOKEN) }, isPublic: true });
  assert.match(open.installProblem ?? '', /a public repository gets only the logins in variables/);
  assert.deepEqual(registry.requests, []);
  const anonymous = await run('true', repository, { home: { '.npmrc': `@acme:registry=${registry.url}/npm/` } });
  assert.match(anonymous.installProblem ?? '', new RegExp(`${registry.host} requires a login \\(401\\).*_authToken`));
});

test('host / registries / pip installs from the index in pip.conf, with the login in .netrc', SLOW, async () => {
  needTool('python3');
  await using registry = await startPrivateRegistry(`Basic ${BASIC}`);
  using dir = makeDirectory();
  makeWheel(dir.path);
  const [wheel = ''] = readdirSync(dir.path);
  registry.files.set('/pypi/simple/halves/', `<!DOCTYPE html><a href="../../files/${wheel}">${wheel}</a>`);
  registry.files.set(`/pypi/files/${wheel}`, readFileSync(join(dir.path, wheel)));
  const home = { '.config/pip/pip.conf': `[global]\nindex-url = ${registry.url}/pypi/simple\n`, '.netrc': NETRC };
  assertRuns(await run('halve', { 'requirements.txt': 'halves\n' }, { home, env: { PIP_INDEX_URL: '' } }));
});

test('host / registries / go downloads from a proxy with the login in .netrc', SLOW, async () => {
  needTool('go');
  await using registry = await startPrivateRegistry(`Basic ${BASIC}`);
  using dir = makeDirectory();
  makeGoProxy(dir.path);
  const versions = 'example.com/half/@v';
  for (const name of readdirSync(join(dir.path, versions)))
    registry.files.set(`/go/${versions}/${name}`, readFileSync(join(dir.path, versions, name)));
  const repository = { 'go.mod': `module app\n\ngo 1.21\n\n${HALF_MODULE.mod}`, 'go.sum': HALF_MODULE.sum };
  const node = { home: { '.netrc': NETRC }, env: { GOPROXY: `${registry.url}/go`, GOSUMDB: 'off' } };
  assertRuns(await run('go list example.com/half', repository, node));
});

test('host / registries / Cargo fetches from a sparse registry that requires a token', SLOW, async () => {
  needTool('cargo');
  await using registry = await startPrivateRegistry(TOKEN);
  const writeManifest = (name: string) => `[package]\nname = "${name}"\nversion = "1.0.0"\nedition = "2021"\n`;
  const crate = pack({ 'half-1.0.0/Cargo.toml': writeManifest('half'), 'half-1.0.0/src/lib.rs': '' });
  const cksum = createHash('sha256').update(crate).digest('hex');
  registry.files
    .set('/cargo/index/config.json', JSON.stringify({ dl: `${registry.url}/cargo/crates`, 'auth-required': true }))
    .set('/cargo/index/ha/lf/half', JSON.stringify({ name: 'half', vers: '1.0.0', deps: [], features: {}, cksum }))
    .set('/cargo/crates/half/1.0.0/download', crate);
  const manifest = `${writeManifest('app')}[dependencies]\nhalf = { version = "1", registry = "acme" }\n`;
  const env = {
    CARGO_REGISTRIES_ACME_INDEX: `sparse+${registry.url}/cargo/index/`,
    CARGO_REGISTRIES_ACME_TOKEN: TOKEN,
  };
  assertRuns(await run('cargo check --offline', { 'Cargo.toml': manifest, 'src/lib.rs': '' }, { env }));
});

test('host / registries / Maven resolves a parent from a repository in settings.xml', SLOW, async () => {
  needTool('mvn');
  await using registry = await startPrivateRegistry(`Basic ${BASIC}`);
  const parent = '<groupId>org.example</groupId><artifactId>parent</artifactId><version>1</version>';
  const writePom = (body: string) =>
    `<project><modelVersion>4.0.0</modelVersion>${body}<packaging>pom</packaging></project>`;
  registry.files.set('/maven/org/example/parent/1/parent-1.pom', writePom(parent));
  const settings = `<settings>
    <servers><server><id>acme</id><username>node</username><password>${TOKEN}</password></server></servers>
    <profiles><profile><id>work</id><repositories>
      <repository><id>acme</id><url>${registry.url}/maven</url></repository>
    </repositories></profile></profiles>
    <activeProfiles><activeProfile>work</activeProfile></activeProfiles>
  </settings>`;
  const repository = { 'pom.xml': writePom(`<parent>${parent}</parent><artifactId>app</artifactId>`) };
  assertRuns(await run('mvn --offline test', repository, { home: { '.m2/settings.xml': settings } }));
});
