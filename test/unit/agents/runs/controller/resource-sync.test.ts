import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RunResourceSync } from '../../../../../agents/runs/controller/resource-sync.ts';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { buildEventId, type EventId } from '../../../../../protocols/ids.ts';
import { deriveRunId, type RunTask, RunTaskSchema } from '../../../../../protocols/work/run.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { MemoryBoard } from '../../../../fakes/memory-board.ts';
import { effectRecord, eventId, runRequestedRecord, SLOT } from '../../../../fakes/records.ts';
import { runNode } from '../../../../fakes/run-node.ts';

const task: RunTask = RunTaskSchema.parse({
  kind: 'docs',
  spec: { repositoryUrl: 'https://github.com/acme/app', sourceBranch: 'main', githubUser: 'octocat' },
});
const APPLIED = buildEventId('run', '0b6f3c1e-applied-by-hand');

async function setting() {
  const node = await runNode({ script: 'exit 0' });
  const { card: self, replica: journal, disk: tables, runtime, jobs, runLeadership } = node;
  const board = new MemoryBoard();
  const wanted: EventId[] = [];
  const cancelled: EventId[] = [];
  const keeper = new RunResourceSync(
    { self },
    {
      leadership: runLeadership,
      journal,
      tables,
      jobs,
      resources: board,
      runtime,
      request: async (note) => {
        wanted.push(note.eventId);
        await journal.append({ type: 'event', at: 1, event: meshEvent({ id: note.eventId }) });
      },
      cancel: async (id) => void cancelled.push(id),
    },
  );
  keeper.start();
  return {
    node,
    board,
    wanted,
    cancelled,
    request: async (fields: object) => {
      await journal.append(runRequestedRecord(1, { task, branches: ['b'], ...fields }));
      await runtime.advance(10);
    },
    stop: async () => {
      await keeper.stop();
      await node.driver.stop();
      await node.controller.stop();
    },
  };
}

test('runs / board / a run from the log gets an object, which follows it to its end', async () => {
  const { node, board, request, stop } = await setting();
  await request({});
  const run = deriveRunId(eventId(1), SLOT);
  const pending = board.of(eventId(1));
  assert.deepEqual([pending?.run, pending?.phase, pending?.job], [run, 'Pending', `${run}-1`]);
  node.jobs.become(`${run}-1`, { state: 'running' });
  await node.runtime.advance(10);
  assert.equal(board.of(eventId(1))?.phase, 'Running');
  node.jobs.work(`${run}-1`);
  await node.runtime.advance(10);
  const { phase, endedAt } = board.of(eventId(1)) ?? {};
  assert.equal(phase, 'Succeeded');
  assert.notEqual(endedAt, undefined);
  board.takeDown(eventId(1));
  await node.runtime.advance(10_000);
  assert.deepEqual(board.list(), [], 'what has ended is not put up again');
  await stop();
});

test('runs / board / a run that continued an open pull request shows it', async () => {
  const { node, board, request, stop } = await setting();
  await request({});
  const url = 'https://github.com/acme/app/pull/12';
  const key = effectKey(eventId(1), SLOT, 'answer');
  await node.replica.append(effectRecord(1, { key, ref: { id: '7', url: `${url}#issuecomment-7` } }));
  await node.runtime.advance(20_000);
  assert.equal(board.of(eventId(1))?.pullRequestUrl, url);
  await stop();
});

test('runs / board / an object that a person creates becomes one event, and shows the run that follows', async () => {
  const { node, board, wanted, request, stop } = await setting();
  board.put({ eventId: APPLIED, task, at: 1 });
  await node.runtime.advance(20_000);
  assert.deepEqual(wanted, [APPLIED]);
  assert.match(board.of(APPLIED)?.message ?? '', /waiting for a general/);
  await request({ eventId: APPLIED });
  assert.equal(board.of(APPLIED)?.run, deriveRunId(APPLIED, SLOT));
  assert.equal(board.list().length, 1);
  await stop();
});

test('runs / board / a deleted object cancels its run, and stays until that is done', async () => {
  const { node, board, cancelled, request, stop } = await setting();
  board.put({ eventId: APPLIED, task, at: 1 });
  await node.runtime.advance(10);
  await request({ eventId: APPLIED });
  board.takeDown(APPLIED);
  await node.runtime.advance(10);
  assert.ok(cancelled.includes(APPLIED));
  assert.equal(board.list().length, 1);
  const about = { at: 2, eventId: APPLIED, slot: SLOT, attempt: 1 } as const;
  await node.replica.append({ ...about, type: 'run-ended', outcome: 'cancelled' });
  await node.runtime.advance(10);
  assert.deepEqual(board.list(), []);
  await stop();
});

test('runs / board / an ended run keeps its result after its event is forgotten', async () => {
  const { node, board, wanted, stop } = await setting();
  board.put({ eventId: APPLIED, task, at: 1, phase: 'Succeeded' });
  await node.runtime.advance(20_000);
  assert.deepEqual([wanted, board.of(APPLIED)], [[], undefined], 'nothing else is said of it');
  await stop();
});

test('runs / board / a node that does not lead changes nothing', async () => {
  const { node, board, wanted, stop } = await setting();
  node.setLeader(false);
  board.put({ eventId: APPLIED, task, at: 1 });
  await node.runtime.advance(20_000);
  assert.deepEqual([wanted, board.of(APPLIED)], [[], undefined]);
  await stop();
});
