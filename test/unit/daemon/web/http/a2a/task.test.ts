import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TaskState } from '@a2a-js/sdk';
import { toTask } from '../../../../../../daemon/web/http/a2a/task.ts';
import type { TaskView } from '../../../../../../protocols/api/operator.ts';
import { AT, EVENT_ID, RESULT } from '../../../../../fakes/facts.ts';
import { operatorApi } from '../../../../../fakes/http-apis.ts';

const DONE = { state: 'done', result: RESULT } as const;
const PARTIAL = { state: 'done', result: { ...RESULT, incomplete: { state: 'partial', cause: 'limits' } } } as const;
const DEAD = { state: 'dead', result: undefined, dead: 'nobody took it' } as const;

const CASES: readonly [string, readonly Partial<TaskView>[], TaskState, number][] = [
  ['all answers are complete', [DONE, DONE], TaskState.TASK_STATE_COMPLETED, 2],
  ['an answer is partial', [PARTIAL], TaskState.TASK_STATE_FAILED, 1],
  ['one of two clusters gave no answer', [DONE, DEAD], TaskState.TASK_STATE_FAILED, 1],
];

for (const [name, ends, state, artifactCount] of CASES) {
  test(`http / a2a task / ${name}`, async () => {
    const view = await operatorApi().explain(EVENT_ID);
    const [first = assert.fail('the event has no task')] = view.tasks;
    const tasks = ends.map((end) => ({ ...first, ...end }));
    const { status, artifacts } = toTask({ ...view, tasks, waiting: [], settled: { at: AT, outcome: 'done' } });
    assert.deepEqual([status?.state, artifacts.length], [state, artifactCount]);
    assert.equal(status?.message !== undefined, state === TaskState.TASK_STATE_FAILED);
  });
}
