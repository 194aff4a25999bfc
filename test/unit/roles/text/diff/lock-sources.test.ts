import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { judgeLockFile } from '../../../../../roles/text/diff/lock-sources.ts';

const toJson = (value: object) => JSON.stringify(value, null, 2);
const NPM = 'https://registry.npmjs.org/tiny/-/tiny-1.0.0.tgz';
const CRATES = 'registry+https://github.com/rust-lang/crates.io-index';
const WHEEL = 'https://files.pythonhosted.org/packages/ab/cd/0f1e2d/tiny-1.0.0-py3-none-any.whl';
const ZIP = `https://api.github.com/repos/acme/tiny/zipball/${'a'.repeat(40)}`;

interface Format {
  readonly path: string;
  /** Returns a lock file in which version 1.0.0 of the package `tiny` comes from a source. */
  readonly write: (source: string) => string;
  readonly usual: string;
  readonly foreign: readonly string[];
}

const withHost = (url: string) => url.replace(/\/\/[^/]+/, '//downloads.example');
const NPM_SOURCES = {
  usual: NPM,
  foreign: [
    withHost(NPM),
    NPM.replaceAll('tiny', 'other'),
    NPM.replace('/tiny/', '/@other/tiny/'),
    NPM.replace('.org', '.org.example'),
    NPM.replace('https', 'http'),
    `${NPM}/../../../other/-/other-1.0.0.tgz`,
    'git+ssh://git@github.com/other/tiny.git#abcdef1',
  ],
};
const writeNpm = (entry: object, more = {}) => toJson({ packages: { 'node_modules/tiny': entry, ...more } });

const FORMATS: readonly Format[] = [
  {
    path: 'web/package-lock.json',
    write: (resolved) => writeNpm({ version: '1.0.0', resolved, funding: { url: 'https://give.example/1.0.0' } }),
    ...NPM_SOURCES,
  },
  {
    path: 'npm-shrinkwrap.json',
    write: (resolved) =>
      toJson({ dependencies: { outer: { dependencies: { tiny: { version: '1.0.0', resolved } } } } }),
    ...NPM_SOURCES,
  },
  {
    path: 'yarn.lock',
    write: (url) =>
      `tiny@^1.0.0, tiny@~1.0.0:\n  version "1.0.0"\n  resolved "${url}"\n  dependencies:\n    url "^1.0.0"\n`,
    ...NPM_SOURCES,
  },
  {
    path: 'berry/yarn.lock',
    write: (source) => `"tiny@npm:^1.0.0":\n  version: 1.0.0\n  resolution: "${source}"\n  checksum: 10/1.0.0\n`,
    usual: 'tiny@npm:1.0.0',
    foreign: [
      'other@npm:1.0.0',
      `tiny@${withHost(NPM)}`,
      'tiny@npm:1.0.0::__archiveUrl=https%3A%2F%2Fdownloads.example',
    ],
  },
  {
    path: 'pnpm-lock.yaml',
    write: (more) => `packages:\n\n  tiny@1.0.0:\n    resolution: {integrity: sha512-a/b==${more}\n`,
    usual: '}',
    foreign: [`, tarball: ${withHost(NPM)}}`, '}\n    dependencies:\n      left: other@1.0.0'],
  },
  {
    path: 'Cargo.lock',
    write: (source) => `[[package]]\nname = "tiny"\nversion = "1.0.0"\nsource = "${source}"\n`,
    usual: CRATES,
    foreign: [withHost(CRATES), 'git+https://github.com/other/tiny#abcdef1'],
  },
  {
    path: 'poetry.lock',
    write: (more) => `[[package]]\nname = "tiny"\ndescription = "See https://docs.example/1.0.0"\n${more}`,
    usual: '',
    foreign: ['[package.source]\ntype = "legacy"\nurl = "https://downloads.example/simple"\n'],
  },
  {
    path: 'uv.lock',
    write: (url) =>
      `[[package]]\nname = "tiny"\nsource = { registry = "https://pypi.org/simple" }\nwheels = [\n    { url = "${url}" },\n]\n`,
    usual: WHEEL,
    foreign: [withHost(WHEEL), WHEEL.replace('tiny', 'tiny_other')],
  },
  {
    path: 'Pipfile.lock',
    write: (url) => toJson({ _meta: { sources: [{ url }] }, default: { tiny: { version: '==1.0.0' } } }),
    usual: 'https://pypi.org/simple',
    foreign: ['https://downloads.example/simple'],
  },
  {
    path: 'Gemfile.lock',
    write: (remote) => `GEM\n  remote: ${remote}\n  specs:\n    tiny (1.0.0)\n`,
    usual: 'https://rubygems.org/',
    foreign: ['https://downloads.example/'],
  },
  {
    path: 'composer.lock',
    write: (url) =>
      toJson({ packages: [{ name: 'acme/tiny', dist: { url }, homepage: 'https://docs.example/1.0.0' }] }),
    usual: ZIP,
    foreign: [withHost(ZIP), ZIP.replace('acme', 'other')],
  },
  { path: 'go.sum', write: () => 'example.com/tiny v1.0.0/go.mod h1:a/b=\n', usual: '', foreign: [] },
];

for (const { path, write, usual, foreign } of FORMATS) {
  test(`lock sources / ${path}: an update is usual, and another host or package is foreign`, () => {
    const before = write(usual);
    const updated = before.replaceAll('1.0.0', '1.2.0').replace('a'.repeat(40), 'b'.repeat(40));
    assert.equal(judgeLockFile(path, before, updated).is, 'usual');
    for (const source of foreign) assert.equal(judgeLockFile(path, before, write(source)).is, 'foreign', source);
  });
}

const PRIVATE = NPM.replace('registry.npmjs.org', 'npm.acme.example/all');
const withOther = (url: string) => ({ 'node_modules/other': { resolved: url.replaceAll('tiny', 'other') } });
const NPM_CHANGES: readonly (readonly [name: string, after: string, verdict: string])[] = [
  ['a new package from the public registry', writeNpm({ resolved: PRIVATE }, withOther(NPM)), 'usual'],
  ['a new package from the registry in use', writeNpm({ resolved: PRIVATE }, withOther(PRIVATE)), 'usual'],
  ['a new package from another host', writeNpm({ resolved: PRIVATE }, withOther(withHost(NPM))), 'foreign'],
  ['a private package from the public registry', writeNpm({ resolved: NPM }), 'foreign'],
  ['an alias', writeNpm({ name: 'other', resolved: PRIVATE.replaceAll('tiny', 'other') }), 'foreign'],
  ['an alias without an address', writeNpm({ name: 'other', version: '1.0.0' }), 'unclear'],
  ['an address in place of a version', writeNpm({ version: withHost(NPM) }), 'foreign'],
  ['escapes', writeNpm({ resolved: withHost(NPM) }).replaceAll('/', '\\u002f'), 'foreign'],
  ['a file of the repository', writeNpm({ resolved: 'file:logo.png' }), 'unclear'],
];
for (const [name, after, verdict] of NPM_CHANGES) {
  test(`lock sources / ${name} is ${verdict}`, () => {
    assert.equal(judgeLockFile('package-lock.json', writeNpm({ resolved: PRIVATE }), after).is, verdict);
  });
}

const writeAlias = (alias: string, address: string) => ({
  'package-lock.json': JSON.stringify({
    packages: {
      'node_modules/user': { dependencies: { [alias]: 'npm:tiny@^1.0.0' } },
      [`node_modules/${alias}`]: { name: 'tiny', resolved: address },
    },
  }),
  'yarn.lock': `"${alias}@npm:tiny@^1.0.0", tiny@^1.0.0:\n  resolved "${address}"\n\nuser@1:\n  dependencies:\n    ${alias} "npm:tiny@^1.0.0"\n`,
  'berry/yarn.lock': `"${alias}@npm:tiny@^1.0.0":\n  resolution: "${address}"\n\n"user@npm:1":\n  dependencies:\n    ${alias}: "npm:tiny@^1.0.0"\n`,
  'pnpm-lock.yaml': `packages:\n  tiny@1.0.0:\n    resolution: {tarball: ${address}}\nsnapshots:\n  user@1.0.0:\n    dependencies:\n      ${alias}: tiny@1.0.0\n`,
});
const ALIASES = [
  ['tiny-cjs', NPM, 'usual'],
  ['tiny-18', NPM, 'usual'],
  ['tiny-cjs', withHost(NPM), 'foreign'],
  ['tiny-router', NPM, 'foreign'],
  ['other-cjs', NPM, 'foreign'],
] as const;
for (const [alias, address, verdict] of ALIASES) {
  test(`lock sources / the alias ${alias} of ${address} is ${verdict}`, () => {
    for (const [path, text] of Object.entries(writeAlias(alias, address)))
      assert.equal(judgeLockFile(path, '', text).is, verdict, path);
  });
}

test('lock sources / an alias cannot replace a package of its name', () => {
  const before = JSON.stringify({
    packages: { 'node_modules/tiny-8': { resolved: NPM.replaceAll('tiny', 'tiny-8') } },
  });
  assert.equal(
    judgeLockFile('package-lock.json', before, writeAlias('tiny-8', NPM)['package-lock.json']).is,
    'foreign',
  );
});

test('lock sources / syntax that could hide an address, and an unknown format, are unclear', () => {
  assert.equal(judgeLockFile('pnpm-lock.yaml', '', 'packages:\n  a@1.0.0:\n    "\\x74arball": x\n').is, 'unclear');
  assert.equal(judgeLockFile('go.sum', '', 'a v1 h1:b=\n').is, 'usual');
  assert.equal(judgeLockFile('flake.lock', '', '{}').is, 'unclear');
});

test('lock sources / finds one foreign address in the lock file of this project', () => {
  const text = readFileSync(new URL('../../../../../package-lock.json', import.meta.url), 'utf8');
  const changed = text.replace('"node_modules/zod": {', `$&"resolved": "${withHost(NPM).replaceAll('tiny', 'zod')}",`);
  assert.equal(judgeLockFile('package-lock.json', text, text).is, 'usual');
  assert.equal(judgeLockFile('package-lock.json', text, changed).is, 'foreign');
});
