import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tasksRendering } from '../../../../../../../daemon/commands/cli/commands/work/tasks-view.ts';
import { PLAIN } from '../../../../../../../daemon/commands/cli/output/paint.ts';
import type { TaskLine } from '../../../../../../../protocols/api/work.ts';
import { EventIdSchema } from '../../../../../../../protocols/ids.ts';

function lineOf(number: number, fields: Partial<TaskLine>): TaskLine {
  return {
    eventId: EventIdSchema.parse(`github:discussion-${number}`),
    kind: 'discussion',
    subject: `acme/app#${number}`,
    slot: 'triage-general',
    general: 'triage-general',
    state: 'running',
    attempts: 1,
    since: 0,
    priority: 'normal',
    nodeName: 'worker-1',
    ...fields,
  };
}

const FAILED = { state: 'failed', nodeName: 'worker-2', note: 'model-timeout: no response within 120 s' };
const TASKS = [
  lineOf(4, { note: 'worker-1 is offline', offline: { nodeName: 'worker-1', leaseEndsAt: 96_000 } }),
  lineOf(15, FAILED),
  lineOf(16, FAILED),
];
const render = (width?: number) => tasksRendering.table(TASKS, { paint: PLAIN, width, wide: false, now: 36_000 });

test('cli / tasks / at 80 columns nothing is truncated, and the notes follow the table', () => {
  assert.equal(
    render(80),
    `AGE  STATE    SLOT            SUBJECT      NODE      EVENT
36s  running  triage-general  acme/app#4   worker-1  discussion-4
36s  failed   triage-general  acme/app#15  worker-2  discussion-15
36s  failed   triage-general  acme/app#16  worker-2  discussion-16

triage-general for acme/app#15 and 1 more: model-timeout: no response within
  120 s

worker-1 is offline: its work moves to another node within 60 s, if one can
  take it.
`,
  );
});

test('cli / tasks / a wide window and a pipe have all columns', () => {
  for (const text of [render(160), render()]) {
    assert.match(text, /PRIORITY +NODE +ATTEMPTS +NOTE +EVENT\n/);
    assert.doesNotMatch(text, /1 more/);
  }
  assert.match(render(), / github:discussion-4\n/);
});

test('cli / tasks / at 80 columns, a task on an offline node keeps the reason why it waits', () => {
  const note = 'waiting for b, because the other nodes are missing a model. Run `mindmesh peers forget b`';
  const task = lineOf(4, { note, offline: { nodeName: 'b', leaseEndsAt: 0 } });
  const text = tasksRendering.table([task], { paint: PLAIN, width: 80, wide: false, now: 36_000 });
  assert.ok(text.replace(/\s+/g, ' ').includes(`${note} b is offline: its work moves`), text);
});
