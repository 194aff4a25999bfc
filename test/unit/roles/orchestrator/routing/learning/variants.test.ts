import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RouteRule } from '../../../../../../protocols/work/route.ts';
import { chooseVariant, listVariants } from '../../../../../../roles/orchestrator/routing/learning/variants.ts';

const SUBJECTS = Array.from({ length: 2_000 }, (_, i) => `acme/app#${i}`);

function ruleOf(variants: NonNullable<RouteRule['variants']>, name = 'review'): RouteRule {
  return { name, match: {}, generals: ['security-general'], strategy: 'round_robin', priority: 'normal', variants };
}

function split(rule: RouteRule): (string | undefined)[] {
  return SUBJECTS.map((subject) => chooseVariant(rule, subject)?.name);
}

function assertShare(flags: readonly boolean[], share: number): void {
  const actual = flags.filter(Boolean).length / flags.length;
  assert.ok(Math.abs(actual - share) < 0.04, `${actual} is not near ${share}`);
}

test('routing / variants / subjects are split by weight', () => {
  const names = split(ruleOf([{ name: 'a', weight: 4 }, { name: 'b' }]));
  assertShare(
    names.map((name) => name === 'b'),
    0.2,
  );
});

test('routing / variants / the split is the same in every build', () => {
  assert.equal(
    split(ruleOf([{ name: 'a' }, { name: 'b' }]))
      .slice(0, 16)
      .join(''),
    'bbbababbababbbab',
  );
});

test('routing / variants / a larger weight takes no subject from its variant, and the order moves none', () => {
  const before = split(ruleOf([{ name: 'a', weight: 9 }, { name: 'b' }]));
  const after = split(ruleOf([{ name: 'a' }, { name: 'b' }]));
  assert.ok(before.every((name, i) => name === 'a' || after[i] === 'b'));
  assert.deepEqual(split(ruleOf([{ name: 'b' }, { name: 'a' }])), after);
});

test('routing / variants / two experiments split independently', () => {
  const [one = [], other = []] = ['one', 'other'].map((name) => split(ruleOf([{ name: 'a' }, { name: 'b' }], name)));
  assertShare(
    one.map((name, i) => name === other[i]),
    0.5,
  );
});

test('routing / variants / any change of a variant, also an inherited one, begins another experiment', () => {
  const base = ruleOf([{ name: 'a' }, { name: 'b', model: 'openai/x' }]);
  const rules: RouteRule[] = [
    base,
    { ...base, generals: ['triage-general'] },
    ruleOf([{ name: 'a' }, { name: 'b', model: 'openai/y' }]),
    ruleOf([
      { name: 'a', weight: 2 },
      { name: 'b', model: 'openai/x' },
    ]),
  ];
  assert.equal(new Set(rules.map((rule) => listVariants(rule)[0]?.design)).size, rules.length);
});
