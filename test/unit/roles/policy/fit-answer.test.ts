import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Answer, Finding } from '../../../../protocols/work/result.ts';
import { fitAnswer } from '../../../../roles/policy/fit-answer.ts';

function answerOf(findings: Finding[]): Answer {
  return { summary: 'Read.', findings, recommendations: [], confidence: 1 };
}

function findingsOf(count: number, severity: Finding['severity'], detail = 'Here.'): Finding[] {
  return Array.from({ length: count }, (_, i) => ({ severity, title: `${severity} ${i}`, detail, where: 'src/a.ts' }));
}

test('policy / fit answer / the least severe findings are left out and counted; the rest keep their order', () => {
  const [info, low, critical] = [findingsOf(30, 'info'), findingsOf(90, 'low'), findingsOf(2, 'critical')];
  const fitted = fitAnswer(answerOf([...info, ...low, ...critical]));
  assert.deepEqual(fitted.findings, [...info.slice(0, 8), ...low, ...critical]);
  assert.equal(fitted.omitted, 22);
  assert.deepEqual(fitAnswer(fitted), fitted);
  assert.equal(fitAnswer({ ...fitted, findings: [...fitted.findings, ...critical] }).omitted, 24);
});

test('policy / fit answer / details of the least severe findings are cut before any finding is left out', () => {
  const detail = 'A long explanation. '.repeat(150);
  const fitted = fitAnswer(answerOf([...findingsOf(90, 'low', detail), ...findingsOf(10, 'high', detail)]));
  assert.equal(fitted.findings.length, 100);
  assert.ok(!('omitted' in fitted));
  assert.ok(fitted.findings.slice(90).every((finding) => finding.detail === detail));
  assert.match(fitted.findings[89]?.detail ?? '', /^A long explanation\..*…$/);
  assert.ok(Buffer.byteLength(JSON.stringify(fitted)) <= 128 * 1024);
});

test('policy / fit answer / findings that the record has no room for are counted too', () => {
  const wide = findingsOf(99, 'low', '漢'.repeat(500));
  const fitted = fitAnswer(answerOf([...wide, ...findingsOf(1, 'high')]));
  assert.ok(fitted.findings.length < 100);
  assert.equal(fitted.findings.length + (fitted.omitted ?? 0), 100);
  assert.equal(fitted.findings.at(-1)?.severity, 'high');
});

const LINES = 'const a = 1;\n'.repeat(1_000);
const CUTS = [
  { id: 'a suggestion is left out', detail: `Use:\n\`\`\`suggestion\n${LINES}\`\`\``, ends: /^Use:\n\n…$/ },
  { id: 'another block is closed', detail: `See:\n~~~js\n${LINES}~~~`, ends: /\nconst a = 1;\n~~~\n\n…$/ },
  { id: 'a character stays whole', detail: '🦀'.repeat(3_000), ends: /^(?:🦀)+…$/u },
];
for (const { id, detail, ends } of CUTS) {
  test(`policy / fit answer / where a detail is cut, ${id}`, () => {
    assert.match(fitAnswer(answerOf(findingsOf(1, 'high', detail))).findings[0]?.detail ?? '', ends);
  });
}
