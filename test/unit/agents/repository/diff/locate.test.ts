import assert from 'node:assert/strict';
import { test } from 'node:test';
import { locateFinding } from '../../../../../agents/repository/diff/locate.ts';

const FILES = ['src/cart.ts', 'b/real.ts', 'web/index.ts', 'api/index.ts', 'odd:12'].map((path) => ({
  path,
  status: 'modified' as const,
  additions: 1,
  deletions: 0,
}));

const SEEN = ['src/caller.ts'];

const CASES = {
  './src/cart.ts': 'src/cart.ts',
  'b/src/cart.ts': 'src/cart.ts',
  '/src/cart.ts': 'src/cart.ts',
  'src\\cart.ts': 'src/cart.ts',
  'cart.ts': 'src/cart.ts',
  '`src/cart.ts:7`': 'src/cart.ts 7',
  'src/cart.ts:7-9': 'src/cart.ts 7',
  'src/cart.ts#L7': 'src/cart.ts 7',
  'src/cart.ts (line 7)': 'src/cart.ts 7',
  'b/real.ts': 'b/real.ts',
  'odd:12': 'odd:12',
  'index.ts': '',
  'lib/src/cart.ts:5': '',
  './caller.ts:3': 'src/caller.ts 3',
  description: 'description',
};
for (const [written, meant] of Object.entries(CASES)) {
  test(`diff / locate / ${written} is ${meant}`, () => {
    const { where, line } = locateFinding({ severity: 'low', title: '', detail: '', where: written }, FILES, SEEN);
    assert.equal([where, line].join(' ').trim(), meant);
  });
}

test('diff / locate / only a changed file gets a fix, and an invented one gets no line', () => {
  const fix = { severity: 'low', title: '', detail: '', line: 5, endLine: 5, replacement: '}' } as const;
  const located = ['cart.ts', 'src/caller.ts', 'lib/cart.js'].map((where) =>
    locateFinding({ ...fix, where }, FILES, SEEN),
  );
  assert.deepEqual(
    located.map(({ line, replacement }) => [line, replacement]),
    [
      [5, '}'],
      [5, undefined],
      [undefined, undefined],
    ],
  );
});
