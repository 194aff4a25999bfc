import assert from 'node:assert/strict';
import test from 'node:test';
import { RunController } from '../../../../../agents/runs/controller/controller.ts';
import { chooseController, RosterLeadership } from '../../../../../agents/runs/controller/roster-leadership.ts';
import { RunLeadership } from '../../../../../agents/runs/controller/run-leadership.ts';
import type { Member } from '../../../../../roles/ports/mesh/roster.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { getRow, rangeRows } from '../../../../../roles/replica/tables/rows.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { eventId, runEndedRecord, runRequestedRecord, SLOT } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const SECOND = 1_000;
const boss = (name: string, card = {}, fields = {}) => memberOf(name, { roles: ['orchestrator'], ...card }, fields);

/** One node with a real log and real tables; the roster and the readiness are the test's. */
async function setting({ members = [boss('me')] }: { members?: readonly Member[] } = {}) {
  const node = await startedNode('me');
  let live: readonly Member[] = members;
  let ready = true;
  let tell = () => {};
  const roster = {
    members: () => live,
    onChange: (listener: () => void) => {
      const before = tell;
      tell = () => {
        before();
        listener();
      };
    },
  };
  const self = node.card;
  const { runtime, replica: journal, disk: tables } = node;
  const leadership = new RosterLeadership({ self }, { roster });
  const runLeadership = new RunLeadership({ self }, { leadership, tables, roster, runtime, isReady: () => ready });
  const controller = new RunController({ self }, { leadership: runLeadership, journal, tables, runtime });
  controller.start();
  const admitted = async () => {
    await node.runtime.advance(10);
    const rows = await rangeRows(node.disk, 'runs');
    return rows.filter(([, row]) => row.admitted).map(([key]) => Number(/event-(\d+)/.exec(key)?.[1]));
  };
  return {
    ...node,
    controller,
    admitted,
    request: (number: number, branches: string[], fields = {}) =>
      node.replica.append(runRequestedRecord(number, { branches, ...fields })),
    end: (number: number, fields = {}) => node.replica.append(runEndedRecord(number, fields)),
    become: (next: readonly Member[]) => {
      live = next;
      tell();
    },
    setReady: (is: boolean) => {
      ready = is;
    },
  };
}

test('runs / controller / runs are admitted in order, each once its branches are free (E3)', async () => {
  const { request, end, admitted, controller } = await setting();
  await request(1, ['main']);
  await request(2, ['main', 'next']);
  await request(3, ['next']);
  await request(4, ['docs']);
  assert.deepEqual(await admitted(), [1, 4]);
  await end(1);
  assert.deepEqual(await admitted(), [1, 2, 4]);
  await end(2);
  assert.deepEqual(await admitted(), [1, 2, 3, 4]);
  await controller.stop();
});

test('runs / controller / each admission is recorded once, even if many things happen at the same time', async () => {
  const { request, admitted, replica, controller } = await setting();
  const asked = Array.from({ length: 9 }, (_, i) => request(i, [`b${i % 3}`]));
  await Promise.all(asked);
  assert.deepEqual(await admitted(), [0, 1, 2]);
  assert.equal(replica.stats().records, 1 + asked.length + 3, 'the card, the requests, the admissions');
  await controller.stop();
});

test('runs / controller / each attempt of a run is admitted', async () => {
  const { request, end, admitted, disk, controller } = await setting();
  await request(1, ['main']);
  assert.deepEqual(await admitted(), [1]);
  await end(1, { outcome: 'failed' });
  await request(1, ['main'], { attempt: 2 });
  assert.deepEqual(await admitted(), [1]);
  assert.equal(getRow(disk, 'runs', tableKey(eventId(1), SLOT))?.attempt, 2);
  await controller.stop();
});

test('runs / controller / runs of another home cluster are left to that one', async () => {
  const { request, admitted, controller } = await setting();
  await request(1, ['main'], { cluster: 'prod-eu' });
  await request(2, ['main']);
  assert.deepEqual(await admitted(), [2]);
  await controller.stop();
});

test('runs / controller / a node that has not caught up waits', async () => {
  const { request, admitted, setReady, runtime, controller } = await setting();
  assert.deepEqual(await admitted(), []);
  setReady(false);
  await request(1, ['main']);
  await runtime.advance(60 * SECOND);
  assert.deepEqual(await admitted(), []);
  setReady(true);
  await runtime.advance(5 * SECOND);
  assert.deepEqual(await admitted(), [1]);
  await controller.stop();
});

test('runs / controller / one of two nodes decides, and its successor waits for its last records (E3)', async () => {
  const rivals = ['you', 'he', 'she', 'they'].map((name) => boss(name));
  const rival = rivals.find(({ peer }) => chooseController('prod-us', 'acme', [boss('me'), ...rivals]) === peer);
  if (rival === undefined) return assert.fail('choose other names: this node is to be the second');
  const members = [boss('me'), rival];
  const { request, admitted, become, runtime, controller } = await setting({ members });
  await request(1, ['main']);
  await runtime.advance(60 * SECOND);
  assert.deepEqual(await admitted(), []);
  become([boss('me'), { ...rival, live: false }]);
  await runtime.advance(19 * SECOND);
  assert.deepEqual(await admitted(), []);
  await runtime.advance(6 * SECOND);
  assert.deepEqual(await admitted(), [1]);
  become(members);
  await request(2, ['docs']);
  await runtime.advance(60 * SECOND);
  assert.deepEqual(await admitted(), [1], 'the other one is back');
  become([boss('me'), { ...rival, live: false }]);
  await runtime.advance(19 * SECOND);
  assert.deepEqual(await admitted(), [1], 'and has had words again');
  await runtime.advance(6 * SECOND);
  assert.deepEqual(await admitted(), [1, 2]);
  await controller.stop();
});
