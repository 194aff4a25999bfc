import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { revocationNotes } from '../../../../../../daemon/cli/commands/org/revocation-notes.ts';
import { targetOf } from '../../../../../../daemon/cli/commands/org/revocation-targets.ts';
import type { PeerView } from '../../../../../../protocols/api/operator.ts';
import { peerIdOf } from '../../../../../../protocols/ids.ts';
import { PEERS } from '../../fixture-views.ts';

const peerOf = (letter: string) => peerIdOf(`12D3KooW${letter.repeat(44)}`);
const nodeOf = (name: string, letter: string, credential: PeerView['credential'] = {}): PeerView => ({
  ...(PEERS[0] ?? assert.fail()),
  name,
  peer: peerOf(letter),
  credential,
});
const CREDENTIAL = randomUUID();
const nodes = [nodeOf('one', 'a', { id: CREDENTIAL, issues: true }), nodeOf('two', 'b'), nodeOf('two', 'c')];
const known = { nodes, mayBeUnknown: () => false };

test('cli / revocation / names, short ids and whole ids mean one node', () => {
  for (const text of ['one', 'aaaaaaaa', '…aaaaaaaa', '...aaaaaaaa', peerOf('a')]) {
    assert.equal(targetOf(text, known).id, peerOf('a'));
  }
  assert.deepEqual(targetOf(CREDENTIAL, known), { kind: 'credential', id: CREDENTIAL, node: nodes[0] });
  assert.throws(() => targetOf('two', known), { code: 'node-ambiguous', message: /…bbbbbbbb.*…cccccccc/ });
  for (const text of ['three', 'aaa', '', peerOf('d'), randomUUID()]) {
    assert.throws(() => targetOf(text, known), { code: 'not-found' });
  }
});

test('cli / revocation / only whole ids can be forced', () => {
  const forced = { nodes, mayBeUnknown: () => true };
  assert.equal(targetOf(peerOf('d'), forced).kind, 'node');
  assert.throws(() => targetOf('three', forced), { code: 'not-found' });
});

test('cli / revocation / the notes name each way back, and none that is closed', () => {
  const done = { isChanged: true, isApplied: true, missing: [], keys: ['KEY'] };
  const outcome = { ...done, targets: [targetOf('one', known)], nodes, hasSecret: true };
  assert.match(
    revocationNotes({ ...outcome, missing: ['two'] }).join('\n'),
    /only by some nodes[\s\S]*do not act on two.*org\.keys: \[KEY\]/,
  );
  assert.match(revocationNotes(outcome).join('\n'), /still knows mesh\.secret[\s\S]*one has the issuing key/);
  const required = [nodeOf('one', 'a', { required: true })];
  for (const closed of [{ hasSecret: false }, { nodes: required }]) {
    assert.doesNotMatch(revocationNotes({ ...outcome, ...closed }).join('\n'), /mesh\.secret/);
  }
});
