import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeCard } from '../../../../../protocols/presence.ts';
import { DAY_MS } from '../../../../../protocols/time.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { hasRecordedModel } from '../../../../../roles/replica/queries/nodes/capable-nodes.ts';
import { loadKnownNodes } from '../../../../../roles/replica/queries/nodes/known-nodes.ts';
import { selectAbsentNodes } from '../../../../../roles/replica/queries/nodes/replaced-nodes.ts';
import { expireNodes } from '../../../../../roles/replica/retention/expire-nodes.ts';
import { cardOf, peerNamed } from '../../../../fakes/cards.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { ulidOf } from '../../../../fakes/manual-runtime.ts';

const NOW = 1_800_000_000_000;
const podName = (index: number) => `generals-7c9d8b6f5d-${String(index).padStart(5, '0')}`;

interface Former extends Partial<NodeCard> {
  readonly state?: 'left' | 'silent';
  readonly mark?: 'model' | 'forgotten';
  readonly codeKey?: string;
}

function addNode(
  tables: MemoryTables,
  id: string,
  daysAgo: number,
  { state = 'left', mark, codeKey, ...fields }: Former = {},
) {
  const [card, at] = [cardOf(id, { roles: ['general'], ...fields }), NOW - daysAgo * DAY_MS];
  const position = { origin: card.peer, epoch: ulidOf(at, () => 0), seq: 0 };
  tables.write('cards', card.peer, { ...position, at, card, codeKey });
  tables.write('sightings', card.peer, { ...position, at, card, state });
  tables.write('nodes', card.peer, mark ? { [mark]: position } : {});
  tables.write('credentials', tableKey(card.peer, position.epoch), { ...position, shown: [] });
}

const expire = (tables: MemoryTables) =>
  expireNodes([], NOW, { tables, replica: { have: () => [], note: tables.note } });

/** With the days for which the rows stay. */
const CASES: Record<string, [Former, number]> = {
  'a replaced Pod': [{}, 14],
  'a killed Pod': [{ state: 'silent' }, 14],
  'a killed Pod that may hold events': [{ state: 'silent', roles: ['aggregator'] }, 190],
  'a forgotten Pod': [{ mark: 'forgotten' }, 190],
  'a node that shut down': [{ name: 'server' }, 190],
  'a node that `status` misses': [{ name: 'server', state: 'silent' }, 9_999],
  'the last node of a cluster': [{ cluster: 'edge' }, 9_999],
  'the last node with a model': [{ mark: 'model' }, 9_999],
  'the last node with a forge credential': [{ asksGitHub: true }, 9_999],
  'the first node that reconciled': [{ reconcilesSince: 1 }, 9_999],
  'the first node that swept': [{ sweepsSince: 1 }, 9_999],
  'the node that signs approval codes': [{ codeKey: 'a'.repeat(64) }, 9_999],
};
for (const [name, [former, days]] of Object.entries(CASES)) {
  test(`former nodes / how long ${name} stays`, async () => {
    for (const age of [13, 15, 189, 191]) {
      const tables = new MemoryTables();
      addNode(tables, 'old', age, { name: podName(1), ...former });
      addNode(tables, podName(2), 0);
      await expire(tables);
      for (const table of ['cards', 'sightings', 'nodes', 'credentials'] as const)
        assert.equal(
          (await tables.range(table, { prefix: peerNamed('old') })).length,
          Number(age < days),
          `${table} after ${age} days`,
        );
    }
  });
}

test('former nodes / a year of Pods and restarts leaves the rows of two weeks, and the evidence of a model', async () => {
  const tables = new MemoryTables();
  for (let day = 365; day > 0; day--) {
    addNode(tables, podName(day), day, day > 100 ? { mark: 'model' } : {});
    addNode(tables, 'server', day);
  }
  const absent = selectAbsentNodes(await loadKnownNodes([], tables), []);
  assert.deepEqual(
    absent.map(({ card }) => card.name),
    [podName(1), 'server'],
  );
  await expire(tables);
  const counts = [(await tables.range('cards')).length, (await tables.range('credentials')).length];
  assert.deepEqual([counts, await hasRecordedModel(tables)], [[16, 30], true]);
});
