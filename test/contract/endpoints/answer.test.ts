import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { pullRequestEvent } from '../../fakes/events.ts';
import { MemoryForge } from '../../fakes/memory-forge.ts';
import { send, startService } from './http-service.ts';
import { awaitEnd, bootWithService, offer } from './scene.ts';

const FINDING = { severity: 'high', title: 'Missing argument' };
const CHANGED = {
  path: 'lib/units.py',
  status: 'modified',
  additions: 1,
  deletions: 0,
  patch: '@@ -0,0 +1 @@\n+x = 1',
} as const;

async function review(t: TestContext, answer: object, files: Record<string, string> = {}) {
  const { url } = await startService(t, send({ analysis: '', findings: [], ...answer }));
  const forge = new MemoryForge({ files: { [CHANGED.path]: 'x = 1\n', ...files }, changed: [CHANGED] });
  const node = await bootWithService({ url }, 'when: pull_request', { forge });
  await offer(node, pullRequestEvent());
  return awaitEnd(node);
}

test('endpoint / answer / a finding outside the change keeps its place, if that file exists and is not excluded', async (t) => {
  const places = ['jobs/export.py', './jobs/report.py', 'units.py', 'absent.py', 'private/keys.py'];
  const findings = places.map((where, index) => ({ ...FINDING, where, line: index + 1 }));
  const files = Object.fromEntries(
    ['jobs/export.py', 'jobs/report.py', 'units.py', 'private/keys.py'].map((path) => [path, 'run()\n'.repeat(5)]),
  );
  const { result } = await review(
    t,
    { findings },
    { ...files, '.mindmesh.yaml': 'reviews:\n  paths: ["!private/"]\n' },
  );
  assert.deepEqual(
    result?.answer.findings.map(({ where, line }) => where && `${where}:${line}`),
    ['jobs/export.py:1', 'jobs/report.py:2', 'units.py:3', undefined, undefined],
  );
});

for (const [id, answer, message] of [
  ['an error', { error: 'cargo is not installed' }, /`error`: "cargo is not installed"/],
  ['only an error', { analysis: undefined, error: { code: 5 } }, /`error`: {"code":5}/],
  ['a misspelled field', { degarded: true }, /`degarded`.*`degraded`/],
  ['a field in another case', { Degraded: 'It crashed.', degraded: null }, /`Degraded`.*`degraded`/],
  ['a misspelled field of a finding', { findings: [FINDING, { ...FINDING, lnie: 3 }] }, /`findings.1.lnie`.*`line`/],
  ['a misspelled field of a proposal', { proposal: { title: 'A', text: 'B', manuel: 'C' } }, /`proposal.manuel`/],
] as const) {
  test(`endpoint / answer / ${id} fails the attempt, and is named`, async (t) => {
    assert.match((await review(t, answer)).error?.message ?? '', message);
  });
}

for (const [id, answer] of [
  ['a null error', { error: null, degarded: null }],
  ['an empty error', { error: '' }],
  ['an empty object as its error', { error: {} }],
  ['words of its own', { date: '2026-01-02', errors: 1, upgraded: [], tables: 2, model: 'small' }],
  ['a finding with words of its own', { findings: [{ ...FINDING, link: 'https://lint.test/F1', column: 2, end: 9 }] }],
  ['a similar word beside the known one', { findings: [{ ...FINDING, detail: 'A', details: { rule: 'F1' } }] }],
] as const) {
  test(`endpoint / answer / one with ${id} is accepted`, async (t) => {
    const { result, error } = await review(t, answer);
    assert.deepEqual([error, result?.read, result?.incomplete], [undefined, 'model', undefined]);
  });
}
