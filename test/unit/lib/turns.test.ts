import assert from 'node:assert/strict';
import { test } from 'node:test';
import { enableYielding, flatMapInTurns } from '../../../lib/turns.ts';

test('turns / loops yield only once enabled, and then share the time of a turn', async () => {
  let now = 0;
  let itemsInTurn = 0;
  const turns: number[] = [];
  const items = Array.from({ length: 30 }, (_, i) => i);
  const run = () =>
    flatMapInTurns(items, (item) => {
      now += 7;
      itemsInTurn += 1;
      return [item];
    });
  const endTurn = () => {
    turns.push(itemsInTurn);
    itemsInTurn = 0;
  };
  setImmediate(endTurn);
  assert.deepEqual(await run(), items);
  await new Promise(setImmediate);
  assert.deepEqual(turns.splice(0), [30]);

  const soon = (next: () => void) =>
    setImmediate(() => {
      endTurn();
      next();
    });
  enableYielding({ monotonic: () => now, soon });
  assert.deepEqual(await Promise.all([run(), run(), run()]), [items, items, items]);
  assert.deepEqual(new Set(turns), new Set([3]));
});
