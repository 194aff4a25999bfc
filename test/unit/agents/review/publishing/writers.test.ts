import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rankReviewWriters } from '../../../../../agents/review/publishing/writers.ts';
import { memberOf } from '../../../../fakes/members.ts';

const writer = (name: string, writes = ['comment', 'review'], fields = {}) =>
  memberOf(name, { asksGitHub: true, writes }, fields);
const names = (subject: string, members: readonly ReturnType<typeof memberOf>[]) =>
  rankReviewWriters(subject, members).map((peer) => members.find((member) => member.peer === peer)?.presence.card.name);

test('review / writers / every node computes the same order, and pull requests are spread over the nodes', () => {
  const members = ['a', 'b', 'c'].map((name) => writer(name));
  const firsts = Array.from({ length: 60 }, (_, number) => names(`acme/app#${number}`, members)[0]);
  assert.deepEqual(
    firsts,
    Array.from({ length: 60 }, (_, number) => names(`acme/app#${number}`, members.toReversed())[0]),
  );
  assert.equal(new Set(firsts).size, 3);
});

test('review / writers / nodes that may write more kinds go first; nodes that are gone, leave or cannot write are left out', () => {
  const members = [
    writer('comments', ['comment']),
    writer('both'),
    writer('gone', undefined, { live: false }),
    writer('leaves', undefined, { presence: { draining: true } }),
    memberOf('older'),
  ];
  for (let number = 0; number < 20; number++) {
    assert.deepEqual(names(`acme/app#${number}`, members), ['both', 'comments']);
  }
});

test('review / writers / a node of 0.6.0 gains no rank by its entry that is no kind of effect', () => {
  const members = [writer('current'), writer('previous', ['comment', 'review', 'review-defaults'])];
  const firsts = Array.from({ length: 20 }, (_, number) => names(`acme/app#${number}`, members)[0]);
  assert.deepEqual(new Set(firsts), new Set(['current', 'previous']));
});
