import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildResultNotice } from '../../../../operator/notices/messages/result-notice.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import type { Finding, Result } from '../../../../protocols/work/result.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { resultOf } from '../../../fakes/records.ts';

function render(answer: Partial<Result['answer']>, fields: Partial<Result> = { engine: 'model' }): string[] {
  const result = resultOf('The limit is too low.');
  return buildResultNotice(meshEvent(), { ...result, ...fields, answer: { ...result.answer, ...answer } }).text.split(
    '\n',
  );
}

test('notices / a result has its summary, the next steps, and its findings from the worst', () => {
  const findings: Finding[] = [
    { severity: 'low', title: 'Old image', detail: '' },
    { severity: 'high', title: 'OOMKilled', detail: 'exit 137', where: 'pod/api-1' },
  ];
  assert.deepEqual(render({ findings, recommendations: ['Raise it.'] }), [
    'The limit is too low.',
    'Next: Raise it.',
    '• high: OOMKilled (pod/api-1)',
    '    exit 137',
    '• low: Old image',
  ]);
});

test('notices / a long result keeps the worst finding and the first step, and counts the rest', () => {
  const minor: Finding = { severity: 'low', title: 'Minor', detail: 'word '.repeat(500) };
  const findings: Finding[] = [...Array(30).fill(minor), { ...minor, severity: 'critical' }];
  const lines = render({
    summary: 'word '.repeat(5_000),
    findings,
    recommendations: ['First.', 'Second.'],
    omitted: 4,
  });
  assert.ok(lines.join('\n').length < 3_700);
  assert.deepEqual(
    lines.filter((line) => !line.startsWith(' ')).map((line) => line.split(' ', 2).join(' ')),
    ['word word', 'Next: First.', '• critical:', '• low:', '• low:', '33 more'],
  );
});

test('notices / a result says first what was not done', () => {
  assert.equal(render({}, {})[0], 'Only fixed rules were applied; no model was used.');
  const incomplete = { state: 'not-done', cause: 'model' } as const;
  assert.equal(render({}, { incomplete })[0], 'Not done, because the model was not available.');
});

test('notices / a kubectl command names the cluster in which the alert was investigated, unless it may be for another', () => {
  const base = meshEvent();
  const event = { ...base, data: { alert: { name: 'Down', status: 'firing', summary: '', labels: {} } } } as MeshEvent;
  const plain = resultOf('It is down.');
  const answer = { ...plain.answer, findings: [], recommendations: ['Run `kubectl get pods`.', 'Wait.'] };
  const result: Result = { ...plain, general: 'triage-general', cluster: 'eu', engine: 'model', answer };
  const listSteps = (each: Result) => buildResultNotice(event, each).text.split('\n').slice(-2);
  assert.deepEqual(listSteps(result), ['Next, in cluster eu: Run `kubectl get pods`.', 'Next: Wait.']);
  assert.equal(listSteps({ ...result, change: { verdict: 'unconfirmed' } })[1], 'Next (unconfirmed): Wait.');
  const partial: Result = { ...result, incomplete: { state: 'partial', cause: 'text-only' } };
  assert.equal(listSteps(partial)[0], 'Next: Run `kubectl get pods`.');
  assert.equal(listSteps({ ...result, childTokens: 900 })[0], 'Next: Run `kubectl get pods`.');
  const formatStep = (step: string) => listSteps({ ...result, answer: { ...answer, recommendations: [step] } })[1];
  for (const step of [
    'In cluster us, run `kubectl get pods`.',
    'In us: `kubectl get pods`.',
    'Run `kubectl get pods` in the us cluster.',
    'Run `kubectl --context=us get pods`.',
  ])
    assert.equal(formatStep(step), `Next: ${step}`);
  assert.match(formatStep('Run `kubectl get clusterrole cluster-admin`.') ?? '', /^Next, in cluster eu: /);
});

test('notices / a result says what the model did not get', () => {
  assert.equal(render({}, { engine: 'model', caveats: ['It was truncated.'] })[1], 'It was truncated.');
});
