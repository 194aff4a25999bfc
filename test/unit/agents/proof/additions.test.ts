import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findToleratedAddition } from '../../../../agents/proof/additions.ts';

const BASE = 'export function total(n) {}\nexport function sum(...all) {}\n';
const HEAD =
  'export function total(\n  n,\n  coupon = pick(1, 2),\n) {}\nexport function sum(a, b) {}\nexport function ship({ gift } = {}) { options.fast; item.discount; }\n';
const CASES = {
  'equal(total(80, true), 80)': 'a parameter of `total`',
  'total(...args)': 'a parameter of `total`',
  'sum({ gift: true })': 'the option `gift`',
  'sum({ fast })': 'the option `fast`',
  'sum({ discount: null })': undefined,
  'throws(() => ship())': '`ship`',
  'equal(total(80), 80)': undefined,
  "equal(total([1, 2].join('),'),), 80)": undefined,
  'equal(sum(1, 2), 3)': undefined,
  'equal(ship(), 5)': undefined,
};

for (const [code, added] of Object.entries(CASES)) {
  test(`proof / ${code} tolerates the absence of ${added ?? 'nothing'}`, async () => {
    const written = { path: 'a.test.js', name: 'new case', code };
    assert.equal(await findToleratedAddition(written, new Map([['a.js', BASE]]), { read: async () => HEAD }), added);
  });
}
