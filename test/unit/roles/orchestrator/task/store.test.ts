import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import { ClusterView } from '../../../../../roles/orchestrator/cluster-view.ts';
import { TaskStore } from '../../../../../roles/orchestrator/task/store.ts';
import type { Task } from '../../../../../roles/replica/tables/event-history.ts';
import { cardOf, peerNamed } from '../../../../fakes/cards.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const A = peerNamed('a');

function storeWithTwo() {
  const runtime = manualRuntime();
  const roster = { members: () => [], onChange: () => {} };
  const clusterView = new ClusterView(cardOf('orc'), { tables: new MemoryTables(), roster, runtime });
  const store = new TaskStore({ clusterView, runtime, onReady: () => {}, onCapacity: () => {}, onDue: () => {} });
  const [first, second] = [1, 2].map((number) => {
    const plan = { slot: buildSlotId('triage-general'), general: 'triage-general', candidates: [] };
    const task: Task = { ...plan, plan, state: 'offered', attempts: [], handedBack: [], effects: [], round: 0 };
    const assignment = {
      eventId: buildEventId('github', String(number)),
      subject: 'acme/app#1',
      number,
      deadline: 1e15,
    };
    const entry = store.open(assignment, task, { deadlines: () => ({ giveUpAt: 1e9, abandonAt: 1e9 }) });
    store.enqueue(entry);
    return entry;
  });
  assert.ok(first && second);
  return { store, first, second };
}

/** What happened to the first task before it had to wait for room. */
const CASES = {
  'found no room so far': [{}, true],
  'was with a node that went silent before it began': [{ lapsed: [A] }, true],
  'has begun before': [{ attempts: 1 }, false],
  'was refused': [{ refused: [A] }, false],
  'was handed back': [{ handedBack: new Map([[A, 1]]) }, false],
} as const;

for (const [what, [past, isFirst]] of Object.entries(CASES)) {
  test(`orchestrator / task store / a task that ${what} ${isFirst ? 'goes before later ones' : 'blocks nobody'}`, () => {
    const { store, first, second } = storeWithTwo();
    store.setState(first, { ...first.state, ...past, phase: 'waiting' });
    assert.deepEqual([...store.waitingBefore(second)], isFirst ? [first] : []);
  });
}
