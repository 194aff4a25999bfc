import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRevocationNotes } from '../../../../../../../daemon/commands/cli/commands/org/revocation-notes.ts';
import { resolveTarget } from '../../../../../../../daemon/commands/cli/commands/org/revocation-targets.ts';
import type { PeerView } from '../../../../../../../protocols/api/operator.ts';
import { parsePeerId } from '../../../../../../../protocols/ids.ts';
import { nextUuid } from '../../../../../../support/seeded-data.ts';
import { PEERS } from '../../fixture-views.ts';

const peerOf = (letter: string) => parsePeerId(`12D3KooW${letter.repeat(44)}`);
const nodeOf = (name: string, letter: string, credential: PeerView['credential'] = {}): PeerView => ({
  ...(PEERS[0] ?? assert.fail()),
  name,
  peer: peerOf(letter),
  credential,
});
const CREDENTIAL = nextUuid();
const nodes = [nodeOf('one', 'a', { id: CREDENTIAL, issues: true }), nodeOf('two', 'b'), nodeOf('two', 'c')];
const known = { nodes, mayBeUnknown: () => false };

test('cli / revocation / names, short ids and whole ids mean one node', () => {
  for (const text of ['one', 'aaaaaaaa', '…aaaaaaaa', '...aaaaaaaa', peerOf('a')]) {
    assert.equal(resolveTarget(text, known).id, peerOf('a'));
  }
  assert.deepEqual(resolveTarget(CREDENTIAL, known), { kind: 'credential', id: CREDENTIAL, node: nodes[0] });
  assert.throws(() => resolveTarget('two', known), { code: 'node-ambiguous', message: /…bbbbbbbb.*…cccccccc/ });
  for (const text of ['three', 'aaa', '', peerOf('d'), nextUuid()]) {
    assert.throws(() => resolveTarget(text, known), { code: 'not-found' });
  }
});

test('cli / revocation / only whole ids can be forced', () => {
  const forced = { nodes, mayBeUnknown: () => true };
  assert.equal(resolveTarget(peerOf('d'), forced).kind, 'node');
  assert.throws(() => resolveTarget('three', forced), { code: 'not-found' });
});

test('cli / revocation / the notes name each way back, and none that is closed', () => {
  const done = { isChanged: true, isApplied: true, missing: [], keys: ['KEY'] };
  const outcome = { ...done, targets: [resolveTarget('one', known)], nodes, hasSecret: true };
  assert.match(
    buildRevocationNotes({ ...outcome, missing: ['two'] }).join('\n'),
    /only by some nodes[\s\S]*are not enforced on two.*org\.keys: \[KEY\]/,
  );
  assert.match(buildRevocationNotes(outcome).join('\n'), /still knows mesh\.secret[\s\S]*one has the issuing key/);
  const required = [nodeOf('one', 'a', { required: true })];
  for (const closed of [{ hasSecret: false }, { nodes: required }]) {
    assert.doesNotMatch(buildRevocationNotes({ ...outcome, ...closed }).join('\n'), /mesh\.secret/);
  }
});
