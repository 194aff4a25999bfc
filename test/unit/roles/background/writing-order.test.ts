import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Presence } from '../../../../protocols/presence.ts';
import { rankWriters } from '../../../../roles/background/writing-order.ts';
import { peerNamed } from '../../../fakes/cards.ts';

function member(name: string, writes: readonly string[] | undefined, live = true) {
  const presence = { card: { asksGitHub: true, writes } } as unknown as Pick<Presence, 'card'>;
  return { peer: peerNamed(name), live, presence };
}

test('policy / writing order / only live nodes that may write it, the same order whoever asks', () => {
  const members = [member('a', ['comment']), member('b', ['comment', 'review']), member('c', ['comment'], false)];
  const others = [member('d', ['review']), member('e', undefined)];
  const order = rankWriters('acme/app#7', { kind: 'comment', subject: 'acme/app#7' }, [...members, ...others]);
  assert.deepEqual([...order].sort(), [peerNamed('a'), peerNamed('b')].sort());
  assert.deepEqual(
    rankWriters('acme/app#7', { kind: 'comment', subject: 'acme/app#7' }, [...others, ...members].reverse()),
    order,
  );
});
