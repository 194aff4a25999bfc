import assert from 'node:assert/strict';
import test from 'node:test';
import { buildRouteViews, buildStatusView, type SelfFacts } from '../../../operator/views/views.ts';
import { RouteViewSchema, StatusViewSchema } from '../../../protocols/api/operator.ts';
import { cardOf, idleLoad } from '../../fakes/cards.ts';
import { memberOf } from '../../fakes/members.ts';

const SELF: SelfFacts = {
  card: cardOf('me', { offers: ['security-general'] }),
  pid: 7,
  uptimeMs: 1_000,
  ready: true,
  dataDir: '/data',
  addresses: ['/ip4/127.0.0.1/tcp/7946'],
  http: { general: 'http://127.0.0.1:8080' },
  log: { epoch: '01HX0000000000000000000001', logs: 3, records: 30, own: 10, unreadable: 0 },
  events: { total: 4, open: 1 },
  generals: [idleLoad('security-general')],
  rssBytes: 104_857_600,
  model: 'offline-rules',
};

test('operator / status view / counts the other nodes, and fits its schema', () => {
  const members = [
    memberOf('me'),
    memberOf('a'),
    memberOf('b', {}, { connected: false }),
    memberOf('c', {}, { live: false, connected: false }),
  ];
  const view = buildStatusView(SELF, members, { concerns: [] });
  assert.deepEqual(view.peers, { known: 3, live: 2, connected: 1, ready: 2 });
  assert.equal(view.rssMb, 105);
  assert.equal(view.name, 'me');
  assert.deepEqual(StatusViewSchema.parse(view), view);
});

test('operator / status view / a node that has just left is not live, and an absent one is known', () => {
  const members = [memberOf('me'), memberOf('a', {}, { connected: false, presence: { draining: true } })];
  const { peers } = buildStatusView(SELF, members, { concerns: [] }, 1);
  assert.deepEqual(peers, { known: 2, live: 0, connected: 0, ready: 0 });
});

test('operator / route views / keep the order, leave out what a rule does not name, and end with the unrouted one', () => {
  const views = buildRouteViews(
    [
      {
        name: 'mine',
        match: { kind: ['pr_created'], repository: 'acme/*', label: undefined },
        except: [{ trust: 'bot' }],
        generals: ['security-general'],
        strategy: 'broadcast',
        priority: 'high',
        origin: 'file',
      },
    ],
    'general-purpose-general',
  );
  assert.deepEqual(views[0]?.match, { kind: ['pr_created'], repository: 'acme/*' });
  assert.deepEqual(views[0]?.except, [{ trust: 'bot' }]);
  assert.deepEqual(JSON.parse(JSON.stringify(views[1])), {
    name: 'unrouted',
    match: {},
    generals: ['general-purpose-general'],
    strategy: 'round_robin',
    priority: 'low',
    origin: 'default',
    source: 'built-in',
  });
  const counted = views.map((view) => ({ ...view, matched: 0, matchedSince: '2026-01-01T00:00:00.000Z' }));
  for (const view of counted) assert.deepEqual(RouteViewSchema.parse(view), view);
});
