import assert from 'node:assert/strict';
import { test } from 'node:test';
import { truncateBody, truncateCheckSummary } from '../../../../../../daemon/adapters/forges/shared/truncate.ts';

const LONG = 'code\n'.repeat(20_000);

for (const cut of [truncateBody, truncateCheckSummary]) {
  test(`github / ${cut.name} / leaves a text that fits, and never splits a character`, () => {
    assert.equal(cut('```\n価格🙂'), '```\n価格🙂');
    for (const lead of ['', 'a', 'ab', 'abc'])
      assert.match(cut(lead + '🙂'.repeat(40_000)), /^\w*🙂+\n\n… \(truncated\)$/u);
  });

  test(`github / ${cut.name} / closes only a code block that the cut leaves open`, () => {
    assert.match(cut(`\`\`\`\`md\n\`\`\`\n${LONG}`), /\n````\n\n… \(truncated\)$/);
    assert.doesNotMatch(cut(`~~~\n~~~\n\`\`\`a\`\`\`\n${LONG}`).slice(-20), /[`~]/);
  });
}

test('github / cutText / never makes prose of a code span, whose mentions are not defused', () => {
  const start = 'word '.repeat(11_990);
  assert.equal(truncateBody(`${start}\`@octocat ${'and more '.repeat(20)}\``), `${start.trimEnd()}\n\n… (truncated)`);
});
