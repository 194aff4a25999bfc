import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeEnding } from '../../../../agents/investigate/endings/ending.ts';
import { loadEndings } from '../../../../agents/investigate/endings/table.ts';
import { computeRecallKey } from '../../../../agents/investigate/incidents/same-place.ts';
import { formatEnding } from '../../../../protocols/display/ending-text.ts';
import type { EventData } from '../../../../protocols/events/event.ts';
import { ENDING_LIMITS } from '../../../../protocols/records/alert-ending.ts';
import type { EventRecord } from '../../../../protocols/records/record.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import { rangeRows } from '../../../../roles/replica/tables/rows.ts';
import { memberOf } from '../../../fakes/members.ts';
import { eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { SimReplicas } from '../../../fakes/sim-replicas.ts';
import { Sweeps } from '../../../fakes/sweeps.ts';

const START = Date.parse('2027-01-05T23:30:00Z');
const SPAN = { startedAt: START, endedAt: START + HOUR_MS };
const ALERT = { labels: { repository: 'acme/shop' } };

let events = 0;

function change(repository: string, minute: number, data: EventData): EventRecord {
  const at = START + Math.round(minute * MINUTE_MS);
  const origin = data.deployment
    ? ({ kind: 'deployment_status', type: 'com.github.deployment_status.created' } as const)
    : ({ kind: 'pr_merged', subject: `${repository}#${data.pullRequest?.number}` } as const);
  const time = new Date(at).toISOString();
  return eventRecord(++events, { at }, { repository, time, ...origin, data: { private: true, ...data } });
}

/** `alerts.repositories` lists `acme/manifests` and `acme/other`. */
async function describeWith(records: readonly EventRecord[]) {
  const { replica: journal } = await startedNode('a');
  await Promise.all(records.map((record) => journal.append(record)));
  const member = memberOf('a', {
    org: records[0]?.event.org,
    asksGitHub: true,
    servesCode: ['acme/manifests', 'acme/other'],
  });
  return describeEnding(SPAN, [ALERT], { journal, tables: journal.tables, roster: { members: () => [member] } });
}

function pull(number: number, ref = 'work', repository?: string): EventData {
  const texts = {
    title: `Title\n${number}`,
    body: '',
    url: `https://git.test/${number}`,
    state: 'closed',
    author: 'ada',
  };
  const sides = { base: { ref: 'main', sha: '' }, head: { ref, sha: '', repository } };
  return { pullRequest: { number, ...texts, ...sides, draft: false, merged: true, labels: [] } };
}

test('endings / lists changes in their order, and no text of a private repository that is not listed', async () => {
  const deployment = {
    environment: 'prod',
    ref: 'main',
    sha: 'c'.repeat(40),
    state: 'failure',
    url: 'https://ci.test/1',
  };
  const events = [
    change('acme/shop', 39, { deployment: { ...deployment, state: 'success' } }),
    change('acme/shop', 40, { deployment }),
    change('acme/shop', 41, { deployment: { ...deployment, environment: 'test', state: 'queued' } }),
    change('acme/shop', 10, pull(1, 'revert/0', 'eve/shop')),
    change('acme/manifests', 20, pull(2)),
    change('acme/payroll', 21, pull(3)),
    change('acme/shop', 61, pull(4)),
  ];
  assert.deepEqual(formatEnding(await describeWith(events)), [
    'Fired for 60 min, from 2027-01-05 23:30 to 2027-01-06 00:30 UTC.',
    'Meanwhile, in this order:',
    '23:40 Merged acme/shop#1 https://git.test/1',
    '23:50 Merged acme/manifests#2 “Title 2” https://git.test/2',
    '2027-01-06 00:10 Deployed acme/shop@ccccccc to prod (failure)',
  ]);
});

test('endings / among too many changes, the revert and those of the alert’s repository stay', async () => {
  const noise = Array.from({ length: 400 }, (_, i) => change('acme/other', 10 + i / 10, pull(100 + i)));
  const own = [change('acme/manifests', 1, pull(1, 'revert/7')), change('acme/shop', 2, pull(2))];
  const { changes, omitted } = await describeWith([...noise, ...own]);
  assert.deepEqual([changes[0]?.kind, changes[1]?.name, changes.length, omitted], ['revert', 'acme/shop#2', 8, 394]);
});

test('endings / new Pods are the same alert, and another name, cluster, namespace, workload or node is not', () => {
  const labels = { alertname: 'Crash', cluster: 'eu', namespace: 'shop', pod: 'cart-7d9f8b6c5d-x2x4z', node: 'a' };
  const key = computeRecallKey(labels);
  assert.equal(computeRecallKey({ ...labels, pod: 'cart-5c6b7f9d8f-q7w9k', node: 'b', severity: 'critical' }), key);
  for (const other of [
    { alertname: 'Slow' },
    { cluster: 'us' },
    { namespace: 'test' },
    { pod: 'till-7d9f8b6c5d-x2x4z' },
  ])
    assert.notEqual(computeRecallKey({ ...labels, ...other }), key);
  for (const name of ['node', 'instance'])
    assert.notEqual(
      computeRecallKey({ alertname: 'Down', [name]: 'a' }),
      computeRecallKey({ alertname: 'Down', [name]: 'b' }),
    );
});

test('endings / are deleted beyond their number for an alert, beyond their total, and after 90 days', async () => {
  const sim = new SimReplicas();
  const node = await sim.boot('a');
  const { replica, disk: tables, runtime } = node;
  const now = runtime.wall();
  const ending = (alert: string, age: number) => ({ alert, startedAt: now - age, endedAt: now - age, changes: [] });
  const write = (endings: ReturnType<typeof ending>[]) =>
    replica.append({ type: 'outcomes', at: now, remarks: [], endings });
  const sweep = async (days: number) => {
    await new Sweeps(sim, 365 * DAY_MS).sweepAt(node, now + days * DAY_MS);
    return (await rangeRows(tables, 'alert_endings')).length;
  };
  await write(Array.from({ length: 9 }, (_, age) => ending('a', age)));
  assert.equal(await sweep(0), ENDING_LIMITS.perAlert);
  for (let part = 0; part < 5; part++)
    await write(Array.from({ length: 1_000 }, (_, i) => ending(`b${part}x${i}`, 100)));
  assert.equal(await sweep(89), ENDING_LIMITS.total);
  assert.deepEqual(
    (await loadEndings({ alert: 'a' }, now, tables)).map(({ endedAt }) => now - endedAt),
    [0, 1, 2, 3, 4],
  );
  assert.equal(await sweep(91), 0);
});
