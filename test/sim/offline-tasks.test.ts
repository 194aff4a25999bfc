import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tasksRendering } from '../../daemon/commands/cli/commands/work/tasks-view.ts';
import { PLAIN } from '../../daemon/commands/cli/output/paint.ts';
import { renderTask } from '../../daemon/commands/cli/views/task.ts';
import { Queries } from '../../operator/queries.ts';
import { buildTaskLines } from '../../operator/work/task-lines.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';

const REVIEWER = 'code-review-general';

/** Starts a task on `worker`, which never finishes it. */
async function startTask() {
  const mesh = new SimMesh();
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  await mesh.add('worker', { offers: [REVIEWER] });
  await mesh.advance(3_000);
  mesh.general('worker').behaviour.isMute = true;
  const event = pullRequestEvent();
  const id = await mesh.emit({ ...event, data: { ...event.data, asked: { generals: [REVIEWER] } } });
  await mesh.advance(2_000);
  const { boot, disk, runtime, card } = mesh.node('agg');
  const parts = { journal: boot.replica, tables: disk, roster: boot.roster, runtime, openEvents: () => 0 };
  const queries = new Queries({ self: card.peer }, parts);
  const show = async () => {
    const lines = buildTaskLines(await mesh.story(id), queries.describeWait, queries.findOfflineHolder);
    const [task = assert.fail()] = (await queries.explain(id)).tasks;
    const display = { paint: PLAIN, width: 80, wide: false, now: runtime.wall() };
    return {
      line: lines[0],
      task,
      tasks: tasksRendering.table(lines, display),
      explain: renderTask(task, {}, display),
    };
  };
  return { mesh, id, runtime, show };
}

test('offline tasks / a task says that its node is offline, and has moved by the time that it names', async () => {
  const { mesh, id, runtime, show } = await startTask();
  const before = await show();
  assert.doesNotMatch(before.tasks + before.explain, /offline/);
  await mesh.crash('worker');
  await mesh.advance(20_000);
  const { line, task, tasks, explain } = await show();
  assert.deepEqual([line?.state, line?.note, line?.offline], [before.line?.state, 'worker is offline', task.offline]);
  assert.match(tasks, /^worker is offline: its work moves to another node within 7\d s/m);
  assert.match(explain, /worker is offline: the task moves to another node within 7\d s/);

  await mesh.advance((task.offline?.leaseEndsAt ?? 0) - runtime.wall());
  assert.match((await show()).tasks, /another node as soon as one can take it/);
  await mesh.add('spare', { offers: [REVIEWER] });
  await mesh.settle(id, 10_000);
  assert.equal((await show()).task.offline, undefined);
});

test('offline tasks / the note ends when the node is reachable again', async () => {
  const { mesh, show } = await startTask();
  mesh.cut('worker');
  await mesh.advance(20_000);
  assert.equal((await show()).task.offline?.nodeName, 'worker');
  await mesh.mend('worker');
  await mesh.advance(6_000);
  assert.equal((await show()).task.offline, undefined);
});

test('offline tasks / the countdown includes the lease that a restarted orchestrator grants', async () => {
  const { mesh, id, runtime, show } = await startTask();
  await mesh.crash('worker');
  await mesh.advance(120_000);
  await mesh.crash('orc');
  await mesh.restart('orc');
  await mesh.add('spare', { offers: [REVIEWER] });
  await mesh.advance(60_000);
  const { task, tasks } = await show();
  assert.match(tasks, /its work moves to another node within 3\d s/);
  await mesh.advance((task.offline?.leaseEndsAt ?? 0) - runtime.wall());
  await mesh.settle(id, 10_000);
  assert.equal((await show()).task.offline, undefined);
});
