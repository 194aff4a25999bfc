import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '../../../../protocols/errors.ts';
import { buildEventId, buildSlotId } from '../../../../protocols/ids.ts';
import { HOUR_MS } from '../../../../protocols/time.ts';
import { REPOSITORY_TASK_TYPE } from '../../../../protocols/work/campaign.ts';
import { RUNNING_INTERVAL_MS } from '../../../../protocols/work/dispatch.ts';
import { TaskQueue } from '../../../../roles/general/tasks/queue.ts';
import { createNoteAnalysis } from '../../../../roles/general/workflow/analysis.ts';
import { RateLimit } from '../../../../roles/models/rate-limit.ts';
import { Spending } from '../../../../roles/models/spending.ts';
import { mergeRoutes } from '../../../../roles/orchestrator/routing/routes.ts';
import { detectBlockage } from '../../../../roles/policy/failure.ts';
import { AGEING_MS } from '../../../../roles/policy/priority.ts';
import { isBackgroundWork } from '../../../../roles/replica/queries/background-work.ts';
import { put } from '../../../../roles/replica/tables/projection.ts';
import { conversationRecord } from '../../../fakes/agent-records.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { bootGeneral, numberedOffer, OWNER, recordsOn } from '../../../fakes/general-node.ts';
import { countingMeter, ManualClock, manualRuntime } from '../../../fakes/manual-runtime.ts';
import { SimMesh } from '../../../fakes/sim-mesh.ts';

const { signal } = new AbortController();
const BRIEF = { general: 'bump', digest: 'd', textHash: 't', base: 'main' };

test("background / a person's review starts at once, however many drafts wait for theirs", async () => {
  const generals = ['security-general'];
  const mesh = new SimMesh({ routes: mergeRoutes([{ generals, priority: 'high' }], { defaults: false }) });
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('gen', { offers: generals });
  const { disk } = await mesh.add('orc');
  await mesh.advance(3_000);
  mesh.general('gen').behaviour.durationMs = 20_000;
  await mesh.append('gen', conversationRecord(1, { analysis: { brief: BRIEF } }));
  const key = `mm-${'a'.repeat(20)}`;
  await mesh.node('orc').boot.replica.note([put('developed_pulls', key, { subject: 'acme/app#7', textHash: 't' })]);
  const toPull = (number: number, body: string) =>
    pullRequestEvent(
      { number, body, draft: true },
      { id: buildEventId('github', `pull-${number}`), subject: `acme/app#${number}` },
    );
  const drafts = Array.from({ length: 20 }, (_, i) => toPull(100 + i, `<!-- mindmesh:hops=1 key=${key} -->`));
  assert.ok(drafts.every((draft) => isBackgroundWork(draft, disk)));
  for (const draft of drafts) await mesh.emit(draft);
  await mesh.advance(10_000);
  assert.equal(mesh.executions().length, 5);
  const id = await mesh.emit(toPull(8, 'By a person.'));
  await mesh.advance(1);
  assert.equal(mesh.executions(id).length, 1);
  for (const draft of drafts) assert.equal((await mesh.settle(draft.id)).distribution?.priority, 'low');
  assert.equal(mesh.executions().length, 21);
});

test('background / leaves a slot of the general free, and does not overtake by waiting', () => {
  let now = 0;
  const queue = new TaskQueue(new Map([['dev', 2]]), () => now);
  const toItem = (subject: string, isBackground = true) =>
    ({ general: 'dev', repository: 'acme/app', subject, number: 1, priority: 'low', isBackground }) as const;
  const [first, second, fix, proof] = [toItem('a'), toItem('b'), toItem('c', false), toItem('d', false)];
  assert.deepEqual([queue.beginAtOnce(first), queue.beginAtOnce(second)], [true, false]);
  queue.add(second);
  assert.equal(queue.next('dev'), undefined);
  now += 10 * AGEING_MS;
  for (const item of [fix, proof]) queue.add(item);
  assert.equal(queue.next('dev'), fix);
  queue.end(first);
  assert.equal(queue.next('dev'), proof);
  queue.end(fix);
  assert.equal(queue.next('dev'), second);
});

test("background / waits for the forge's quota without using an attempt, and blocks nothing", async () => {
  let scarce = 'acme/app';
  const { general, runtime, disk } = await bootGeneral({
    hasSpareQuota: (repository) => repository !== scarce,
    handler: async () => createNoteAnalysis('Done.'),
  });
  await general.start();
  const listDoneAfter = async (ms: number) => {
    await runtime.advance(ms);
    return (await recordsOn(disk)).flatMap((each) => (each.type === 'done' ? `${each.eventId} ${each.attempt}` : []));
  };
  for (const [i, repository] of ['acme/app', 'globex/app'].entries()) {
    const offer = numberedOffer(i);
    await general.offer(OWNER, { ...offer, event: { ...offer.event, type: REPOSITORY_TASK_TYPE, repository } });
  }
  await general.offer(OWNER, numberedOffer(2));
  const others = ['github:event-1 1', 'github:event-2 1'];
  assert.deepEqual([await listDoneAfter(1), await listDoneAfter(HOUR_MS)], [others, others]);
  scarce = '';
  assert.deepEqual(await listDoneAfter(RUNNING_INTERVAL_MS), [...others, 'github:event-0 1']);
});

test('background / leaves half of a rate limit', async () => {
  const clock = new ManualClock();
  const rate = new RateLimit({ name: 'model', perMinute: 4 }, manualRuntime({ clock }));
  const waits = Promise.all([1, 2, 3].map(() => rate.takeSpare(signal)));
  assert.deepEqual([await rate.take(0, signal), await rate.take(0, signal)], [0, 0]);
  await clock.advance(60_000);
  assert.deepEqual(await waits, [0, 0, 60_000]);
});

for (const [period, tokens] of [
  ['day', 500],
  ['month', 900],
] as const) {
  test(`background / leaves a part of the ${period}'s budget, and pauses no general`, async () => {
    const parts = { spentOf: () => ({ nanoUsd: 0, tokens }), runtime: manualRuntime(), meter: countingMeter() };
    const spending = new Spending({ [period]: { tokens: 1_000 }, generals: {}, repositories: {} }, parts);
    const spender = {
      eventId: buildEventId('github', '1'),
      slot: buildSlotId('bump'),
      general: 'bump',
      repository: '',
    };
    const reserve = (isBackground: boolean) =>
      spending.reserve({ ...spender, isBackground }, { nanoUsd: 0, tokens: 10 }, signal);
    await assert.rejects(reserve(true), (error) => hasCode(error, 'budget-exceeded') && !detectBlockage(error));
    await reserve(false);
  });
}
