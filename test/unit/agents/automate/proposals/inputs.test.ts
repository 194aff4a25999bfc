import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findUntrustedCall } from '../../../../../agents/automate/proposals/inputs.ts';

for (const [name, args, isTrusted] of [
  ['grep', '{}', true],
  ['list_commits', '{"from":"v1"}', false],
  ['line_history', '{}', false],
  ['list_issues', '{}', false],
  ['ask_general', '{}', false],
  ['a_later_tool', '{}', false],
] as const) {
  test(`proposal inputs / ${name} with ${args} is ${isTrusted ? 'trusted' : 'untrusted'}`, () => {
    assert.equal(findUntrustedCall([{ id: '1', name, arguments: args }]) === undefined, isTrusted);
  });
}
