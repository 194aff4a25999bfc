import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectRemarks, deriveRemarkId, type Review } from '../../../../../agents/review/remarks/remarks.ts';
import type { Finding } from '../../../../../protocols/work/result.ts';
import { seeded, shuffled } from '../../../../fakes/manual-runtime.ts';
import { FAULT, HEADS, reviewOf } from '../../../../fakes/reviews.ts';

const [FIRST, SECOND, THIRD] = HEADS;
const ID = deriveRemarkId(FAULT, reviewOf('security', []));
const OTHER_WORDS: Finding = { ...FAULT, title: 'Timing', detail: 'Others can measure it.' };

const ONE: readonly { id: string; reviews: readonly Review[]; are: readonly string[] }[] = [
  {
    id: 'one fault that two generals find on one line, in whatever words',
    reviews: [reviewOf('code-review', [FAULT]), reviewOf('security', [OTHER_WORDS])],
    are: ['Compares with == by code-review-general security-general'],
  },
  {
    id: 'the gravest words count',
    reviews: [reviewOf('code-review', [{ ...FAULT, severity: 'low' }]), reviewOf('security', [OTHER_WORDS])],
    are: ['Timing by code-review-general security-general'],
  },
  {
    id: 'one title on neighbouring lines is one fault',
    reviews: [reviewOf('security', [FAULT]), reviewOf('code-review', [{ ...FAULT, line: 3 }])],
    are: ['Compares with == by security-general code-review-general'],
  },
  {
    id: 'rules report each line',
    reviews: [reviewOf('security', [FAULT, { ...FAULT, line: 3 }], { engine: 'offline-rules' })],
    are: ['Compares with == by security-general', 'Compares with == by security-general'],
  },
  {
    id: 'lines far apart are two faults',
    reviews: [reviewOf('security', [FAULT, { ...FAULT, line: 5 }])],
    are: ['Compares with == by security-general', 'Compares with == by security-general'],
  },
  {
    id: 'what is about the whole is told apart by words',
    reviews: [
      reviewOf('a', [
        { ...FAULT, where: undefined, line: undefined },
        { ...OTHER_WORDS, line: undefined },
      ]),
    ],
    are: ['Compares with == by a-general', 'Timing by a-general'],
  },
  {
    id: 'what is not worth a word',
    reviews: [reviewOf('security', [FAULT], { note: { least: 'critical' } })],
    are: [],
  },
  {
    id: 'said again of a later commit',
    reviews: [
      reviewOf('security', [FAULT]),
      reviewOf('code-review', [{ ...OTHER_WORDS, line: 9 }], { head: SECOND, note: { repeats: { 0: ID } } }),
    ],
    are: ['Compares with == by security-general code-review-general'],
  },
];
for (const { id, reviews, are } of ONE) {
  test(`review / remarks / ${id}`, () =>
    assert.deepEqual(
      collectRemarks(reviews).map(({ title, by }) => `${title} by ${by.join(' ')}`),
      are,
    ));
}

const SETTLING: readonly { id: string; later: readonly Review[]; is: boolean }[] = [
  { id: 'nobody has looked again', later: [], is: false },
  { id: 'both say so', later: [says('code-review', true), says('security', true)], is: true },
  { id: 'one says so, and the other has not looked again', later: [says('security', true)], is: true },
  {
    id: 'one says so, and the other leaves it open',
    later: [says('security', true), says('code-review', false)],
    is: false,
  },
  { id: 'somebody who never found it', later: [says('architecture', false), says('security', true)], is: true },
];
for (const { id, later, is } of SETTLING) {
  test(`review / remarks / a remark of two generals is ${is ? 'settled' : 'open'}: ${id}`, () => {
    const found = [reviewOf('code-review', [FAULT]), reviewOf('security', [OTHER_WORDS])];
    assert.deepEqual(
      collectRemarks([...found, ...later]).map(({ isSettled }) => isSettled),
      [is],
    );
  });
}

function says(name: string, isSettled: boolean): Review {
  return reviewOf(name, [], { head: SECOND, ...(isSettled && { settled: [ID] }) });
}

test('review / remarks / are the same in any order in which generals finish, without duplicates', () => {
  const random = seeded(11);
  for (let round = 0; round < 200; round++) {
    const finding = () => ({ ...FAULT, line: 1 + Math.floor(random() * 4), title: `Words ${random()}` });
    const reviews = ['a', 'b', 'c'].map((name) => reviewOf(name, Array.from({ length: 3 }, finding)));
    const places = (each: readonly Review[]) => collectRemarks(each).map(({ id, line }) => `${id} ${line}`);
    const found = places(reviews);
    assert.equal(new Set(found.map((place) => place.split(' ')[1])).size, found.length);
    assert.deepEqual(places(shuffled(reviews, random)).sort(), found.sort());
  }
});

test('review / remarks / text, line and fix of findings that match come from the most severe one', () => {
  const minor = reviewOf('code-review', [{ ...FAULT, severity: 'low', detail: 'Minor.', replacement: 'minor();' }]);
  const describe = (other: Review) =>
    collectRemarks([minor, other]).map(({ detail, line, fix }) => [detail, line, fix?.replacement]);
  const severe = { ...FAULT, line: 3, replacement: 'severe();' };
  assert.deepEqual(describe(reviewOf('security', [severe])), [[FAULT.detail, 3, 'severe();']]);
  const later = reviewOf('security', [severe], { head: SECOND, note: { repeats: { 0: ID } } });
  assert.deepEqual(describe(later), [[FAULT.detail, 2, undefined]]);
});

const ofOurs = (head: string, findings: Finding[], settled?: string[]): Review => {
  const review = reviewOf('security', findings, { head, note: { repeats: { 0: ID } } });
  return { ...review, answer: { ...review.answer, settled } };
};
const ofPartner = (...args: Parameters<typeof ofOurs>): Review => ({
  ...ofOurs(...args),
  general: 'security-general-at-globex',
  isByPartner: true,
});

const WITH_PARTNER: readonly (readonly [title: string, reviews: readonly Review[], isSettled: boolean])[] = [
  ['settles its own remark', [ofPartner(FIRST, [FAULT]), ofPartner(SECOND, [], [ID])], true],
  [
    'cannot settle what this org found too',
    [ofOurs(FIRST, [FAULT]), ofPartner(FIRST, [FAULT]), ofPartner(SECOND, [], [ID])],
    false,
  ],
  [
    'does not reopen a remark by silence',
    [ofPartner(FIRST, [FAULT]), ofOurs(SECOND, [], [ID]), ofPartner(THIRD, [])],
    true,
  ],
  [
    'keeps a remark open that it repeats at the same commit',
    [ofPartner(FIRST, [FAULT]), ofPartner(SECOND, [FAULT]), ofOurs(SECOND, [], [ID])],
    false,
  ],
  [
    'does not keep it open at a later commit',
    [ofPartner(FIRST, [FAULT]), ofPartner(SECOND, [FAULT]), ofOurs(THIRD, [], [ID])],
    true,
  ],
];

for (const [title, reviews, isSettled] of WITH_PARTNER) {
  test(`review / remarks / a partner ${title}`, () => {
    assert.deepEqual(
      collectRemarks(reviews).map((remark) => remark.isSettled),
      [isSettled],
    );
  });
}
