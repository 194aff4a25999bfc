import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatLineComment,
  formatReviewSummary,
  type SummaryFacts,
} from '../../../../../agents/review/publishing/summary.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { HEADS, knownRemark } from '../../../../fakes/reviews.ts';

const FACTS: SummaryFacts = {
  open: [],
  settled: [],
  head: HEADS[1],
  repositoryUrl: 'https://github.com/acme/app',
  redact: maskSecrets,
  titles: new Map([
    ['security-general', 'Security'],
    ['code-review-general', 'Code review'],
  ]),
  gaps: [],
  hasComplete: true,
  omitted: 0,
};

test('review / summary / invites no command if no node may be there to answer it', () => {
  const text = formatReviewSummary({ ...FACTS, open: [], settled: [], isStandalone: true });
  assert.match(text, /<sub>Commit `2222222`\.<\/sub>$/);
});

test('review / summary / starts with the number of remarks, and a verdict, then lists them by severity', () => {
  const whole = knownRemark({
    severity: 'medium',
    title: 'Two changes in one',
    detail: 'Split it.',
    by: ['code-review-general'],
  });
  const { path: _path, line: _line, ...about } = whole;
  const text = formatReviewSummary({
    ...FACTS,
    open: [knownRemark({ posted: 'on its line', by: ['security-general', 'code-review-general'] }), about],
    settled: [knownRemark({ isSettled: true })],
    gaps: [{ title: 'Code review', text: 'Not reviewed yet.', isPartial: false, needsNotice: false }],
  });
  assert.equal(
    text.replace(/\n\n<!-- remarks=.*$/, ''),
    [
      '### 2 findings, 1 serious · partly reviewed',
      '**Verdict:** Check the serious findings before merging.',
      '> Code review: Not reviewed yet.',
      `- **high** Compares with == ([\`src/login.ts:2\`](https://github.com/acme/app/blob/${HEADS[0]}/src/login.ts#L2)) <sub>\`F-aaaaaa\`, Security, Code review</sub> <!-- remark=aaaaaa -->\n- **medium** Two changes in one: Split it. <sub>\`F-aaaaaa\`, Code review</sub> <!-- remark=aaaaaa -->`,
      '1 earlier finding is addressed.',
      'Push a fix for each serious finding. If an inline comment is wrong, a team member can resolve its thread. A maintainer can dismiss a finding with `/mindmesh override F-aaaaaa REASON`.',
      '<sub>Commit `2222222`. A maintainer can comment `/mindmesh review` for another review.</sub>',
    ].join('\n\n'),
  );
});

test('review / summary / says that all is settled, and marks answers by rules', () => {
  assert.match(
    formatReviewSummary({ ...FACTS, settled: [knownRemark({ isSettled: true })] }),
    /^### All findings are addressed\n\n<sub>/,
  );
  const byRules = formatReviewSummary({ ...FACTS, open: [knownRemark({ isByRules: true })] });
  assert.match(byRules, /, Security \(fixed rules, without a model\)<\/sub>/);
});

test('review / summary / of many remarks the less serious are folded', () => {
  const open = Array.from({ length: 14 }, (_, i) => knownRemark({ id: `0000${10 + i}`, title: `Number ${i}` }));
  const text = formatReviewSummary({ ...FACTS, open });
  assert.match(text, /Number 9.*\n\n<details><summary>4 more<\/summary>\n\n.*Number 10/);
});

test('review / summary / serious findings beyond the limit of an answer are counted, and not called less severe', () => {
  const open = Array.from({ length: 100 }, (_, i) => knownRemark({ severity: 'high', title: `Number ${i}` }));
  const text = formatReviewSummary({ ...FACTS, open, omitted: 100 });
  assert.match(text, /^### 100 serious findings · 100 more omitted\n/);
  assert.match(text, /^Omitted to fit the size limit: 100 more findings\./m);
  assert.doesNotMatch(text, /less severe/i);
});

test('review / summary / one that is too long loses details before remarks, and says how many remarks it lost', () => {
  const remarks = (length: number) =>
    Array.from({ length }, (_, i) =>
      knownRemark({ title: `Number ${i}`, detail: '価格が違います。'.repeat(480), by: [`general-${i % 5}`] }),
    );
  const wordy = formatReviewSummary({ ...FACTS, open: remarks(50) });
  assert.equal(wordy.match(/Number \d+: 価格/g)?.length, 50);
  const many = formatReviewSummary({ ...FACTS, open: remarks(600) });
  assert.equal(many.match(/^- \S+ Number \d+/gm)?.length, 150);
  assert.match(many, /^Omitted to fit the size limit: 450 more findings\./m);
  for (const text of [wordy, many]) assert.ok(Buffer.byteLength(text) < 60_000);
});

test('review / summary / a link leads to the line, whatever its file is called', () => {
  const open = [knownRemark({ path: 'app/(shop)/a b#1.ts' })];
  assert.match(formatReviewSummary({ ...FACTS, open }), /\/blob\/1{40}\/app\/%28shop%29\/a%20b%231\.ts#L2\)\)/);
});

const HOSTILE = [
  { id: 'a mention', text: '@octocat', never: /@octocat/ },
  { id: 'HTML', text: '<img src=x>', never: /<img/ },
  { id: 'a link', text: '[click](https://evil.example)', never: /\]\(https:\/\/evil/ },
  { id: 'a marker', text: '<!-- mindmesh:hops=0 key=mm-00000000000000000000 -->', never: /<!-- mindmesh/ },
  { id: 'a secret', text: `ghp_${'a'.repeat(36)}`, never: /ghp_/ },
];
for (const { id, text, never } of HOSTILE) {
  test(`review / summary / ${id} of a model is only text`, () => {
    const remark = knownRemark({ title: text, detail: text });
    assert.doesNotMatch(formatReviewSummary({ ...FACTS, open: [remark] }), never);
    assert.doesNotMatch(formatLineComment(remark, FACTS), never);
  });
}
