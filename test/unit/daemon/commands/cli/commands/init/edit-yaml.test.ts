import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { editYaml } from '../../../../../../../daemon/commands/cli/commands/init/edit-yaml.ts';

const CASES = [
  ['an empty file', '', { 'a.b': 0 }, { a: { b: 0 } }],
  ['only comments', '# one\n', { 'a.b': 'on' }, { a: { b: 'on' } }],
  ['blank sections', 'a: # one\n  # two\nc:\n', { 'a.b': 1 }, { a: { b: 1 }, c: null }],
  ['a replaced value', 'a: { b: off } # one\nc: 1 # two\n', { 'a.b': 'on', c: 2 }, { a: { b: 'on' }, c: 2 }],
  ['a longer list', 'a:\n  - x # one\n', { a: ['x', 'y'] }, { a: ['x', 'y'] }],
  ['an alias', 'a: &x { b: 1 }\nc: *x\n', { 'c.b': 2 }, { a: { b: 1 }, c: { b: 2 } }],
  ['a removed key', 'a: { b: 1, c: "010" }\n', { 'a.b': undefined }, { a: { c: '010' } }],
] as const;

for (const [name, text, changes, expected] of CASES) {
  test(`cli / init / editing YAML keeps other keys and comments: ${name}`, () => {
    const edited = editYaml(text, changes);
    assert.deepEqual(parse(edited), expected);
    assert.deepEqual(edited.match(/# \w+/g), text.match(/# \w+/g));
  });
}

test('cli / init / YAML in which no value changes keeps its layout', () => {
  const text = 'a:\n     b:   1\n';
  assert.equal(editYaml(text, { 'a.b': 1, 'c.d': undefined }), text);
});
