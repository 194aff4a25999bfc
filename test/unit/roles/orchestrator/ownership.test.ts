import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NODE_LEVEL } from '../../../../protocols/presence.ts';
import { findOwner, listOrchestrators, listOwners, NO_OWNERS } from '../../../../roles/orchestrator/ownership.ts';
import { rendezvousOwner } from '../../../../roles/policy/rendezvous.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { cardOf, peerNamed, presenceOf } from '../../../fakes/cards.ts';

function member(
  name: string,
  fields: Partial<Member['presence']> & {
    live?: boolean;
    org?: string;
    roles?: ('aggregator' | 'orchestrator')[];
  } = {},
): Member {
  const { live = true, org = 'acme', roles = ['orchestrator'], ...rest } = fields;
  const presence = presenceOf(cardOf(name, { org, roles }), rest);
  return { peer: presence.card.peer, presence, live, quiet: false, connected: live, heardAt: 0, driftMs: 0 };
}

const CASES: readonly { id: string; members: readonly Member[]; names: readonly string[] }[] = [
  { id: 'live orchestrators may own', members: [member('b'), member('a')], names: ['a', 'b'] },
  { id: 'an absent node may not', members: [member('a'), member('b', { live: false })], names: ['a'] },
  { id: 'a draining node may not', members: [member('a'), member('b', { draining: true })], names: ['a'] },
  { id: 'a node that has not caught up may not', members: [member('a'), member('b', { ready: false })], names: ['a'] },
  {
    id: 'unless no node has caught up',
    members: [member('a', { ready: false }), member('b', { ready: false })],
    names: ['a', 'b'],
  },
  { id: 'a node of another org may not', members: [member('a'), member('b', { org: 'other' })], names: ['a'] },
  {
    id: 'a node without the role may not',
    members: [member('a'), member('b', { roles: ['aggregator'] })],
    names: ['a'],
  },
  { id: 'without members there is no owner', members: [], names: [] },
];
for (const { id, members, names } of CASES) {
  test(`orchestrator / ownership / ${id}`, () => {
    assert.deepEqual(listOrchestrators('acme', members), names.map(peerNamed));
  });
}

test('orchestrator / ownership / an orchestrator that leaves hands over only its own subjects', () => {
  const all = ['a', 'b', 'c'].map(peerNamed);
  const left = all.slice(0, 2);
  for (let i = 0; i < 100; i++) {
    const before = findOwner(`acme/app#${i}`, { all, ofQuestions: [] });
    if (before !== all[2]) assert.equal(findOwner(`acme/app#${i}`, { all: left, ofQuestions: [] }), before);
  }
  assert.equal(findOwner('acme/app#1', NO_OWNERS), undefined);
});

test('orchestrator / ownership / a question belongs to an orchestrator that can read it', () => {
  const owners = { all: ['a', 'b', 'c'].map(peerNamed), ofQuestions: [peerNamed('b')] };
  for (let i = 0; i < 20; i++) assert.equal(findOwner(`question:${i}`, owners), peerNamed('b'));
});

test('orchestrator / ownership / one orchestrator owns all alert groups, unless an older one may own subjects', () => {
  const current = ['a', 'b', 'c'].map((name) => member(name, { card: cardOf(name, { level: NODE_LEVEL }) }));
  const fingerprints = Array.from({ length: 20 }, (_, i) => String(i).padStart(12, 'a'));
  const groups = fingerprints.flatMap((each) => [`alertmanager/Down/${each}`, `grafana/${each}`]);
  const pulls = fingerprints.map((_, i) => `grafana/loki#${i}`);
  const countOwners = (subjects: readonly string[], members: readonly Member[]) =>
    new Set(subjects.map((subject) => findOwner(subject, listOwners('acme', members)))).size;
  assert.equal(countOwners(groups, [...current, member('old', { live: false })]), 1);
  assert.equal(countOwners(pulls, current), 3);
  const mixed = listOwners('acme', [...current, member('old')]);
  for (const subject of groups) assert.equal(findOwner(subject, mixed), rendezvousOwner(subject, mixed.all));
});
