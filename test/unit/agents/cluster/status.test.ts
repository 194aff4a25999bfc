import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeStatus } from '../../../../agents/cluster/status.ts';
import type { JsonObject } from '../../../../lib/json.ts';

const NOW = Date.parse('2026-03-10T12:00:00Z');
const WEEK_MINUTES = 7 * 24 * 60;
const ago = (minutes: number) => new Date(NOW - minutes * 60_000).toISOString();

/** Builds a status from conditions like `Ready=False Expired`, which changed some minutes ago. */
function report(minutes: number, ...texts: string[]) {
  const conditions = texts.map((text) => text.split(/[= ]/));
  return {
    conditions: conditions.map(([type, status, reason]) => ({
      type,
      status,
      reason,
      lastTransitionTime: ago(minutes),
    })),
  };
}

const down = report(10, 'Ready=False NoBackend');
const edited = (minutes: number) => ({ generation: 2, managedFields: [{ time: ago(minutes) }] });
const created = (minutes: number) => ({ creationTimestamp: ago(minutes) });

/** Each case has a status, and may have the other fields of its object. */
const CASES: Record<'proven' | 'unproven' | 'no failure', Record<string, readonly [JsonObject, JsonObject?]>> = {
  proven: {
    'an object that is not ready': [down],
    'a degraded object': [report(1, 'Available=True', 'Degraded=True')],
    'a condition without a status': [{ conditions: [{ type: 'FetchError' }] }],
    'a rollout after its deadline': [report(1, 'Progressing=False ProgressDeadlineExceeded')],
    'an error that is being retried': [report(1, 'Reconciling=True', 'Ready=False BuildFailed')],
    'an error of a new object': [report(1, 'Ready=False AccessDenied'), { metadata: created(1) }],
    'an error that keeps the generation stale': [
      { ...report(1, 'Ready=False BuildFailed'), observedGeneration: 1 },
      { metadata: edited(1) },
    ],
    'a generation that stays stale': [
      { ...report(90, 'Ready=False'), observedGeneration: 1 },
      { metadata: edited(90) },
    ],
    'a wait of two hours': [report(120, 'Ready=Unknown Progressing')],
    'a wait beyond its own timeout': [report(10, 'Ready=Unknown Progressing'), { spec: { timeout: '5m' } }],
    'a run that has just failed': [{ ...report(5, 'Succeeded=False Failed'), completionTime: ago(5) }],
    'a failure that has lasted a week': [report(WEEK_MINUTES, 'Ready=False Expired')],
    'a failure to pause': [report(1, 'PauseFailed=True')],
  },
  unproven: {
    'a word of failure in a state': [{ storage: { health: 'DISK_ERROR' } }],
    'a word of failure in an unknown condition': [report(1, 'Ready=True', 'Archiving=False ArchivingFailing')],
    'an error message': [{ errors: ['the quota is used up'] }],
    'a phase that stays pending': [{ phase: 'Pending' }, { metadata: created(120) }],
    'a run that failed hours ago': [{ ...report(180, 'Ready=False Failed'), completionTime: ago(180) }],
    'an old run without an end time': [report(WEEK_MINUTES, 'Succeeded=False Failed')],
    'a long run': [report(120, 'Succeeded=Unknown Running')],
  },
  'no failure': {
    'an empty status': [{}],
    'unknown conditions': [report(10, 'Ready=True', 'Active=False Idle', 'UpdateAvailable=False', 'Fallback=True')],
    'a negated word': [{ ...report(10, 'Degraded=False', 'Alerting=False NoRecentErrors'), state: 'NoErrors' }],
    'a suspended object': [down, { spec: { suspend: true } }],
    'a pause by annotation': [down, { metadata: { annotations: { 'example.com/paused': 'true' } } }],
    'a pause by condition': [report(10, 'Ready=False', 'Paused=True')],
    'a stopped object': [{ ...down, powerState: 'Stopped' }],
    'a finished object': [{ ...down, phase: 'Succeeded' }],
    'an object without replicas': [down, { spec: { replicas: 0 } }],
    'a new object': [{ ...report(1, 'Available=False Unavailable'), state: 'NotReady' }, { metadata: created(1) }],
    'a controller at work': [report(10, 'Ready=Unknown Progressing')],
    'a wait for a dependency': [report(10, 'Ready=False DependencyNotReady')],
    'an object that is being issued': [report(10, 'Ready=False DoesNotExist', 'Issuing=True')],
    'a wait within its own timeout': [report(120, 'Ready=Unknown Progressing'), { spec: { timeout: '3h0m0s' } }],
    'an error of the generation before': [
      { conditions: [{ ...report(600, 'Ready=False BuildFailed').conditions[0], observedGeneration: 1 }] },
      { metadata: edited(1) },
    ],
    'a run that failed last week': [{ phase: 'Failed', finishedAt: ago(WEEK_MINUTES) }],
    'a failure in the history': [{ history: [{ status: 'failed' }] }],
    'a copy of the specification': [
      { lastAppliedSpec: { state: 'Failed' }, applied: { errorMessage: 'call the desk' } },
      { spec: { page: { errorMessage: 'call the desk' } } },
    ],
  },
};

for (const [expected, cases] of Object.entries(CASES)) {
  test(`status / ${expected}`, () => {
    for (const [name, [status, rest]] of Object.entries(cases)) {
      const failure = judgeStatus({ metadata: created(30), status, ...rest }, NOW);
      assert.equal(failure ? (failure.isProven ? 'proven' : 'unproven') : 'no failure', expected, name);
    }
  });
}

test('status / only the failing parts are shown, the proven one first and with its start', () => {
  const refused = { ...report(12, 'Accepted=False NotAllowed').conditions[0], message: 'no listener', input: 'secret' };
  const status = {
    ...report(90, 'Ready=True'),
    token: 'secret',
    sync: { phase: 'Failed', message: 'no route' },
    parents: [{ conditions: [refused] }, { conditions: [refused] }],
  };
  assert.deepEqual(judgeStatus({ status }, NOW), {
    isProven: true,
    text: 'parents Accepted=False (NotAllowed: no listener), sync.phase Failed (no route)',
    since: NOW - 12 * 60_000,
  });
});

test('status / a huge, deep or malformed status gives a short text', () => {
  const deep = Array.from({ length: 20_000 }).reduce<JsonObject>((next) => ({ next }), {});
  const members = Array.from({ length: 20_000 }, (_, at) => ({ state: 'Failed', message: `${at} `.repeat(200) }));
  const conditions = [null, 'Ready', { type: {}, status: [] }, ...down.conditions];
  const failure = judgeStatus({ spec: deep, status: { deep, members, conditions } }, NOW);
  assert.match(failure?.text ?? '', /^Ready=False \(NoBackend\), members\.state Failed .{100,900}$/);
});
