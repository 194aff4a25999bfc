import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countTransitions } from '../../../../../daemon/node/telemetry/transitions.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { RUN_PHASES } from '../../../../../protocols/work/run.ts';
import { TASK_STATES } from '../../../../../protocols/work/task-states.ts';
import { sessionOrderRecord } from '../../../../fakes/agent-records.ts';
import { acceptedRecord, distributionRecord, doneRecord, runRequestedRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { waitFor } from '../../../../support/wait-for.ts';

async function countingNode() {
  const { replica, disk, runtime, meter } = await startedNode('a');
  countTransitions({ journal: replica, tables: disk, runtime, meter });
  return {
    replica,
    tasks: () => TASK_STATES.map((state) => meter.total('mindmesh_task_transitions_total', { state })),
    runs: () => RUN_PHASES.map((phase) => meter.total('mindmesh_run_transitions_total', { phase })),
  };
}

test('node / transitions / a task is counted in each of its states, and a repeated decision only for what it adds', async () => {
  const { replica, tasks } = await countingNode();
  const first = distributionRecord(1, []);
  await replica.append(first);
  await replica.append(acceptedRecord(1, { attempt: 1 }));
  await replica.append(doneRecord(1));
  assert.deepEqual(tasks(), [1, 1, 1, 0, 1, 0, 0]);
  const added = { slot: buildSlotId('triage-general'), general: 'triage-general', candidates: [] };
  await replica.append({ ...first, revision: 1, slots: [...first.slots, added] });
  await waitFor('the new task', () => tasks()[0] === 2);
});

test('node / transitions / a pause suspends the run of the session, if it has one', async () => {
  const { replica, runs } = await countingNode();
  await replica.append(runRequestedRecord(1));
  await replica.append(sessionOrderRecord(1));
  await replica.append(sessionOrderRecord(2));
  assert.deepEqual(runs(), [0, 1, 0, 1, 0, 0, 0]);
});
