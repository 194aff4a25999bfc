import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { Project } from '../../../../../../daemon/adapters/sandbox/workspace/packages/ecosystem.ts';
import { findRuntimePin } from '../../../../../../daemon/adapters/sandbox/workspace/packages/javascript/runtime-pins.ts';
import {
  filterMembers,
  findInstallFolders,
  selectPackages,
} from '../../../../../../daemon/adapters/sandbox/workspace/packages/javascript/selection.ts';

type Files = Readonly<Record<string, string | object>>;

function createProject(files: Files): Project {
  const manifests = Object.entries(files).map(([path, content]) => ({
    path,
    text: typeof content === 'string' ? content : JSON.stringify(content),
  }));
  const text = (path: string) => manifests.find((each) => each.path === path)?.text;
  return { paths: Object.keys(files), manifests, text, has: (path) => path in files };
}

const engines = (node: string) => ({ engines: { node } });
/** The files, and the range that applies in `web`. */
const PINS: readonly (readonly [Files, string | undefined])[] = [
  [{ '.nvmrc': '# ours\nv20.11.1 # exact\r\n' }, '20.11.1'],
  [{ '.node-version': 'lts/Iron' }, '20'],
  [{ '.nvmrc': 'lts/*' }, '26'],
  [{ '.nvmrc': 'lts/-1' }, '24'],
  [{ '.tool-versions': 'bun 1.2.19\nnodejs 24.7.0\n' }, '24.7.0'],
  [{ 'mise.toml': '[tools]\nnode = "22.1.0"' }, '22.1.0'],
  [{ 'package.json': { volta: { node: '18.20.0' }, ...engines('>=16') } }, '18.20.0'],
  [{ 'package.json': { devEngines: { runtime: [{ name: 'bun' }, { name: 'node', version: '22.2.0' }] } } }, '22.2.0'],
  [{ 'package.json': engines('>= 18.0.0') }, '>=18.0.0'],
  [{ '.nvmrc': '22.0.0', 'web/.nvmrc': '20.0.0' }, '20.0.0'],
  [{ '.nvmrc': '22.0.0', 'web/package.json': engines('>=18') }, '22.0.0'],
  [{ '.nvmrc': '22.0.0', 'web/package.json': engines('18.0.0') }, '18.0.0'],
  [{ '.nvmrc': 'lts/unknown' }, undefined],
  [{ '.nvmrc': '../node', 'package.json': { volta: { node: 'https://example.org/node.tgz' } } }, undefined],
];

const tested = { scripts: { test: 'node --test' } };
const MONOREPO = {
  'package.json': { workspaces: ['packages/*', 'examples/*', 'bench'], devDependencies: { mocha: '11' } },
  'packages/a/package.json': { name: 'a', dependencies: { b: '*' }, ...tested },
  'packages/a/esm/package.json': { type: 'module' },
  'packages/b/package.json': { name: 'b' },
  'packages/c/package.json': { name: 'c' },
  'examples/x/package.json': { name: 'x' },
  'bench/package.json': { name: 'bench' },
  'tools/package.json': { dependencies: { ms: '2', lib: 'file:../lib' } },
  'lib/package.json': { dependencies: { ms: '2' } },
  'other/package.json': { dependencies: { ms: '2' } },
  'other/package-lock.json': {},
};

function plan(focus: string) {
  const project = createProject(MONOREPO);
  const focused = { ...project, selected: selectPackages(project, focus) };
  return [findInstallFolders(focused), filterMembers(focused, '')];
}

suite('workspace / JavaScript pins and selection', () => {
  for (const [files, range] of PINS)
    test(`${JSON.stringify(files)} pins ${range}`, () =>
      assert.equal(findRuntimePin(createProject(files), 'node', 'web')?.range, range));

  test('a member with its own tests needs only its dependencies', () =>
    assert.deepEqual(plan('packages/a/esm/a.js'), [[''], ['packages/a', 'packages/b']]));

  test('tests that run from the root get all members, except benchmarks and examples', () =>
    assert.deepEqual(plan('packages/c/c.js'), [[''], ['packages/a', 'packages/b', 'packages/c']]));

  test('a project outside the workspace is installed with those that it links', () =>
    assert.deepEqual(plan('tools/a.js')[0], ['', 'lib', 'tools']));

  test('packages share an installation only if the same pins apply', () => {
    const select = (files: Files) =>
      ['b', 'c'].map((name) => String(selectPackages(createProject(files), `packages/${name}/a.js`)));
    assert.equal(new Set(select(MONOREPO)).size, 1);
    assert.equal(new Set(select({ ...MONOREPO, 'packages/c/.nvmrc': '20' })).size, 2);
  });
});
