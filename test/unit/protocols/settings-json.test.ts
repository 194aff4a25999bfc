import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJsonObject } from '../../../protocols/settings/json.ts';

const SLIPS: readonly (readonly [secondLine: string, says: RegExp])[] = [
  ['"b": [1, 2],', /^line 2 has a trailing comma/],
  ['// the name\n"b": 1', /^line 2 has a comment/],
  ["'b': 1", /^line 2 .*single.*typographic/],
  ['"b": “x”', /^line 2 .*single.*typographic/],
  ['b: 1', /^line 2 .*unquoted word/],
  ['"b": True', /^line 2 .*unquoted word/],
  ['"b": "C:\\data"', /^line 2 has a string .* tab or \\/],
  ['\u00A0"b": 1', /^line 2 has a no-break space/],
  ['"b": 1\n"c": 2', /^line 2 is missing a comma/],
  ['"b": [1', /JSON.* line 3\b/],
];

for (const [line, says] of SLIPS) {
  test(`settings / json / ${JSON.stringify(line)} is named with its line`, () => {
    assert.throws(() => parseJsonObject(`{ "a": "it's // no slip, ]",\r\n${line}\r\n}`), { message: says });
  });
}
