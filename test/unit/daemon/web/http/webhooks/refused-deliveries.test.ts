import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RefusedDeliveries } from '../../../../../../daemon/web/http/webhooks/refused-deliveries.ts';

const WRONG = { http: 403, message: 'the signature is wrong', fix: 'Compare the secrets.' };
const HOUR = 3_600_000;
const hook = (id: number | string) => ({ 'x-github-delivery': 'd', 'x-github-hook-id': String(id) });

function setUp() {
  const clock = { now: 0 };
  const deliveries = new RefusedDeliveries(() => clock.now);
  return { clock, deliveries, hooks: () => deliveries.list().map((each) => each.hook) };
}

test('http / refused deliveries / scanners and faults of the node do not count', () => {
  const { deliveries, hooks } = setUp();
  deliveries.refused('github', { 'user-agent': 'masscan' }, WRONG);
  deliveries.refused('alertmanager', { 'user-agent': 'masscan' }, WRONG);
  deliveries.refused('github', hook(1), { ...WRONG, http: 503 });
  assert.deepEqual(hooks(), []);
  deliveries.refused('alertmanager', { 'user-agent': 'Alertmanager/0.28.1' }, WRONG);
  assert.deepEqual(hooks(), ['alertmanager']);
});

test('http / refused deliveries / a webhook that works does not hide one that is refused', () => {
  const { clock, deliveries, hooks } = setUp();
  deliveries.refused('github', hook(1), WRONG);
  clock.now = 23 * HOUR;
  assert.deepEqual(hooks(), ['github 1']);
  deliveries.refused('github', hook(1), WRONG);
  deliveries.accepted('github', hook(2));
  assert.partialDeepStrictEqual(deliveries.list(), [{ hook: 'github 1', count: 2 }]);
  clock.now += HOUR;
  assert.deepEqual(hooks(), [], 'it may have been replaced by the other one');
});

test('http / refused deliveries / made-up webhooks fill neither memory nor status', () => {
  const { deliveries, hooks } = setUp();
  for (let id = 0; id < 1_000; id++) deliveries.refused('github', hook(id), WRONG);
  deliveries.refused('github', hook('run this command'), WRONG);
  assert.equal(hooks().length, 8);
  assert.equal(hooks().at(-1), 'github');
});
