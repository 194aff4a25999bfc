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

const LAYOUTS = [
  ['CRLF', 'a:\r\n  b:   1\r\nc: 2\r\n', { 'a.d': 3 }, 'a:\r\n  b:   1\r\n  d: 3\r\nc: 2\r\n'],
  ['four spaces', 'a:\n    b: 1\n\n# c\n', { 'a.d.e': '01' }, 'a:\n    b: 1\n    d:\n        e: "01"\n\n# c\n'],
  ['a list without indent', 'a:\n- x\nb: 1', { a: ['x', 'y'], c: ['z'] }, 'a:\n- x\n- y\nb: 1\nc:\n- z'],
  ['braces', 'a: {b: 1, c: 2} # one\n', { 'a.b': undefined, 'a.d': '#x' }, 'a: {c: 2, d: "#x"} # one\n'],
  ['an empty section', 'a: {} # one\nb: 1\n', { 'a.c': 1 }, 'a: # one\n  c: 1\nb: 1\n'],
  ['closing dashes', 'a: 1\n---\n', { b: 2 }, 'a: 1\nb: 2\n---\n'],
  [
    'an id without quotes',
    'notices:\n  channels:\n    - discord: 1234567890123456789\n',
    { 'notices.channels': [{ discord: '1234567890123456789' }, { slack: '#ops' }] },
    'notices:\n  channels:\n    - discord: 1234567890123456789\n    - slack: "#ops"\n',
  ],
] as const;

for (const [name, text, changes, expected] of LAYOUTS)
  test(`cli / init / editing YAML keeps every other byte: ${name}`, () => {
    assert.equal(editYaml(text, changes), expected);
  });

test('cli / init / an edit that would also change the users of an anchor is refused, and names one', () => {
  assert.throws(
    () => editYaml('ops: &oncall [ann]\nprod: *oncall\n', { ops: ['ann', 'bob'] }),
    /cannot change ops: prod\.1 would get an unintended value/,
  );
});
