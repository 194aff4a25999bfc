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
