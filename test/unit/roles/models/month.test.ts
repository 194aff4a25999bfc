import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openAccounts } from '../../../../roles/models/accounts.ts';
import { usageRecord } from '../../../fakes/agent-records.ts';
import { NO_BUDGETS, spenderOf } from '../../../fakes/governed.ts';
import { type ReplicaNode, startedNode } from '../../../fakes/replica-node.ts';
import { silentMeter } from '../../../fakes/runtime-lite.ts';
import { errorPattern } from '../../error-pattern.ts';

const BUDGETS = { ...NO_BUDGETS, day: { tokens: 2_000 }, month: { tokens: 3_000 } };

function reserve({ replica: journal, disk: tables, runtime }: ReplicaNode, day: string, tokens: number) {
  const parts = { journal, tables, runtime: { ...runtime, wall: () => Date.parse(day) }, meter: silentMeter };
  const { spending } = openAccounts({ budgets: BUDGETS, perMinute: new Map() }, parts);
  return spending.reserve(spenderOf(), { nanoUsd: 0, tokens }, new AbortController().signal);
}

/** Returns a node with a call of 1 100 tokens on each of these days. */
async function spentOn(...days: readonly string[]) {
  const node = await startedNode('a');
  for (const [i, day] of days.entries()) await node.replica.append(usageRecord(i, { at: Date.parse(day) }));
  return node;
}

test('models / month / all days of the month count, and none of another', async () => {
  const node = await spentOn('2026-11-30T23:59:59Z', '2026-12-01', '2026-12-31');
  await reserve(node, '2026-12-20', 800);
  await assert.rejects(reserve(node, '2026-12-20', 801), {
    code: 'budget-exceeded',
    message: errorPattern('budget-exceeded', {
      whose: /organisation/,
      left: '800 tokens',
      limit: '3000 tokens',
      period: 'month',
    }),
    fix: /raise model\.budgets\.month,/,
  });
  await reserve(node, '2027-01-01', 2_000);
});

test('models / month / it is named before the day, whose end would not help', async () => {
  const node = await spentOn('2026-12-20', '2026-12-20');
  await assert.rejects(reserve(node, '2026-12-20', 900), { message: /left for the month/ });
  await assert.rejects(reserve(node, '2026-12-20', 100), { message: /left for the day/ });
});

test('models / month / neither a restart nor another node begins it anew', async () => {
  const first = await spentOn('2026-12-01', '2026-12-02');
  const other = await startedNode('b');
  const batch = await first.replica.readBatch({ origin: first.peer, epoch: first.replica.epoch }, 0);
  assert.ok(batch);
  await other.replica.apply(batch, first.peer);
  for (const node of [other, await startedNode('a', { disk: first.disk.crash() })]) {
    await assert.rejects(reserve(node, '2026-12-20', 801), { code: 'budget-exceeded' });
  }
});
