import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  matchesPin,
  parseVersion,
  readToolPin,
} from '../../../../../../daemon/adapters/sandbox/workspace/packages/pins.ts';
import { compareVersions } from '../../../../../../lib/versions.ts';

test('pins / only a version number is taken, never an alias, a range, a path or a URL', () => {
  const versions = { 'v22.1.0\n': '22.1.0', '20.x': '20', 'go1.24': '1.24', 'temurin-21.0.2+13': '21.0.2' };
  for (const [text, version] of Object.entries(versions)) assert.equal(parseVersion(text), version);
  for (const text of [
    'lts/*',
    'latest',
    '>=20',
    'path:/opt/22',
    '../22',
    'ref:22',
    'https://a.example/22',
    '22;id',
    '',
  ])
    assert.equal(parseVersion(text), undefined, text);
});

test('pins / versions are compared and matched by their numbers', () => {
  assert.deepEqual(['1.10', '2', '1.9.1', '1.9'].sort(compareVersions), ['1.9', '1.9.1', '1.10', '2']);
  assert.equal(compareVersions('1.9', '1.9.0'), 0);
  const matching = ['3', '3.1', '3.11', '3.11.0', '3.11.1'].filter((pin) => matchesPin('3.11', pin));
  assert.deepEqual(matching, ['3', '3.11', '3.11.0']);
});

test('pins / the nearest file of mise or asdf that pins a tool applies', () => {
  const files: Record<string, string> = {
    '.tool-versions': '# nodejs 16\r\nnodejs 20.1.0 18.0.0 # two\r\ngolang 1.24.0\r\nrust path:/opt/rust\r\n',
    'web/mise.toml': '[tools]\nnode = ["22", "20"]\npython = { version = "3.12" }\n',
    'broken/mise.toml': '[tools',
  };
  const read = (folder: string, ...names: string[]) => readToolPin({ text: (path) => files[path] }, names, folder);
  assert.deepEqual(read('broken', 'node', 'nodejs'), { version: '20.1.0', path: '.tool-versions' });
  assert.deepEqual(read('web/app', 'node', 'nodejs'), { version: '22', path: 'web/mise.toml' });
  assert.deepEqual([read('web', 'python')?.version, read('web', 'golang')?.version], ['3.12', '1.24.0']);
  assert.deepEqual([read('', 'python'), read('', 'rust')], [undefined, undefined]);
});
