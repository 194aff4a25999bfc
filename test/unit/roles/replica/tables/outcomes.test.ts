import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DAY_MS } from '../../../../../protocols/time.ts';
import { loadOutcomesView } from '../../../../../roles/operator/outcomes-view.ts';
import { put } from '../../../../../roles/replica/tables/projection.ts';
import { outcomesRecord } from '../../../../fakes/agent-records.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { bothWays, place } from '../../../../fakes/projected.ts';
import { AT } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

test('outcomes / count on the day and for the model of the first report, whatever a later one says', async () => {
  const disk = await bothWays([
    place(peerNamed('a'), epochNumber(1), 0, outcomesRecord()),
    place(
      peerNamed('b'),
      epochNumber(1),
      0,
      outcomesRecord({ since: AT + DAY_MS, model: '', outcomes: ['posted', 'fixed', 'of-a-later-build'] }),
    ),
    place(peerNamed('b'), epochNumber(1), 1, outcomesRecord({ id: 'bbbbbb', since: AT + DAY_MS, model: 'opus' })),
  ]);
  const list = async (by: 'day' | 'model', since?: string) =>
    (await loadOutcomesView({ by, since, now: AT }, disk)).lines.map((line) => [line.name, line.posted, line.fixed]);
  assert.deepEqual(await list('day'), [
    ['2023-11-15', 1, 0],
    ['2023-11-14', 1, 1],
  ]);
  assert.deepEqual(await list('model'), [
    ['gpt-4o-mini', 1, 1],
    ['opus', 1, 0],
  ]);
  assert.deepEqual(await list('model', '2023-11-15'), [['opus', 1, 0]]);
});

test('outcomes / a rebuild neither loses nor doubles them', async () => {
  const { replica, disk } = await startedNode('a');
  await replica.append(outcomesRecord({ outcomes: ['posted', 'fixed'] }));
  const rows = disk.rows('outcomes');
  assert.equal(rows.length, 1);
  await replica.note([put('versions', 'outcomes', 'older')]);
  await replica.stop();
  await startedNode('a', { disk });
  assert.notEqual(disk.get('versions', 'outcomes'), 'older');
  assert.deepEqual(disk.rows('outcomes'), rows);
});
