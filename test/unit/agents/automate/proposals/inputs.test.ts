import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findUntrustedCall } from '../../../../../agents/automate/proposals/inputs.ts';
import { trackFailedReads } from '../../../../../agents/review/default-workflow/unchecked.ts';

for (const [name, args, isTrusted] of [
  ['grep', '{}', true],
  ['list_commits', '{"from":"v1"}', true],
  ['list_commits', '{"to":"v2"}', true],
  ['list_issues', '{}', false],
  ['ask_general', '{}', false],
  ['a_later_tool', '{}', false],
] as const) {
  test(`proposal inputs / ${name} with ${args} is ${isTrusted ? 'trusted' : 'untrusted'}`, () => {
    assert.equal(findUntrustedCall([{ id: '1', name, arguments: args }]) === undefined, isTrusted);
  });
}

test('proposal inputs / a failed read counts until its tool succeeds, and a missing file does not', () => {
  const calls = [
    { tool: 'grep', outcome: 'refused', isFailure: true },
    { tool: 'read_file', outcome: 'refused' },
    { tool: 'list_paths', outcome: 'failed' },
    { tool: 'list_paths', outcome: 'done' },
  ];
  const actions = calls.map((payload) => ({ type: 'tool', name: 'call', payload }));
  assert.deepEqual(Object.keys(trackFailedReads({}, actions)), ['grep']);
});
