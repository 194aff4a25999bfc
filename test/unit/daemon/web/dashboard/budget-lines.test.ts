import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildConfigRows } from '../../../../../daemon/node/config/view.ts';
import { computeUsedShare, formatBudgets } from '../../../../../daemon/web/dashboard/page/parts/budget-lines.ts';
import { configOf } from '../../node/config/loading.ts';

async function linesOf(yaml: string) {
  const { settings, sources } = await configOf({ yaml });
  return formatBudgets(buildConfigRows(settings, sources));
}

test('dashboard / budgets / every budget of the configuration is shown, as the API sends it', async () => {
  const yaml = `model:
  budgets:
    month: { usd: 1200 }
    day: { usd: 5, tokens: 2000000 }
    perGeneral: { usd: 0.25 }
    generals: { developer: { usd: 3 } }
    perRepository: { tokens: 1000 }
    repositories: { acme/shop.js: { usd: 2 } }`;
  assert.deepEqual(await linesOf(yaml), [
    'The organisation: $1,200 a month',
    'The organisation: $5 and 2,000,000 tokens a day',
    'Each general: $0.25 a day',
    'developer: $3 a day',
    'Each repository: 1,000 tokens a day',
    'acme/shop.js: $2 a day',
  ]);
  assert.deepEqual(await linesOf('node: { name: box }'), []);
});

test('dashboard / budgets / the used share is that of the tighter limit', () => {
  const settings = [{ key: 'model.budgets.day', value: { usd: 4, tokens: 1_000 } }];
  const spent = { calls: 1, costNanoUsd: 1e9, promptTokens: 400, completionTokens: 100 };
  assert.equal(computeUsedShare(settings, 'day', spent), 0.5);
  assert.equal(computeUsedShare(settings, 'day', { ...spent, costNanoUsd: 3e9 }), 0.75);
  assert.equal(computeUsedShare(settings, 'month', spent), undefined);
});

test('dashboard / budgets / an inherited budget names its orchestrator, and counts if it is the lowest', () => {
  const settings = [
    { key: 'model.budgets.day', value: { usd: 4 } },
    { key: 'model.budgets.day', value: { usd: 2 }, from: 'home' },
  ];
  assert.deepEqual(formatBudgets(settings), ['The organisation: $4 a day', 'The organisation: $2 a day, set on home']);
  assert.equal(
    computeUsedShare(settings, 'day', { calls: 1, costNanoUsd: 1e9, promptTokens: 0, completionTokens: 0 }),
    0.5,
  );
});
