import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { inspect } from 'node:util';
import type { Environment } from '../../../../../../daemon/adapters/network/settings.ts';
import { readCargoAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/cargo.ts';
import { readGoAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/go.ts';
import { readJavaAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/java.ts';
import { readNpmAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/npm.ts';
import { readPythonAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/python.ts';
import { readRepositoryAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/repository-access.ts';
import { RegistryGate } from '../../../../../../daemon/adapters/sandbox/workspace/registries/gate.ts';
import { findLogin } from '../../../../../../daemon/adapters/sandbox/workspace/registries/login.ts';
import type { RegistryAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/registry.ts';
import { withFiles } from '../../../../../support/package-settings.ts';
import { type PrivateRegistry, startPrivateRegistry } from '../../../../../support/private-registry.ts';

const TOKEN = 'word-of-the-node-0123456789';
const BEARER = `Bearer ${TOKEN}`;
const toBasic = (password: string) => `Basic ${Buffer.from(`node:${password}`).toString('base64')}`;
const toVariable = (name: string) => `\${${name}}`;
const loginFor = ({ logins }: RegistryAccess, url: string) => findLogin(logins, new URL(url))?.authorization;

function withHome<T>(files: Readonly<Record<string, string>>, read: (env: Environment) => T, env: Environment = {}): T {
  return withFiles(files, (HOME) => read({ HOME, ...env }));
}

/** Requests a URL through a gate whose npm registry is at `/npm/`. */
async function download({ url, host }: PrivateRegistry, path: string, token = TOKEN) {
  const env = { npm_config_registry: `${url}/npm/`, [`npm_config_//${host}/npm/:_authToken`]: token };
  const gate = await RegistryGate.create([readNpmAccess(env)]);
  try {
    await once(gate.server.listen(0, '127.0.0.1'), 'listening');
    const { port } = gate.server.address() as AddressInfo;
    const request = get({ host: '127.0.0.1', port, path: url + path, headers: { authorization: 'of the repository' } });
    const body = await once(request, 'response')
      .then(([response]) => text(response))
      .catch(() => 'aborted');
    await new Promise((resolve) => gate.server.close(resolve));
    return { body, notes: gate.takeNotes().join(' ') };
  } finally {
    gate.close();
  }
}

test('registry gate / the login is sent only below its path, and never after a redirect to another host', async () => {
  await using registry = await startPrivateRegistry();
  await using storage = await startPrivateRegistry();
  registry.files.set('/npm/half', new URL(`${storage.url}/npm/half`)).set('/npm/back', 'found');
  storage.files.set('/npm/half', new URL(`${registry.url}/npm/back`));
  assert.equal((await download(registry, '/npm/half')).body, 'found');
  for (const path of ['/other/half', '/npm/-/whoami']) await download(registry, path);
  assert.deepEqual(
    [...registry.requests, ...storage.requests].map(({ headers }) => headers.authorization),
    [BEARER, undefined, undefined, undefined, undefined],
  );
});

test('registry gate / a response that repeats the login is withheld, and a rejected login names its setting', async () => {
  await using registry = await startPrivateRegistry(BEARER);
  registry.files.set('/npm/half', `{"tarball":"/${TOKEN}/half.tgz"}`);
  const repeated = await download(registry, '/npm/half');
  assert.equal(repeated.body, 'aborted');
  assert.match(repeated.notes, /its response contains the login/);
  assert.deepEqual(await download(registry, '/npm/missing'), { body: '', notes: '' });
  assert.deepEqual(await download(registry, '/npm/half', 'expired'), {
    body: '',
    notes: `${registry.host} rejected the node's login (401). Update //HOST/PATH/:_authToken in the node's ~/.npmrc.`,
  });
});

test('registry access / the token for the public npm registry is used only for scopes that are assigned to it', () => {
  const npmrc = `//registry.npmjs.org/:_authToken=${TOKEN}\n_authToken=${TOKEN}\n`;
  assert.deepEqual(withHome({ '.npmrc': npmrc }, readNpmAccess).logins, []);
  const access = withHome({ '.npmrc': `${npmrc}@acme:registry=https://registry.npmjs.org/` }, readNpmAccess);
  assert.deepEqual(
    ['@acme%2fhalf', '@acme2%2fhalf', 'half'].map((path) => loginFor(access, `https://registry.npmjs.org/${path}`)),
    [BEARER, undefined, undefined],
  );
});

test('registry access / an npm token for a whole forge opens only its packages, and an unset variable is no token', () => {
  const files = { '.npmrc': `//forge.test/:_authToken=${toVariable('NPM_TOKEN')}` };
  const access = withHome(files, readNpmAccess, { NPM_TOKEN: TOKEN });
  const paths = [
    'api/npm/@acme%2fhalf',
    'api/1/npm/@acme/half/-/@acme/half-1.0.0.tgz',
    'api/1/archive.tgz',
    'api/user',
  ];
  assert.deepEqual(
    paths.map((path) => loginFor(access, `https://forge.test/${path}`)),
    [BEARER, BEARER, undefined, undefined],
  );
  assert.deepEqual(withHome(files, readNpmAccess).logins, []);
});

const HOME = {
  '.npmrc': `registry=https://own.test/npm/\n//own.test/npm/:_authToken=${TOKEN}`,
  '.netrc': `machine forge.test login node password other\nmachine own.test\n  login node\n  password ${TOKEN}\ndefault login node password other`,
  '.config/pip/pip.conf': '[global]\nextra-index-url =\n  https://open.test/simple\n  https://own.test/pypi/simple\n',
  '.config/go/env': 'GOPROXY=https://own.test/go,https://open.test,direct\n',
  '.cargo/config.toml': '[registries.acme]\nindex = "sparse+https://own.test/cargo/index/"\n',
  '.cargo/credentials.toml': `[registry]\ntoken = "other"\n[registries.acme]\ntoken = "${TOKEN}"\n`,
  '.m2/settings.xml': `<settings>
    <servers><server><id>own</id><username>node</username><password>${toVariable('env.WORD')}</password></server></servers>
    <mirrors><mirror><id>own</id><mirrorOf>*</mirrorOf><url>https://own.test/maven</url></mirror></mirrors>
  </settings>`,
};

for (const [read, path, expected] of [
  [readNpmAccess, 'npm/half', BEARER],
  [readPythonAccess, 'pypi/files/half.whl', toBasic(TOKEN)],
  [readGoAccess, 'go/half/@v/list', toBasic(TOKEN)],
  [readCargoAccess, 'cargo/crates/half/1.0.0/download', TOKEN],
  [readJavaAccess, 'maven/half.pom', toBasic(TOKEN)],
] as const) {
  test(`registry access / ${read.name} takes one login from the user's files, and does not show it`, async () => {
    const access = withHome(HOME, read, { WORD: TOKEN });
    const urls = [`own.test/${path}`, 'own.test/admin', `open.test/${path}`, `forge.test/${path}`];
    assert.deepEqual(
      urls.map((url) => loginFor(access, `https://${url}`)),
      [expected, undefined, undefined, undefined],
    );
    assert.doesNotMatch(JSON.stringify(access) + inspect(access, { depth: null }), /word-of|Basic|Bearer/);
    const readFor = (isPublic: boolean) =>
      withHome(HOME, (env) => readRepositoryAccess(read, env, async () => isPublic), { WORD: TOKEN });
    assert.deepEqual((await readFor(true)).logins, []);
    assert.equal(loginFor(await readFor(false), `https://own.test/${path}`), expected);
  });
}

test('registries / npm / the hints name a variable of ~/.npmrc only if it is unset', () => {
  const files = { '.npmrc': `//npm.example/:_authToken=${toVariable('NPM_TOKEN')}\n` };
  const { allow, login } = withHome(files, readNpmAccess).hints;
  for (const hint of [allow, login]) assert.match(hint, /^the unset variable NPM_TOKEN,/);
  assert.doesNotMatch(withHome(files, readNpmAccess, { NPM_TOKEN: TOKEN }).hints.login, /NPM_TOKEN/);
});
