import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Queries } from '../../operator/queries.ts';
import { listTasksAndReviews } from '../../operator/work/task-list.ts';
import { buildEventId, type EventId } from '../../protocols/ids.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';

const GENERAL = 'triage-general';

/** Starts a mesh whose only general runs two tasks for an hour, and has room for eight more. */
async function occupyWorker() {
  const mesh = new SimMesh();
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  await mesh.add('worker', { offers: [GENERAL] });
  await mesh.advance(3_000);
  let count = 0;
  const emit = async (subject: string) => {
    const event = pullRequestEvent();
    const data = { asked: { generals: [GENERAL] } };
    const id = await mesh.emit({ ...event, id: buildEventId('api', `event-${++count}`), kind: 'other', subject, data });
    await mesh.advance(2_000);
    return id;
  };
  const { behaviour } = mesh.general('worker');
  behaviour.durationMs = HOUR_MS;
  const running = [await emit('acme/app#1'), await emit('acme/app#2')];
  behaviour.isMute = true;
  const { boot, disk, runtime, card } = mesh.node('agg');
  const parts = { journal: boot.replica, tables: disk, roster: boot.roster, runtime, openEvents: () => 0 };
  const queries = new Queries({ self: card.peer }, parts);
  const show = async (id: EventId) => {
    const { items } = await listTasksAndReviews(
      { limit: 100 },
      { ...parts, describeQueue: await queries.loadQueues() },
    );
    const { state, note } = items.find(({ eventId }) => eventId === id) ?? assert.fail();
    assert.equal((await queries.explain(id)).tasks[0]?.fix, note && `The task is ${note}.`);
    return [state, note];
  };
  const [first, second] = running.map((id, index) => `queued behind ${id} (acme/app#${index + 1}) on worker`);
  return { mesh, emit, show, running, first, second, queries, replica: boot.replica };
}

test('queued tasks / an accepted task names the running task of its subject, or else the oldest', async () => {
  const { emit, show, running, first, second } = await occupyWorker();
  assert.deepEqual(await show(await emit('acme/app#3')), ['accepted', first]);
  assert.deepEqual(await show(await emit('acme/app#2')), ['accepted', second]);
  assert.deepEqual(await show(running[0] ?? assert.fail()), ['running', undefined]);
});

test('queued tasks / a task that waits for room names the earlier event of its subject, or else a running task', async (t) => {
  const { mesh, emit, show, first, queries, replica } = await occupyWorker();
  const earlier = await emit('acme/app#3');
  for (let number = 4; number <= 10; number++) await emit(`acme/app#${number}`);
  const [follower, other] = [await emit('acme/app#3'), await emit('acme/app#11')];
  assert.deepEqual(await show(follower), ['offered', `queued behind ${earlier} (acme/app#3) on worker`]);
  assert.deepEqual(await show(other), ['offered', first]);

  const read = t.mock.method(replica, 'read');
  const countReads = async () => {
    read.mock.resetCalls();
    await queries.loadQueues();
    return read.mock.callCount();
  };
  const before = await countReads();
  assert.ok(before > 0);
  for (let number = 12; number <= 20; number++) await emit(`acme/app#${number}`);
  assert.equal(await countReads(), before, 'no record of a waiting event is read');

  await mesh.crash('worker');
  await mesh.advance(20_000);
  assert.deepEqual(await show(other), ['offered', undefined]);
});
