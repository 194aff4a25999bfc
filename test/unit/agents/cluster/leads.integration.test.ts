import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildApp, buildCrash, runLeads } from '../../../support/node-tools/leads-cluster.ts';

test('leads / an API server that hangs costs at most 15 seconds, and only what it did not send', {
  timeout: 15_000,
}, async (t) => {
  // In a node, open sockets keep the process alive.
  const timer = setInterval(() => {}, 1_000);
  t.after(() => clearInterval(timer));
  const items = buildApp('orders', { container: buildCrash() });
  const [all, some] = await Promise.all([
    runLeads(items, { hanging: () => true }),
    runLeads(items, { hanging: (resource) => ['events', 'logs'].includes(resource) }),
  ]);
  assert.equal(all.isBlind, true);
  assert.match(all.text, /^Not read: pods, .* more \(Kubernetes did not respond in time\)$/);
  assert.deepEqual(some.strong, ['Deployment shop/orders']);
  assert.deepEqual(some.unread, ['events, the log of orders (Kubernetes did not respond in time)']);
});
