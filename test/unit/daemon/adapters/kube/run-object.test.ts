import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRunManifest, buildStatusPatch, RunObjectSchema } from '../../../../../daemon/adapters/kube/run-object.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import { RunTaskSchema } from '../../../../../protocols/work/run.ts';
import type { RunResourceStatus } from '../../../../../roles/ports/runs/run-resources.ts';
import { runNamed } from '../../../../fakes/runs.ts';

const repositories = {
  repositoryUrl: 'https://github.com/acme/api',
  docsRepositoryUrl: 'https://github.com/acme/specs',
};
const spec = { taskId: 7, service: 'api', githubUser: 'ada', ...repositories };
const task = RunTaskSchema.parse({
  kind: 'code',
  spec: { ...spec, contextVersion: 3, promptModification: 'Be brief.' },
});
const now = Date.parse('2026-01-31T10:00:00Z');

/** The status as the cluster stores it: without the cleared fields. */
const written = (change: object | undefined) =>
  Object.fromEntries(Object.entries(change ?? {}).filter(([, value]) => value !== null));

test('kube / run object / the status shows the inputs of the agent and is written only when it changes', () => {
  const run = runNamed('r');
  const common = { eventId: buildEventId('test', '1'), run, task, attempt: 2, conditions: [] };
  const shown: RunResourceStatus = { ...common, phase: 'Running', message: 'At work.', job: `${run}-2` };
  const manifest = buildRunManifest(run, shown);
  const placed = { namespace: 'runs', uid: 'u', resourceVersion: '1', creationTimestamp: '2026-01-31T09:00:00Z' };
  const object = (status: object) =>
    RunObjectSchema.parse({ ...manifest, metadata: { ...manifest.metadata, ...placed }, status });
  const times = { now, keepMs: 60_000 };
  const status = Object(buildStatusPatch(shown, object({}), times));
  const { contextVersion, promptModification, promptMode, retryCount, jobName, sessionId } = status;
  assert.deepEqual([contextVersion, promptModification, promptMode], [3, 'Be brief.', 'append']);
  assert.deepEqual([retryCount, jobName], [1, `${run}-2`]);
  assert.match(sessionId, /^[0-9a-f]{8}-[0-9a-f]{4}-4/);
  assert.equal(buildStatusPatch(shown, object(written(status)), { ...times, now: now + 1 }), undefined);

  const ended: RunResourceStatus = { ...shown, phase: 'Succeeded', message: 'Done.', endedAt: now };
  const done = written(buildStatusPatch(ended, object(written(status)), times));
  assert.deepEqual([done.finishedAt, done.expireAt], ['2026-01-31T10:00:00.000Z', '2026-01-31T10:01:00.000Z']);
  const cleared = { ...ended, isCleared: true };
  const later = { ...times, now: now + 70_000 };
  const clean = written(buildStatusPatch(cleared, object(done), later));
  assert.equal(clean.cleanupCompletedAt, '2026-01-31T10:01:10.000Z');
  assert.equal(buildStatusPatch(cleared, object(clean), { ...later, now: later.now + 1 }), undefined);
  const { expireAt, ...ofOlderSchema } = done;
  assert.equal(buildStatusPatch(cleared, object(ofOlderSchema), later), undefined, 'the cluster would drop it again');
});
