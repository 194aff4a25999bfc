import assert from 'node:assert/strict';
import { test } from 'node:test';
import { locateFinding } from '../../../../../agents/repository/diff/locate.ts';

const FILES = ['src/cart.ts', 'b/real.ts', 'web/index.ts', 'api/index.ts', 'odd:12'].map((path) => ({
  path,
  status: 'modified' as const,
  additions: 1,
  deletions: 0,
}));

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
  'index.ts': 'index.ts',
  description: 'description',
};
for (const [written, meant] of Object.entries(CASES)) {
  test(`diff / locate / ${written} is ${meant}`, () => {
    const { where, line } = locateFinding({ severity: 'low', title: '', detail: '', where: written }, FILES);
    assert.equal([where, line].join(' ').trim(), meant);
  });
}
