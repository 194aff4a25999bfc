import assert from 'node:assert/strict';
import { test } from 'node:test';
import MarkdownIt from 'markdown-it';
import { toReport } from '../../../../../../daemon/commands/cli/views/reports/reports.ts';
import type { LocalReviewView, ReviewFinding } from '../../../../../../protocols/api/review.ts';
import { computeDigest } from '../../../../../../protocols/ids.ts';

const RULE = 'code-review-general';

function findingAt(line: number, more: Partial<ReviewFinding> = {}): ReviewFinding {
  const code = { firstLine: line, lines: ['  return a == b;'] };
  const text = { title: 'Loose comparison', detail: 'It converts\ntypes.\n\nUse `===`.' };
  const place = { path: 'src/login.ts', isInChange: true, line, code };
  return { id: 'a1', kind: 'defect', severity: 'high', generals: [RULE], engine: 'model', ...text, ...place, ...more };
}

function report(format: string, ...findings: readonly ReviewFinding[]) {
  const view: LocalReviewView = {
    ...{ state: 'complete', verdict: '', advice: [], generals: [], notes: [], durationMs: 0 },
    findings,
    change: { kind: 'commits', name: '', repository: '', files: 2, additions: 2, deletions: 0, mainPath: 'main.ts' },
    usage: { calls: 0, promptTokens: 0, completionTokens: 0, costUsd: 0, models: [], unpriced: [] },
  };
  return JSON.parse(JSON.stringify(toReport(view, format)));
}

function listFingerprints(...findings: readonly ReviewFinding[]): string[] {
  const results: { partialFingerprints: Record<string, string> }[] = report('sarif', ...findings).runs[0].results;
  const issues: { fingerprint: string }[] = report('codequality', ...findings);
  const fingerprints = issues.map(({ fingerprint }) => fingerprint);
  assert.deepEqual(
    results.map(({ partialFingerprints }) => partialFingerprints['mindmesh/v1']),
    fingerprints,
  );
  return fingerprints;
}

test('cli / reports / fingerprints differ on identical lines, on one line, and without a line', () => {
  const vague = findingAt(1, { path: undefined, isInChange: false, line: undefined, code: undefined });
  const findings = [findingAt(2), findingAt(9), findingAt(9, { title: 'Timing' }), findingAt(30), vague, { ...vague }];
  assert.equal(new Set(listFingerprints(...findings)).size, findings.length);
});

test('cli / reports / fingerprints survive moved lines, other words and severities, and a suggested test', () => {
  const [first, second] = listFingerprints(findingAt(2), findingAt(9));
  const reworded = { title: 'Use ===', detail: '', severity: 'low' } as const;
  const later = listFingerprints(findingAt(19), findingAt(12, reworded), findingAt(3, { kind: 'test' }));
  assert.deepEqual(later.slice(0, 2), [second, first]);
});

test('cli / reports / a finding without a twin keeps the fingerprint that was released', () => {
  assert.deepEqual(listFingerprints(findingAt(2)), [computeDigest([RULE, 'src/login.ts', 'return a == b;'], 32)]);
});

test('cli / reports / rdjson suggests a replacement or a deletion of whole lines', () => {
  const findings = [findingAt(2, { endLine: 3, replacement: 'a\nb' }), findingAt(7, { replacement: '' }), findingAt(9)];
  const [replaced, deleted, plain] = report('rdjson', ...findings).diagnostics;
  const range = { start: { line: 2 }, end: { line: 3 } };
  assert.deepEqual(replaced, {
    message: 'Loose comparison\n\nIt converts\ntypes.\n\nUse `===`.',
    location: { path: 'src/login.ts', range },
    severity: 'ERROR',
    code: { value: RULE },
    suggestions: [{ range, text: 'a\nb' }],
  });
  assert.deepEqual(deleted.suggestions, [{ range: { start: { line: 7 }, end: { line: 7 } }, text: '' }]);
  assert.deepEqual(plain.suggestions, []);
});

test('cli / reports / an rdjson message has no mention, image, command or unchecked suggestion', () => {
  const detail = 'Ask @all ![a](http://127.0.0.1/a) \ud800\n/merge\n::error::x\n\n```suggestion\n// keep\n```';
  const [{ message }] = report('rdjson', findingAt(2, { title: '/approve', detail })).diagnostics;
  assert.doesNotMatch(message, /@all|!\[|\]\(|^\/\w|^::|suggestion/m);
  assert.match(message, /^\/\/ keep$/m);
  assert.ok(message.isWellFormed());
});

test('cli / reports / an rdjson message shows code unchanged, but starts no line with a command', () => {
  const toMessage = (code: string): string =>
    report('rdjson', findingAt(2, { detail: `- Run:\n\n\`\`\`sh\n${code}\`\`\`` })).diagnostics[0].message;
  assert.match(toMessage('/usr/bin/env node\n'), /^\/usr\/bin\/env node$/m);
  const code = '/merge\n\n  indented\n/label ~a\n';
  const message = toMessage(code);
  assert.doesNotMatch(message, /^\//m);
  assert.equal(new MarkdownIt().parse(message, {}).find(({ type }) => type === 'fence')?.content, code);
});

test('cli / reports / Code Quality has the fields that GitLab requires, and is a list even if empty', () => {
  const [{ fingerprint, ...issue }] = report('codequality', findingAt(2));
  assert.match(fingerprint, /^[0-9a-f]{32}$/);
  assert.deepEqual(issue, {
    type: 'issue',
    check_name: RULE,
    description: 'Loose comparison: It converts types.',
    content: { body: 'It converts\ntypes.\n\nUse `===`.' },
    severity: 'critical',
    location: { path: 'src/login.ts', lines: { begin: 2, end: 2 } },
  });
  assert.deepEqual(report('codequality'), []);
});

test('cli / reports / a finding outside the change is put on the main file, and a suggested test is no error', () => {
  const outside = findingAt(40, { path: 'old.ts', isInChange: false, code: undefined, kind: 'test', detail: '' });
  const [{ description, severity, location }] = report('codequality', outside);
  assert.deepEqual(
    [description, severity, location],
    ['Loose comparison (old.ts:40)', 'info', { path: 'main.ts', lines: { begin: 1, end: 1 } }],
  );
  assert.equal(report('rdjson', outside).diagnostics[0].severity, 'INFO');
});

test('cli / reports / show the result of a proof, which does not change the fingerprint', () => {
  const suggestion = { kind: 'suggestion', line: 2, endLine: 2, replacement: 'a' } as const;
  const reproduced = { result: 'reproduced', reason: '' } as const;
  const tested = findingAt(2, { replacement: 'a', proof: { ...reproduced, passedWith: suggestion } });
  const untested = findingAt(3, { replacement: 'a', proof: { ...reproduced, passedWith: { kind: 'fix', patch: '' } } });
  const notRun = findingAt(4, { proof: { result: 'not-run', reason: 'The repository has no tests.' } });
  const [first, second, third] = report('rdjson', tested, untested, notRun).diagnostics;
  assert.match(first.message, /^Loose comparison \(reproduced\)\n.*passes with the suggestion\.$/s);
  assert.match(second.message, /\(reproduced\).*fails on this code\.$/s);
  assert.match(third.message, /\(could not be run\).*has no tests\.$/s);
  assert.match(report('codequality', tested)[0].description, /^Loose comparison \(reproduced\): /);
  assert.equal(report('sarif', notRun).runs[0].results[0].properties.proof, 'not-run');
  const observed = findingAt(2, {
    replacement: 'a',
    proof: { result: 'not-reproduced', atBase: 'failed', reason: '' },
  });
  const [{ message, properties }] = report('sarif', observed).runs[0].results;
  assert.match(message.text, /\(behaviour observed\)/);
  assert.deepEqual([properties.proof, properties.proofAtBase], ['not-reproduced', 'failed']);
  assert.deepEqual(listFingerprints(tested), listFingerprints(findingAt(2)));
});
