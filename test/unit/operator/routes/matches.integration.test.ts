import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countMatches, MAX_COUNTED_DISTRIBUTIONS } from '../../../../operator/routes/matches.ts';
import type { UncountedRoute } from '../../../../protocols/api/operator.ts';
import { DAY_MS, HOUR_MS } from '../../../../protocols/time.ts';
import { buildCronSubject } from '../../../../protocols/work/cron.ts';
import { distributionRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const NOW = Date.parse('2026-12-20T10:30:00Z');
const BASE = {
  match: {},
  generals: [],
  strategy: 'round_robin',
  priority: 'low',
  origin: 'file' as const,
  source: 'local' as const,
};
const ROUTES: readonly UncountedRoute[] = [
  { ...BASE, name: 'billing' },
  { ...BASE, name: 'pr-created' },
  { ...BASE, name: 'daily', schedule: { cron: '0 8 * * *', timeZone: 'UTC', ask: 'Is all well?' } },
];

type Distribution = readonly [event: number, fields: Parameters<typeof distributionRecord>[2]];

async function count(distributions: readonly Distribution[], keepMs = 30 * DAY_MS) {
  const { replica } = await startedNode('node');
  const records = distributions.map(([event, fields]) => distributionRecord(event, [], { at: NOW, ...fields }));
  await Promise.all(records.map((record) => replica.append(record)));
  const routes = await countMatches(ROUTES, { now: NOW, keepMs }, replica.tables);
  return { matched: routes.map(({ matched }) => matched), since: routes[0]?.matchedSince };
}

test('operator / route matches / an event counts once for each route, however often it was distributed', async () => {
  const { matched } = await count([
    [1, { rule: 'billing, pr-created' }],
    [1, { rule: 'billing, pr-created', revision: 1 }],
    [2, { rule: 'billing' }],
    [2, { rule: 'billing', at: NOW - 1 }],
    [3, { rule: 'billing-2, removed' }],
  ]);
  assert.deepEqual(matched, [2, 1, 0]);
});

test('operator / route matches / a schedule counts the times that it fired', async () => {
  const fired = { rule: 'asked', subject: buildCronSubject('daily') };
  const { matched } = await count([1, 2].map((event) => [event, fired]));
  assert.deepEqual(matched, [0, 0, 2]);
});

test('operator / route matches / the period is a week from a full hour, or the retention if that is shorter', async () => {
  const distributions: Distribution[] = [
    [1, { rule: 'billing', at: NOW - 8 * DAY_MS }],
    [1, { rule: 'billing', revision: 1 }],
    [2, { rule: 'billing', at: NOW - 6 * DAY_MS }],
    [3, { rule: 'billing' }],
  ];
  assert.deepEqual(await count(distributions), { matched: [2, 0, 0], since: '2026-12-13T11:00:00.000Z' });
  assert.deepEqual(await count(distributions, HOUR_MS), { matched: [1, 0, 0], since: '2026-12-20T09:30:00.000Z' });
});

test('operator / route matches / on a busy mesh the period is shorter, and the count is exact for it', async () => {
  const all = Array.from(
    { length: MAX_COUNTED_DISTRIBUTIONS + 5 },
    (_, i): Distribution => [i, { rule: 'billing', at: NOW - i * 1_000 }],
  );
  const since = new Date(NOW - MAX_COUNTED_DISTRIBUTIONS * 1_000 + 1).toISOString();
  assert.deepEqual(await count(all), { matched: [MAX_COUNTED_DISTRIBUTIONS, 0, 0], since });
});
