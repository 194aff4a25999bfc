import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Coverage } from '../../../../../agents/review/reconcile/coverage.ts';
import { DAY_MS } from '../../../../../protocols/time.ts';
import { COMPLETE_SINCE } from '../../../../../roles/ports/store/tables.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

test('coverage / reaches back through any outage, but not before an upgrade or across skipped records', async () => {
  const [tables, runtime] = [new MemoryTables(), manualRuntime()];
  const boot = () => new Coverage(7 * DAY_MS, { tables, runtime, note: tables.note });
  let coverage = boot();
  const compareAfter = async (days: number, compared = ['shop']) => {
    await runtime.advance(days * DAY_MS);
    const result = [...(await coverage.beginRound()), coverage.getHorizonMs('shop') / DAY_MS];
    await coverage.endRound(['shop'], compared);
    return result;
  };
  assert.deepEqual([await compareAfter(0), await compareAfter(2)], [[7], [7]]);
  assert.deepEqual(await compareAfter(199, []), ['shop', 199]);
  coverage = boot();
  assert.deepEqual(await compareAfter(0), ['shop', 7], 'it does not know yet what it has missed');
  assert.deepEqual([await compareAfter(1), await compareAfter(1)], [['shop', 200], [89]]);
  tables.write('coverage', COMPLETE_SINCE, undefined);
  assert.deepEqual(await compareAfter(1), [7]);
});

test('coverage / reaches back through an outage that began before the first comparison', async () => {
  const [tables, runtime] = [new MemoryTables(), manualRuntime()];
  const coverage = new Coverage(7 * DAY_MS, { tables, runtime, note: tables.note });
  await coverage.beginRound();
  await coverage.endRound(['shop'], []);
  await runtime.advance(100 * DAY_MS);
  assert.deepEqual([...(await coverage.beginRound()), coverage.getHorizonMs('shop') / DAY_MS], ['shop', 100]);
});
