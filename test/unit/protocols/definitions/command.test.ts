import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDefinitions } from '../../../../protocols/definitions/parse-definitions.ts';
import { COMMAND_NAMES } from '../../../../roles/policy/command-table.ts';

function listProblems(...settings: readonly string[]): string {
  const files = settings.map((each, at) => ({ name: `own-${at}.md`, text: `---\n${each}\n---\nExplain.\n` }));
  return parseDefinitions(files)
    .problems.map(({ text }) => text)
    .join('\n');
}

const CASES: readonly (readonly [settings: string, problem: RegExp])[] = [
  ['when: { command: release-notes2, repositories: acme/*, labels: bug }', /^$/],
  ['when: { command: explain, events: [pr_commented, review_commented] }', /^$/],
  ['when: { command: plan }\noutput: pull-request', /^$/],
  ...[...COMMAND_NAMES, 'approve'].map((name) => [`when: { command: ${name} }`, /is reserved/] as const),
  ...['/explain', 'Explain', 'two words', 'x'.repeat(33), '[a, b]'].map(
    (name) => [`when: { command: ${name} }`, /must be one word/] as const,
  ),
  ['when: { command: }', /./],
  ['when: { command: "" }', /./],
  ['when: { command: explain, events: pull_request }', /cannot be combined/],
  ['when: { command: explain, schedule: "0 8 * * MON" }', /cannot be combined/],
  ['when: { command: explain }\noutput: review', /starts no review/],
  ['when: { command: explain }\ntrust: [stranger]', /requires write permission/],
];

for (const [settings, problem] of CASES)
  test(`definitions / command / ${settings.replace('\n', ', ')}`, () => assert.match(listProblems(settings), problem));

test('definitions / command / a name is unique in a set', () => {
  assert.match(listProblems('when: { command: plan }', 'when: { command: plan }'), /own-0\.md also has plan/);
});
