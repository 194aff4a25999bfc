import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Culprit } from '../../../../../../daemon/commands/backtest/history/history.ts';
import {
  classifyFix,
  drawSample,
  orderForSampling,
} from '../../../../../../daemon/commands/backtest/history/sample.ts';
import { type FixKind, SAMPLE_LINES } from '../../../../../../protocols/api/backtest.ts';

function createCulprits(
  name: string,
  length: number,
  kinds: readonly FixKind[],
  lines: number = SAMPLE_LINES.smallCommit,
): Culprit[] {
  return Array.from({ length }, (_, at) => {
    const change = { commit: `${name}${at}`, base: '', subject: '', message: '', date: '', lines };
    const link = { confidence: at % 2 === 0 ? 'possible' : 'likely', reason: '', paths: [] } as const;
    return {
      ...change,
      fixes: kinds.map((kind, nth) => ({ ...change, ...link, commit: `${name}${at}-${nth}`, kind })),
    };
  });
}

/** The hashes alone would select only small fixes. */
const CULPRITS = [
  ...createCulprits('a', 40, ['small']),
  ...createCulprits('b', 30, ['large']),
  ...createCulprits('c', 10, ['addition']),
  ...createCulprits('d', 20, ['small'], SAMPLE_LINES.smallCommit + 1),
];

test('backtest / sample / the kind of a fix depends on its changed code', () => {
  const add = (length: number) => Array.from({ length }, () => '+run();');
  const rows: [string[], FixKind][] = [
    [['-walk();', ...add(SAMPLE_LINES.smallFix - 1), '+// Why.', '+', ' stay();'], 'small'],
    [['-walk();', ...add(SAMPLE_LINES.smallFix)], 'large'],
    [['-walk();'], 'small'],
    [['-// Why.', ...add(1)], 'addition'],
    [add(100), 'addition'],
  ];
  for (const [lines, kind] of rows) assert.equal(classifyFix([{ lines }]), kind, lines.join());
});

test('backtest / sample / each group gets its share of a sample of any size', () => {
  for (const tens of [1, 2, 5, 10])
    assert.deepEqual(drawSample(orderForSampling(CULPRITS), tens * 10, 3).groups, {
      small: { linked: 60, selected: 6 * tens },
      large: { linked: 30, selected: 3 * tens },
      addition: { linked: 10, selected: tens },
      largeCommit: { linked: 20, selected: 2 * tens },
    });
});

test('backtest / sample / neither the order of the history nor a sure link changes the draw', () => {
  const all = [...CULPRITS, ...createCulprits('e', 5, ['large', 'small'])];
  const reversed = all.toReversed().map((each) => ({ ...each, fixes: each.fixes.toReversed() }));
  assert.deepEqual(orderForSampling(reversed), orderForSampling(all));
  assert.deepEqual(
    orderForSampling(createCulprits('a', 3, ['small'])).map(({ fixes }) => fixes[0]?.confidence),
    ['possible', 'likely', 'possible'],
  );
});

test('backtest / sample / each fix is either selected or skipped with a reason', () => {
  const { culprits, skipped, groups } = drawSample(createCulprits('a', 2, ['small', 'small', 'large']), 1, 2);
  assert.deepEqual(
    culprits.flatMap(({ fixes }) => fixes.map(({ commit }) => commit)),
    ['a0-0', 'a0-1'],
  );
  assert.deepEqual(
    skipped.map(({ commit, reason }) => `${commit} ${reason}`),
    ['a0-2 same-culprit', 'a1-0 not-drawn', 'a1-1 not-drawn', 'a1-2 not-drawn'],
  );
  assert.deepEqual(
    [groups.small, groups.large],
    [
      { linked: 4, selected: 2 },
      { linked: 2, selected: 0 },
    ],
  );
});
