import assert from 'node:assert/strict';
import test from 'node:test';
import { attachLinks, buildForeignViews, buildPeerViews } from '../../../operator/views/peer-views.ts';
import { PeerViewSchema } from '../../../protocols/api/operator.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { memberOf } from '../../fakes/members.ts';

test('operator / peer views / this node first, then by name, with its load added up', () => {
  const load = [
    { name: 'a', running: 1, queued: 2, capacity: 10, failureRate: 0 },
    { name: 'b', running: 2, queued: 0, capacity: 5, failureRate: 0 },
  ];
  const members = [
    memberOf('zoe', { offers: ['a', 'b'] }, { presence: { load }, heardAt: 400, driftMs: -20 }),
    memberOf('ann', {}, { live: false, heardAt: 100 }),
    memberOf('me', {}, { heardAt: 0 }),
  ];
  const views = buildPeerViews(members, peerNamed('me'), 1_000);
  assert.deepEqual(
    views.map(({ name, self, heardAgoMs }) => [name, self, heardAgoMs]),
    [
      ['me', true, 0],
      ['ann', false, 900],
      ['zoe', false, 600],
    ],
  );
  assert.partialDeepStrictEqual(views[2], { running: 3, queued: 2, capacity: 15, driftMs: -20, generals: ['a', 'b'] });
  for (const view of views) assert.deepEqual(PeerViewSchema.parse(view), view);
});

test('operator / peer views / show nodes of other orgs as refused', () => {
  const [view, ...others] = buildForeignViews([{ peer: peerNamed('rival'), org: 'globex', at: 400 }], 1_000);
  assert.deepEqual(PeerViewSchema.parse(view), view);
  assert.partialDeepStrictEqual(view, { org: 'globex', refused: true, connected: false, heardAgoMs: 600 });
  assert.deepEqual(others, []);
});

const silent = { live: false, connected: false } as const;
const STATES = {
  online: memberOf('a'),
  joining: memberOf('a', {}, { presence: { ready: false } }),
  suspect: memberOf('a', {}, { quiet: true }),
  offline: memberOf('a', {}, silent),
  left: memberOf('a', {}, { ...silent, presence: { draining: true } }),
} as const;
for (const [state, member] of Object.entries(STATES)) {
  test(`operator / peer views / a node can be ${state}`, () => {
    assert.equal(buildPeerViews([member], peerNamed('me'), 0)[0]?.state, state);
  });
}

test('operator / peer views / a silent node has left once another one has its name', () => {
  const old = { ...memberOf('a', {}, silent), peer: peerNamed('old key') };
  const elsewhere = { ...memberOf('a', { cluster: 'dev' }, silent), peer: peerNamed('other cluster') };
  const states = buildPeerViews([old, elsewhere, memberOf('a')], peerNamed('me'), 0).map(({ peer, state }) => [
    peer,
    state,
  ]);
  assert.deepEqual(Object.fromEntries(states), {
    [old.peer]: 'left',
    [elsewhere.peer]: 'offline',
    [peerNamed('a')]: 'online',
  });
});

test('operator / peer views / tell how this node reaches the others', () => {
  const links = [
    { peer: peerNamed('a'), address: '/ip4/100.64.0.2/tcp/7946', rttMs: 3, way: 'relay', relay: 'fra' },
    { peer: peerNamed('b'), problem: 'connection refused' },
  ] as const;
  const members = [memberOf('a'), memberOf('b', {}, silent)];
  const [a, b] = attachLinks(buildPeerViews(members, peerNamed('me'), 0), links);
  assert.partialDeepStrictEqual(a, links[0]);
  assert.partialDeepStrictEqual(b, links[1]);
  assert.deepEqual(PeerViewSchema.array().parse([a, b]), [a, b]);
});
