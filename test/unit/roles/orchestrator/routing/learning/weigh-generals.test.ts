import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeLearning } from '../../../../../../protocols/display/learning-text.ts';
import type { RemarkOutcomes } from '../../../../../../protocols/records/outcome-records.ts';
import { TrackRecords } from '../../../../../../roles/orchestrator/routing/learning/track-records.ts';
import {
  type WeighingFacts,
  weighGenerals,
} from '../../../../../../roles/orchestrator/routing/learning/weigh-generals.ts';
import { remarksOf } from '../../../../../fakes/exposures.ts';

const RULE = { name: 'review', generals: ['a', 'b'] };
const GO = [...remarksOf('a', 40, 30), ...remarksOf('b', 40, 10)];

function weigh(remarks: readonly RemarkOutcomes[], facts: Partial<WeighingFacts> = {}, repository = 'acme/app') {
  const records = new TrackRecords();
  for (const remark of remarks) records.add(remark);
  const all = { records, reviewers: [], isAvailable: () => true, ...facts };
  return (subject = 'acme/app#new') => weighGenerals(RULE, { subject, repository }, all);
}

test('routing / learned / subjects follow the weights', () => {
  const decide = weigh(GO);
  const chosen = Array.from({ length: 1_000 }, (_, i) => decide(`acme/app#new-${i}`).chosen.join());
  assert.deepEqual(new Set(chosen), new Set(['a', 'b']));
  assert.ok(Math.abs(chosen.filter((name) => name === 'a').length - 750) < 50);
  assert.deepEqual(describeLearning({ weighings: [decide()] }).slice(1), [
    ['weights', 'a 75%: 75% of its findings helped on 40 pull requests'],
    ['weights', 'b 25%: 25% of its findings helped on 40 pull requests'],
  ]);
});

test('routing / learned / each language has its own weights', () => {
  const python = { language: 'Python', repository: 'acme/Tool' };
  const remarks = [...GO, ...remarksOf('a', 30, 0, python), ...remarksOf('b', 30, 30, python)];
  const { language, generals } = weigh(remarks, {}, 'acme/tool')();
  assert.deepEqual([language, ...generals.map(({ weight = 0 }) => weight.toFixed(2))], ['Python', '0.05', '0.95']);
});

const TOO_FEW: Readonly<Record<string, readonly RemarkOutcomes[]>> = {
  '29 pull requests': remarksOf('b', 29, 29),
  'many remarks at one pull request': remarksOf('b', 500, 500, { subject: 'acme/app#1' }),
  'remarks of fixed rules': remarksOf('b', 40, 40, { model: 'offline-rules' }),
  'remarks that were never posted': remarksOf('b', 40, 0, { outcomes: ['rejected'] }),
  'remarks in another language': remarksOf('b', 35, 35, { language: 'Rust' }),
};

for (const [name, ofB] of Object.entries(TOO_FEW)) {
  test(`routing / learned / ${name} are too few, and all generals get the event`, () => {
    const weighing = weigh([...remarksOf('a', 40, 30), ...ofB])();
    assert.deepEqual(weighing.chosen, ['a', 'b']);
    assert.match(describeLearning({ weighings: [weighing] }).join(), /chose by load.*not enough data/);
  });
}

test('routing / learned / a repository without remarks has no language', () => {
  const { language, chosen } = weigh(GO, {}, 'acme/new')();
  assert.deepEqual([language, chosen], [undefined, ['a', 'b']]);
});

test('routing / learned / a withdrawn remark did not help, and a large pull request has one vote', () => {
  const more = [
    ...remarksOf('b', 9, 0, { outcomes: ['posted', 'fixed', 'withdrawn'], repository: 'acme/other' }),
    ...remarksOf('b', 500, 0, { outcomes: ['posted', 'thumbsUp'], subject: 'acme/app#large' }),
  ];
  assert.equal(weigh([...GO, ...more])().generals[1]?.score, 11 / 50);
});

test('routing / learned / a pull request stays with its reviewers, also once only their remarks are known', () => {
  assert.deepEqual(weigh(GO, { reviewers: ['b', 'c', 'a'] })().chosen, ['a', 'b']);
  const ofB = GO.filter(({ general }) => general === 'b');
  assert.deepEqual(new Set(ofB.map(({ subject }) => weigh(GO)(subject).chosen.join())), new Set(['b']));
});

test('routing / learned / a general that no node can take is passed over, unless all are away', () => {
  const decide = weigh(GO, { isAvailable: (general) => general === 'b' });
  for (let i = 0; i < 20; i++) assert.deepEqual(decide(`acme/app#new-${i}`).chosen, ['b']);
  assert.deepEqual(weigh(GO, { isAvailable: () => false })().chosen, weigh(GO)().chosen);
});
