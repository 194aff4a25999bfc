import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import { MAX_QUEUED_TASKS, WAKE_BATCH } from '../../roles/orchestrator/awaited-generals.ts';
import type { OrchestratorOptions } from '../../roles/orchestrator/orchestrator.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { eventAbout } from '../fakes/sim-orchestration.ts';

const ROUTES = mergeRoutes(
  [
    { name: 'urgent', match: { repository: 'acme/urgent' }, generals: ['triage'], priority: 'high' },
    { name: 'rest', generals: ['triage'], priority: 'normal' },
  ],
  { defaults: false },
);
/** More than wake while the general is full. */
const BACKLOG = MAX_QUEUED_TASKS + 3 * WAKE_BATCH;
const TASK_MS = 10_000;

const ordinary = (count: number) => Array.from({ length: count }, (_, i) => eventAbout(`acme/app#${i}`));
const urgent = (subject: string) => eventAbout(subject, { repository: 'acme/urgent' });

/** Stores the events while no node offers their general, and then starts one. */
async function returnTo(events: readonly MeshEvent[], options: Partial<OrchestratorOptions> = {}) {
  const mesh = new SimMesh({ routes: ROUTES, ...options });
  const { boot, runtime } = await mesh.add('orc', { roles: ['orchestrator'] });
  await mesh.advance(3_000);
  const at = Math.round(runtime.wall());
  await Promise.all(events.map((event) => boot.replica.append({ type: 'event', at, event })));
  await mesh.advance(1_000);
  const revised: string[] = [];
  boot.replica.onCommit((entries) => {
    for (const { decoded } of entries) {
      if (decoded.ok && decoded.record.type === 'distribution' && decoded.record.revision > 0)
        revised.push(decoded.record.eventId);
    }
  });
  const { boot: general } = await mesh.add('gen', { roles: ['general'], offers: ['triage-general'] });
  general.general.behaviour.durationMs = TASK_MS;
  await mesh.advance(900);
  const started = () => general.general.executions.map(({ eventId }) => eventId);
  return { mesh, revised, started };
}

test('backlog / a general that returns causes the same work, however many events wait', async () => {
  const [small, large] = [await returnTo(ordinary(BACKLOG)), await returnTo(ordinary(2 * BACKLOG))];
  assert.ok(small.started().length > 0);
  assert.ok(small.revised.length < BACKLOG, `${small.revised.length} events were decided again`);
  assert.equal(large.revised.length, small.revised.length);
});

test('backlog / the other events wake as room appears, and each runs once, in the order of arrival', async () => {
  const events = ordinary(BACKLOG);
  const { mesh, started } = await returnTo(events);
  mesh.general('gen').behaviour.durationMs = 100;
  await mesh.until('all are settled', () => mesh.orchestrator('orc').stats().open === 0, 2 * MINUTE_MS);
  assert.deepEqual(started().toSorted(), events.map(({ id }) => id).toSorted());
  assert.ok(started().indexOf(events[BACKLOG - 1]?.id ?? assert.fail()) >= BACKLOG - WAKE_BATCH);
});

test('backlog / it shrinks while new events keep the queue of the general full', async () => {
  const { mesh, revised, started } = await returnTo(ordinary(BACKLOG));
  mesh.general('gen').behaviour.durationMs = 100;
  const { boot, runtime } = mesh.node('orc');
  const fresh = Array.from({ length: 2 * MAX_QUEUED_TASKS }, (_, i) => eventAbout(`acme/new#${i}`));
  const at = Math.round(runtime.wall());
  await Promise.all(fresh.map((event) => boot.replica.append({ type: 'event', at, event })));
  await mesh.until('the first new event starts', () => started().includes(fresh[0]?.id ?? assert.fail()), MINUTE_MS);
  assert.equal(revised.length, BACKLOG);
});

test('backlog / an urgent event goes first, whether it waited last or is new', async () => {
  const [waited, fresh] = [urgent('acme/urgent#1'), urgent('acme/urgent#2')];
  const { mesh, started } = await returnTo([...ordinary(BACKLOG), waited]);
  assert.equal(started()[0], waited.id);
  const before = started().length;
  await mesh.emit(fresh, 'orc');
  await mesh.advance(TASK_MS);
  assert.equal(started()[before], fresh.id);
});

test('backlog / a new event wakes the earlier events of its subject, and runs after them (W2)', async () => {
  const earlier = [eventAbout('acme/app#last'), eventAbout('acme/app#last')];
  const { mesh, revised, started } = await returnTo([...ordinary(BACKLOG), ...earlier]);
  const fresh = urgent('acme/app#last');
  const ids = [...earlier, fresh].map(({ id }) => id);
  assert.ok(!ids.some((id) => revised.includes(id)));
  await mesh.emit(fresh, 'orc');
  await mesh.advance(3 * TASK_MS);
  assert.deepEqual(
    started().filter((id) => ids.includes(id)),
    ids,
  );
});

test('backlog / an event that is not woken before its deadline gets its task, because the general is there', async () => {
  const { mesh, revised } = await returnTo(ordinary(BACKLOG), { waitingDeadlineMs: 5_000 });
  await mesh.advance(5_000);
  assert.equal(revised.length, BACKLOG);
  assert.deepEqual(await mesh.node('orc').disk.range('dead'), []);
});
