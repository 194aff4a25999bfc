import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleOnSets } from '../../../../../../../daemon/commands/cli/commands/org/set-rulings.ts';
import { buildPeerViews } from '../../../../../../../operator/views/peer-views.ts';
import { peerNamed } from '../../../../../../fakes/cards.ts';
import { memberOf } from '../../../../../../fakes/members.ts';

test('cli / org revoke / only sets that other nodes run are spared, and a credential ends its predecessors', () => {
  const writer = peerNamed('writer');
  const running = (name: string, id: string) =>
    memberOf(name, {}, { presence: { definitions: { from: [], running: { id, version: 1, writer } } } });
  const members = [running('issuer', 'current'), running('worker', 'older'), running('writer', 'hidden')];
  const nodes = buildPeerViews(members, peerNamed('issuer'), 0);
  const node = nodes.find(({ peer }) => peer === writer);
  const spared = ['current', 'older'].map((id) => ({ id, writer }));
  assert.deepEqual(ruleOnSets([{ kind: 'node', id: writer, node }], nodes, 5), { spared, holders: [] });
  assert.deepEqual(ruleOnSets([{ kind: 'credential', id: 'id', node }], nodes, 5.5), {
    spared,
    holders: [{ peer: writer, issuedBefore: 5 }],
  });
  assert.deepEqual(ruleOnSets([{ kind: 'issuer', id: 'key' }], nodes, 5).spared, spared.slice(0, 1));
  assert.deepEqual(ruleOnSets([{ kind: 'node', id: peerNamed('worker') }], nodes, 5).spared, []);
});
