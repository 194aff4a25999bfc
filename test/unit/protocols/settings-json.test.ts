import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { parseJsonObject } from '../../../protocols/settings/json.ts';

const MISTAKES: readonly (readonly [secondLine: string, says: RegExp])[] = [
  ['"b": [1, 2],', /line 3, column 1: Expected double-quoted property name$/],
  ['"b": [1, 2,]', /line 2, column 12: Unexpected character$/],
  ['// the name\n"b": 1', /line 2, column 1: /],
  ['"b": “x”', /line 2, column 6: Unexpected character$/],
  ['"b": hunter2', /line 2, column 6: Unexpected character$/],
  ['"b": trve', /line 2, column 8: Unexpected character$/],
  ['"b": "C:\\data"', /line 2, column 10: Bad escaped character$/],
  ['"b": 1\n"c": 2', /line 3, column 1: Expected ',' or '}'/],
  ['"b": 1 }', /line 3, column 1: Unexpected non-whitespace character after JSON$/],
  ['"b": \0', /UTF-16 without a byte order mark/],
];

for (const [line, says] of MISTAKES) {
  test(`settings / json / ${JSON.stringify(line)} is reported, and the file is not quoted`, () => {
    const parse = () => parseJsonObject(`{ "a": "hunter2",\r\n${line}\r\n}`);
    assert.throws(parse, { message: says });
    assert.throws(parse, (error) => !inspect(error).includes('ter2'));
  });
}

test('settings / json / a truncated file is reported at its end', () => {
  assert.throws(() => parseJsonObject('{\n"a": ['), { message: /line 2, column 7: Unexpected end/ });
});
