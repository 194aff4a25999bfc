import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { PINNED_NODES } from '../scripts/build/packages/pinned-node.js';
import { NEEDS_MORE_THAN_PACKAGES } from '../scripts/ci/collect-tests.ts';
import { OLDEST_NODE_MAJOR } from '../scripts/install-state.js';
import { RELEASES } from '../scripts/rigs/surface/releases.ts';
import { npmScriptsIn } from './host/readme-text.ts';

const root = resolve(import.meta.dirname, '..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const packageJson = JSON.parse(read('package.json'));

/** Folders with a lockfile, each with a package for another platform. */
const PROJECTS = [
  { folder: '', foreign: '@biomejs/cli-win32-x64' },
  { folder: 'bench/', foreign: '@msgpackr-extract/msgpackr-extract-win32-x64' },
  { folder: 'site/', foreign: '@esbuild/win32-x64' },
];

for (const { folder, foreign } of PROJECTS) {
  test(`repository / ${folder}lockfile / names no registry, so that a mirror serves as well`, () => {
    const { packages } = JSON.parse(read(`${folder}package-lock.json`));
    const entries = Object.entries<{ resolved?: string }>(packages);
    assert.ok(entries.length > 100);
    assert.deepEqual(
      entries.filter(([, { resolved }]) => resolved !== undefined),
      [],
    );
    assert.doesNotMatch(read(`${folder}.npmrc`), /registry\s*=\s*\S*:/);
  });

  test(`repository / ${folder}lockfile / pins every package by the hash of its bytes`, () => {
    const { packages } = JSON.parse(read(`${folder}package-lock.json`));
    const entries = Object.entries<{ integrity?: string }>(packages).filter(([path]) => path !== '');
    assert.deepEqual(
      entries.filter(([, { integrity }]) => !integrity?.startsWith('sha512-')),
      [],
    );
  });

  test(`repository / ${folder}lockfile / holds the packages for every platform, not only for the one it was made on`, () => {
    const { packages } = JSON.parse(read(`${folder}package-lock.json`));
    const entries = Object.values<{ optionalDependencies?: Record<string, string> }>(packages);
    const asked = entries.flatMap(({ optionalDependencies }) => Object.keys(optionalDependencies ?? {}));
    const held = Object.keys(packages).map((path) => path.split('node_modules/').at(-1));
    assert.ok(asked.includes(foreign));
    assert.deepEqual(
      asked.filter((name) => !held.includes(name)),
      [],
    );
  });

  test(`repository / ${folder}package.json / every version is exact`, () => {
    const { dependencies, devDependencies, optionalDependencies } = JSON.parse(read(`${folder}package.json`));
    const versions = Object.entries<string>({ ...dependencies, ...devDependencies, ...optionalDependencies });
    assert.deepEqual(
      versions.filter(([, version]) => !/^\d+\.\d+\.\d+(-[\w.]+)?$/.test(version)),
      [],
    );
  });
}

test('repository / Node / `engines` says what the installer checks, and no package carries an older one', () => {
  assert.equal(packageJson.engines.node, `>=${OLDEST_NODE_MAJOR}`);
  for (const { version } of Object.values(PINNED_NODES)) assert.ok(Number.parseInt(version, 10) >= OLDEST_NODE_MAJOR);
});

test("repository / Node / the Dockerfile's base has the pinned Node of Linux", () => {
  for (const { version } of [PINNED_NODES['linux-x64'], PINNED_NODES['linux-arm64']])
    assert.ok(read('Dockerfile').includes(`/node:${version}-`), 'change scripts/build/packages/pinned-node.js too');
});

test('repository / package.json / the scripts that work in a fresh clone, and no others, have a hook that installs packages', () => {
  const { scripts } = packageJson;
  const hooked = Object.keys(scripts).filter((name) => scripts[`pre${name}`] !== undefined);
  const installs = (name: string): boolean => scripts[name].includes('scripts/ensure-install.js');
  const forUsers = npmScriptsIn(read('README.md') + read('docs/getting-started.md'));
  const named = new Set([...forUsers, 'check', 'dev', 'docs:preview', 'package']);
  assert.deepEqual(hooked.sort(), [...named].filter((name) => !installs(name)).sort());
  for (const name of hooked) assert.ok(installs(`pre${name}`), name);
});

test('repository / version / the lockfile and docker-compose.yml name that of package.json', () => {
  assert.equal(JSON.parse(read('package-lock.json')).version, packageJson.version);
  assert.ok(read('docker-compose.yml').includes(`mindmesh:${packageJson.version}`));
});

test('repository / version / it differs from that of every release', () => {
  const rows = [...read('CHANGELOG.md').matchAll(/^\| `([\da-f]+)` \| (\S+) \|/gm)];
  assert.deepEqual(rows.map(([, release]) => release).reverse(), RELEASES);
  for (const [, release, version] of rows)
    assert.notEqual(packageJson.version, version, `${release} has this version: raise it in package.json`);
});

const UNSEEDED =
  /\b(?:Math\.random|random(?:Bytes|Fill|Int|UUID)\w*|getRandomValues|generate(?:Key|KeyPair|Prime)(?:Sync)?)\b|\bseed\b.*\bDate\.now\(\) %/i;

/** Prefixes of the paths that may match it. */
const MAY_BE_RANDOM = [
  // Not part of `npm test`.
  ...NEEDS_MORE_THAN_PACKAGES,
  'test/torture/',
  // They choose a seed, which a failure prints.
  ...['test/support/seeded-data.ts', 'test/fuzz/main.ts', 'test/sim/whole/main.ts'],
  // They only name the functions.
  ...['test/repository.test.ts', 'test/unit/scripts/layers/'],
];

test('repository / tests / their data is fixed or seeded', () => {
  const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .filter((path) => /\.(tsx?|m?js)$/.test(path) && !MAY_BE_RANDOM.some((start) => path.startsWith(start)));
  assert.ok(files.includes('test/support/github.ts'));
  const places = files.flatMap((path) =>
    read(path)
      .split('\n')
      .flatMap((line, index) => (UNSEEDED.test(line) ? [`${path}:${index + 1}`] : [])),
  );
  assert.deepEqual(places, [], `Unseeded randomness in ${places.join(', ')}. Use test/support/seeded-data.ts.`);
});
