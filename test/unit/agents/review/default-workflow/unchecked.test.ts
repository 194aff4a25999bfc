import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trackFailedReads } from '../../../../../agents/review/default-workflow/unchecked.ts';
import type { CallResult } from '../../../../../agents/runtime/loop/act.ts';

const read = (name: string, args: string, needs?: CallResult['needs']): CallResult => ({
  call: { id: '1', name, arguments: args },
  outcome: needs ? 'refused' : 'done',
  text: args,
  needs: needs ?? 'nothing',
});
const failed = read('list_issues', '{"query":"a","state":"open"}', 'retry');
const invalid = read('grep', '{"pattern":"("}', 'correction');
const unavailable = read('search_code', '{"query":"tax"}', 'alternative');
const alsoInvalid = read('grep', '{"pattern":"["}', 'correction');
const tooLong = read('read_file', '{"path":"a.ts"}', 'excerpt');
const absent = read('read_file', '{"path":"absent.ts"}', 'nothing');

const CASES: [string, CallResult[][], CallResult[]][] = [
  ['a failed read', [[failed]], [failed]],
  ['another query', [[failed], [read('list_issues', '{"query":"b","state":"open"}')]], [failed]],
  ['another tool', [[failed], [read('list_pulls', failed.call.arguments)]], [failed]],
  ['the same call', [[failed], [read('list_issues', '{"state": "open", "label": null, "query": "a"}')]], []],
  ['the same call without arguments', [[read('list_paths', '', 'retry')], [read('list_paths', '{}')]], []],
  ['an invalid pattern', [[invalid]], [invalid]],
  ['an invalid pattern beside a valid one', [[invalid, read('grep', '{"pattern":"a"}')]], [invalid]],
  ['an invalid pattern and another tool', [[invalid], [read('list_paths', '')]], [invalid]],
  ['an unavailable search', [[unavailable]], [unavailable]],
  ['an unavailable search and another tool', [[unavailable], [read('list_paths', '')]], []],
  ['an invalid pattern and a failed read', [[invalid], [failed]], [invalid, failed]],
  ['a corrected pattern', [[invalid], [read('grep', '{"pattern":"a"}')]], []],
  ['a missing file', [[absent]], []],
  ['an unavailable search and a missing file', [[unavailable], [absent]], [unavailable]],
  ['an invalid pattern and a missing path', [[invalid], [read('grep', '{"path":"absent"}', 'nothing')]], [invalid]],
  ['one of two patterns was corrected', [[invalid, alsoInvalid], [read('grep', '{"pattern":"a"}')]], [alsoInvalid]],
  ['a pattern was corrected at the second attempt', [[invalid], [alsoInvalid], [read('grep', '{"pattern":"a"}')]], []],
  ['a long file and another file', [[tooLong], [read('read_file', '{"path":"b.ts"}')]], [tooLong]],
  ['a long file and some of its lines', [[tooLong], [read('read_file', '{"path":"a.ts","toLine":50}')]], []],
  ['a deferred call that was then corrected', [[{ ...invalid, needs: 'retry' }], [invalid], [read('grep', '')]], []],
];
for (const [id, turns, missing] of CASES) {
  test(`unchecked / the reads that are missing after ${id}`, () => {
    assert.deepEqual(
      Object.values(turns.reduce(trackFailedReads, {})),
      missing.map(({ call, text }) => `${call.name}: ${text}`),
    );
  });
}

test('unchecked / the error of a result that failed in part omits its data', () => {
  const text = 'The search did not cover all files.\n<<<MATCHES 1\na.ts:1: a\nMATCHES 1>>>';
  const failures = trackFailedReads({}, [{ ...invalid, outcome: 'done', text }]);
  assert.deepEqual(Object.values(failures), ['grep: The search did not cover all files.']);
});
