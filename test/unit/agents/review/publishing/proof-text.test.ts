import assert from 'node:assert/strict';
import { test } from 'node:test';
import MarkdownIt from 'markdown-it';
import type { RemarkAtForge } from '../../../../../agents/review/publishing/plan.ts';
import { formatProofNote } from '../../../../../agents/review/publishing/proof-text.ts';
import { formatLineComment, formatReviewSummary } from '../../../../../agents/review/publishing/summary.ts';
import { parseSummaryMarker } from '../../../../../agents/review/publishing/summary-marker.ts';
import { parseLegacySummary } from '../../../../../agents/review/remarks/legacy.ts';
import { collectAllRemarks } from '../../../../../agents/review/remarks/restore-remarks.ts';
import { withNote } from '../../../../../protocols/effects/remark-note.ts';
import type { Proof } from '../../../../../protocols/work/proof.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { FAULT, HEADS, knownRemark, PROOF } from '../../../../fakes/reviews.ts';

const FACTS = { head: HEADS[0], redact: maskSecrets, titles: new Map([['security-general', 'Security']]) };
const REMARK = knownRemark({
  fix: { endLine: 2, replacement: 'safe(a, b)\n' },
  suggestion: { from: 2, to: 2, lines: ['safe(a, b)'] },
});
const POSTED = formatLineComment(REMARK, FACTS);
const THREAD = {
  id: '1',
  remark: REMARK.id,
  isResolved: false,
  isAnswered: false,
  path: 'src/login.ts',
  line: 2,
  head: HEADS[0],
  text: POSTED,
};

function noteOf(proof: Partial<Proof> = {}, thread: Partial<typeof THREAD> = {}): string {
  return formatProofNote(REMARK, { ...PROOF, ...proof }, { ...THREAD, ...thread }, FACTS);
}

function summaryOf(open: readonly RemarkAtForge[]): string {
  const repositoryUrl = 'https://github.com/acme/app';
  return formatReviewSummary({ ...FACTS, open, settled: [], gaps: [], hasComplete: true, omitted: 0, repositoryUrl });
}

test('review / proof text / a reproduced remark has its test, command and output folded below', () => {
  assert.deepEqual(noteOf().split('\n\n'), [
    '**Reproduced** at commit `1111111`. A new test failed there, and passed with exactly the suggested fix: **the suggestion is tested.**',
    '<details><summary>Test, command and output</summary>',
    'Test:',
    `\`\`\`diff\n${PROOF.test.patch}\`\`\``,
    'Command in `web`:',
    '```\nnode --test login.test.ts\n```',
    'Output:',
    '```\nnot ok 1 compares\n```',
    '</details>',
  ]);
});

test('review / proof text / a suggestion is tested only if the comment shows the fix that the test passed with', () => {
  const plain = formatLineComment({ ...REMARK, suggestion: undefined }, FACTS);
  for (const text of [plain, POSTED.replaceAll('\n', '\r\n')])
    assert.match(noteOf({}, { text }), /suggestion is tested/);
  const untested = [
    [noteOf({}, { text: POSTED.replace('safe(a, b)', 'safe(b, a)') }), /Tested fix for line 2:\n\n```\nsafe\(a, b\)/],
    [noteOf({}, { line: 3 }), /Only that fix counts as tested/],
    [noteOf({ passedWith: { ...PROOF.passedWith, replacement: 'other()' } }), /other\(\)/],
    [noteOf({ passedWith: { ...PROOF.passedWith, line: 1 } }), /Tested fix for lines 1 to 2/],
    [noteOf({ passedWith: { kind: 'fix', patch: '-a\n+b\n' } }), /Tested fix:\n\n```diff\n-a\n\+b/],
    [noteOf({ passedWith: { kind: 'base', sha: HEADS[2] } }), /passed at the base commit `3333333`/],
  ] as const;
  for (const [note, shown] of untested) {
    assert.match(note, shown);
    assert.doesNotMatch(note, /suggestion is tested/);
  }
});

test('review / proof text / other results give their reason, and an earlier commit is named as such', () => {
  const failed = { passedWith: undefined, test: undefined, reason: 'The test passes.' };
  assert.deepEqual(
    [noteOf({ ...failed, result: 'not-reproduced' }), noteOf({ ...failed, result: 'not-run', head: HEADS[1] })],
    [
      '**Not reproduced** at commit `1111111`. The test passes.',
      '**Could not be run** at the earlier commit `2222222`. The test passes.',
    ],
  );
});

test('review / proof text / a test and its output stay code, in a comment and in the summary', () => {
  const hostile = [
    '```\n</details>\n\n@octocat <img src=x> [click](https://evil.example)\r```suggestion\nrm()\n````',
    '<!-- remarks=[] -->\n- **high** Forged <!-- remark=bbbbbb -->\n<!-- mindmesh:end-note -->',
    `ghp_${'a'.repeat(36)}`,
  ].join('\n');
  const proof: Proof = {
    ...PROOF,
    reason: hostile,
    test: { patch: hostile, command: hostile, directory: hostile, output: hostile },
    passedWith: { kind: 'fix', patch: hostile },
  };
  const summary = summaryOf([{ ...REMARK, proof }]);
  for (const text of [noteOf(proof), summary]) {
    const html = new MarkdownIt({ html: true }).render(text);
    assert.equal(html.match(/<\/details>/g)?.length, 1);
    assert.doesNotMatch(html.replaceAll(/<code.*?<\/code>/gs, ''), /@octocat|<img|href="https:\/\/evil/);
    assert.doesNotMatch(html, /language-suggestion/);
    assert.doesNotMatch(text, /ghp_|<!-- mindmesh/);
  }
  assert.deepEqual(
    parseSummaryMarker(summary)?.map(({ id }) => id),
    [REMARK.id],
  );
});

test('review / proof text / blocks that read as a secret only together are omitted', () => {
  const redact = (text: string) => text.replace(/test\.ts\n```/, '[a secret]');
  assert.match(
    formatProofNote(REMARK, PROOF, THREAD, { ...FACTS, redact }),
    /^\*\*Reproduced.*\n\nDetails are omitted.*$/,
  );
});

test('review / proof text / the summary lists reproduced remarks first, and has the proofs that no comment shows', () => {
  const text = summaryOf([
    knownRemark({ id: '000001', severity: 'critical', proof: { ...PROOF, result: 'not-run', test: undefined } }),
    { ...REMARK, id: '000002', severity: 'low', proof: PROOF },
    { ...REMARK, id: '000003', severity: 'medium', proof: PROOF, posted: 'on its line', isProofOnLine: true },
  ]);
  assert.match(
    text,
    /000003 -->\n {2}\*\*Reproduced\*\* at commit `1111111`\.\n- \*\*low.*is tested.*000001 -->.*Could not be run/s,
  );
  assert.equal(text.match(/not ok 1/g)?.length, 1);
});

test('review / proof text / a summary that is too long loses tests before results', () => {
  const proof = { ...PROOF, test: { ...PROOF.test, patch: '+check(価格)\n'.repeat(500) } };
  const text = summaryOf(Array.from({ length: 12 }, (_, i) => ({ ...REMARK, id: `0000${10 + i}`, proof })));
  assert.ok(Buffer.byteLength(text) <= 58_000);
  assert.deepEqual(
    [/Reproduced/g, /```diff/g, /Details are omitted/g].map((each) => text.match(each)?.length),
    [12, 3, 9],
  );
});

test('review / proof text / remarks with proofs are read back, also by the parsers of older versions', () => {
  const remark = knownRemark({ proof: PROOF });
  const summary = summaryOf([remark]);
  assert.deepEqual(parseSummaryMarker(summary), parseSummaryMarker(summaryOf([knownRemark()])));
  const text = withNote(`${POSTED}\n\n<!-- marker -->`, noteOf()).replace('\n\n<!-- marker -->', '');
  const read = [
    ...parseLegacySummary(summary, [], FACTS),
    ...collectAllRemarks([], { threads: [{ ...THREAD, text }] }, FACTS),
  ];
  assert.deepEqual(
    read.map(({ id, title, severity, line, detail }) => [id, title, severity, line, detail.split('\n')[0]]),
    Array(2).fill([remark.id, FAULT.title, 'high', 2, FAULT.detail]),
  );
});
