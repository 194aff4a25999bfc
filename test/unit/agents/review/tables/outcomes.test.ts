import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadOutcomesView } from '../../../../../operator/views/outcomes-view.ts';
import { REMARK_OUTCOMES } from '../../../../../protocols/records/outcome-records.ts';
import { DAY_MS } from '../../../../../protocols/time.ts';
import { put, remove } from '../../../../../roles/replica/tables/projection.ts';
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

test('outcomes / a remark with proofs counts once, with the most conclusive result, as its first report says', async () => {
  const reports = [
    { outcomes: ['posted', 'not-run'] },
    { outcomes: ['posted', 'reproduced'], since: AT + DAY_MS, model: '' },
    { outcomes: ['posted', 'not-reproduced', 'reproduced'] },
    { id: 'bbbbbb', outcomes: ['posted', 'not-run', 'not-reproduced'] },
    { id: 'cccccc', outcomes: ['posted', 'not-run'], since: AT + DAY_MS, model: 'opus' },
    { id: 'dddddd', since: AT + 2 * DAY_MS, model: 'sonnet' },
  ];
  const disk = await bothWays(
    reports.map((each, i) => place(peerNamed(`n${i}`), epochNumber(1), 0, outcomesRecord(each))),
  );
  const load = (since?: string) => loadOutcomesView({ by: 'model', since, now: AT }, disk);
  const { lines, total } = await load();
  assert.deepEqual(
    lines.map(({ name, posted, proofs }) => [name, posted, proofs]),
    [
      ['gpt-4o-mini', 2, { reproduced: 1, 'not-reproduced': 1, 'not-run': 0 }],
      ['opus', 1, { reproduced: 0, 'not-reproduced': 0, 'not-run': 1 }],
      ['sonnet', 1, undefined],
    ],
  );
  assert.deepEqual(total.proofs, { reproduced: 1, 'not-reproduced': 1, 'not-run': 1 });
  assert.deepEqual((await load('2023-11-15')).total.proofs, { reproduced: 0, 'not-reproduced': 0, 'not-run': 1 });
  assert.equal('proofs' in (await load('2023-11-16')).total, false);
});

test('outcomes / proofs leave the sums readable for 17d5b54b, and count after an upgrade from it', async () => {
  const { replica, disk } = await startedNode('a');
  await replica.append(outcomesRecord({ outcomes: ['posted', 'reproduced'] }));
  const [[key = ''] = []] = await disk.range('proved_remarks');
  const [[, sums] = []] = await disk.range('outcomes');
  assert.deepEqual(Object.keys(Object(sums)), REMARK_OUTCOMES);
  await replica.note([remove('proved_remarks', key), remove('versions', 'proved-remarks')]);
  await replica.stop();
  await startedNode('a', { disk });
  const { total } = await loadOutcomesView({ by: 'general', now: AT }, disk);
  assert.deepEqual([total.posted, total.proofs?.reproduced], [1, 1]);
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
