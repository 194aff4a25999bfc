import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOwner, listOrchestrators } from '../../../../roles/orchestrator/ownership.ts';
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
    const before = findOwner(`acme/app#${i}`, all);
    if (before !== all[2]) assert.equal(findOwner(`acme/app#${i}`, left), before);
  }
  assert.equal(findOwner('acme/app#1', []), undefined);
});

test('orchestrator / ownership / one orchestrator owns all alert groups', () => {
  const owners = ['a', 'b', 'c'].map(peerNamed);
  const fingerprints = Array.from({ length: 20 }, (_, i) => String(i).padStart(12, 'a'));
  const groups = fingerprints.flatMap((each) => [`alertmanager/Down/${each}`, `grafana/${each}`]);
  const pulls = fingerprints.map((_, i) => `grafana/loki#${i}`);
  const listOwners = (subjects: readonly string[]) => [...new Set(subjects.map((each) => findOwner(each, owners)))];
  assert.deepEqual(listOwners(groups), [rendezvousOwner('alerts', owners)]);
  assert.equal(listOwners(pulls).length, 3);
});
