import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterView } from '../../../../roles/orchestrator/cluster-view.ts';
import { EventFlow } from '../../../../roles/orchestrator/event-flow.ts';
import { EventWorker } from '../../../../roles/orchestrator/event-worker.ts';
import { OpenEvents } from '../../../../roles/orchestrator/open-events.ts';
import type { Planner } from '../../../../roles/orchestrator/planner.ts';
import { ActDeduplicator } from '../../../../roles/orchestrator/same-act.ts';
import type { TaskScheduler } from '../../../../roles/orchestrator/task/scheduler.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { settled } from '../../../fakes/manual-runtime.ts';
import { distributionRecord, eventId, eventRecord, settledRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const ID = eventId(1);

/** Returns the owner of a decided event while it reads the reviews of its pull request. */
async function reading() {
  const { replica, runtime, meter, peer } = await startedNode('owner');
  await replica.append(eventRecord(1));
  await replica.append(distributionRecord(1, [peerNamed('worker')]));
  const stored = { journal: replica, tables: replica.tables };
  const scheduled = new Set<string>();
  const scheduler: TaskScheduler = Object({
    update: ({ eventId: id }: { eventId: string }) => scheduled.add(id),
    drop: (id: string) => scheduled.delete(id),
    retry: () => {},
    wake: () => {},
  });
  const view = { owners: [peer], refresh: () => {}, openings: () => new Map() };
  const clusterView: ClusterView = Object(view);
  const read = Promise.withResolvers<undefined>();
  const advisers = [{ planLoad: () => () => read.promise }];
  const planner: Planner = Object({ needsOf: () => undefined });
  const events = new OpenEvents(stored);
  const parts = { ...stored, runtime, meter, events, scheduler, clusterView, planner, advisers };
  const deadlines = { deadlineMs: 60_000, waitingDeadlineMs: 60_000 };
  const worker = new EventWorker(deadlines, { ...parts, acts: new ActDeduplicator(stored) });
  const flow = new EventFlow({ self: peer, graceMs: 0 }, { ...parts, worker });
  flow.start();
  await settled();
  const finish = async () => {
    read.resolve(undefined);
    await settled();
    return [...scheduled];
  };
  return { replica, flow, view, finish };
}

test('orchestrator / event flow / the tasks of an event are scheduled once it has been read', async () => {
  const { finish } = await reading();
  assert.deepEqual(await finish(), [ID]);
});

test('orchestrator / event flow / not if it has ended meanwhile', async () => {
  const { replica, flow, finish } = await reading();
  await replica.append(settledRecord(1));
  flow.closeSettled([ID]);
  assert.deepEqual(await finish(), []);
});

test('orchestrator / event flow / not if it has got another owner meanwhile', async () => {
  const { flow, view, finish } = await reading();
  view.owners = [peerNamed('other')];
  flow.refresh();
  assert.deepEqual(await finish(), []);
});
