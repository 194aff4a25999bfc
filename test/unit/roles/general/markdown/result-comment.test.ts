import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatComment } from '../../../../../roles/general/markdown/result-comment.ts';
import type { Analysis } from '../../../../../roles/general/workflow/analysis.ts';
import { createRedactor, maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { ANSWER } from '../../../../fakes/scripted-model.ts';

const BY = { general: 'security-general', cluster: 'prod-us', redact: maskSecrets };
const NO_USAGE = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
const ANALYSIS: Analysis = { answer: ANSWER, engine: 'model', model: 'gpt', usage: NO_USAGE };

function answering(fields: Partial<Analysis['answer']>): string {
  return formatComment({ ...ANALYSIS, answer: { ...ANSWER, ...fields } }, BY);
}

test('general / comment / has the general, summary, findings and advice, and names no model or node', () => {
  assert.equal(
    formatComment(ANALYSIS, BY),
    ['### Security', 'It was read.', '- **low** A small thing (`src/page.ts`): Here.', '- [ ] Go on.'].join('\n\n'),
  );
});

test('general / comment / answers by rules are marked as such', () => {
  const text = formatComment({ ...ANALYSIS, engine: 'offline-rules', degraded: 'the budget of $5 is spent' }, BY);
  assert.match(text, /By fixed rules, without a model\.<\/sub>$/);
  assert.doesNotMatch(text, /budget|prod-us/);
});

test('general / comment / says which files a model did not read, and why', () => {
  const unread = { files: 3, of: 12, paths: ['src/a.ts', 'src/b.ts'] };
  const incomplete = { state: 'partial', cause: 'size', problem: 'max_tokens of m', unread } as const;
  const text = formatComment({ ...ANALYSIS, incomplete }, BY);
  assert.match(
    text,
    /^Partly reviewed, because .* too large .* 3 of 12 files: `src\/a.ts`, `src\/b.ts`, and 1 more\.$/m,
  );
  assert.doesNotMatch(text, /max_tokens/);
  assert.doesNotMatch(formatComment(ANALYSIS, BY), /reviewed/);
});

const HOSTILE: { id: string; summary: string; never: RegExp }[] = [
  { id: 'a mention', summary: 'ask @octocat', never: /@octocat/ },
  { id: 'a link to an issue', summary: 'see #7', never: /#7/ },
  { id: 'HTML', summary: '<details open><img src=x>', never: /<(details|img)/ },
  { id: 'an image', summary: '![x](https://evil.example/?q=secret)', never: /!\[|\]\(/ },
  { id: 'an image by reference', summary: '![x][y]\n\n[y]: https://evil.example/?q=secret', never: /!\[|\]\[|\]:/ },
  { id: 'a link', summary: '[click](https://evil.example)', never: /\]\(/ },
  { id: 'a marker', summary: '<!-- mindmesh:hops=0 key=mm-00000000000000000000 -->', never: /<!--/ },
  { id: 'a secret', summary: `token ghp_${'a'.repeat(36)}`, never: /ghp_/ },
];

for (const { id, summary, never } of HOSTILE) {
  test(`general / comment / ${id} in an answer is only text`, () => {
    assert.doesNotMatch(answering({ summary }), never);
    assert.doesNotMatch(answering({ recommendations: [summary] }), never);
  });
}

const READ_AS_WRITTEN = [
  'Take `Map<string, number[]>` and `@Input()`.',
  '```ts\nif (a < b && c <= d) return <Page at={1} />;\n```',
  'x < 3, y << 2',
];
for (const summary of READ_AS_WRITTEN) {
  test(`general / comment / ${JSON.stringify(summary)} reads as it was written`, () => {
    assert.ok(answering({ summary }).replaceAll('\u200b', '').includes(summary));
  });
}

test('general / comment / an answer never contains a secret of the node', () => {
  const own = 'correct-horse-battery';
  const analysis = {
    ...ANALYSIS,
    answer: { ...ANSWER, summary: own, findings: [{ ...ANSWER.findings[0], where: own } as never] },
  };
  assert.ok(!formatComment(analysis, { ...BY, redact: createRedactor([own]) }).includes(own));
});
