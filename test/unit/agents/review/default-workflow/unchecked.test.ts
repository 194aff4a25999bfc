import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noteUnreadSources } from '../../../../../agents/review/default-workflow/unchecked.ts';
import type { CallResult } from '../../../../../agents/runtime/loop/act.ts';

const read = (name: string, args: string, outcome: CallResult['outcome'] = 'done'): CallResult => ({
  call: { id: '1', name, arguments: args },
  outcome,
  text: args,
  isUnreadable: outcome === 'failed',
});
const failed = read('list_issues', '{"query":"a"}', 'failed');
const binary = read('read_file', '{"path":"a.bin"}', 'failed');

const CASES: [string, CallResult[][], CallResult[]][] = [
  ['an invalid pattern', [[read('grep', '{"pattern":"("}', 'refused')]], []],
  ['a failed read', [[failed]], [failed]],
  ['data from another tool', [[failed], [read('list_pulls', failed.call.arguments)]], [failed]],
  ['data from the same tool', [[failed], [read('list_issues', '')]], []],
  ['data from the same tool in the same turn', [[failed, read('list_issues', '')]], [failed]],
  ['a refusal of the same tool', [[failed], [read('list_issues', '', 'refused')]], [failed]],
  ['data from another file', [[binary], [read('read_file', '{"path":"b.ts"}')]], [binary]],
  ['data from the same file', [[binary], [read('read_file', '{"path":"a.bin","toLine":50}')]], []],
];
for (const [id, turns, missing] of CASES) {
  test(`unchecked / the sources that are unread after ${id}`, () => {
    assert.deepEqual(
      Object.values(turns.reduce(noteUnreadSources, {})),
      missing.map(({ call, text }) => `${call.name}: ${text}`),
    );
  });
}

test('unchecked / the error of a result that failed in part omits its data', () => {
  const text = 'The search failed.\n<<<ISSUES 1\n#1 a\nISSUES 1>>>';
  const failures = noteUnreadSources({}, [{ ...failed, outcome: 'done', text }]);
  assert.deepEqual(Object.values(failures), ['list_issues: The search failed.']);
});
