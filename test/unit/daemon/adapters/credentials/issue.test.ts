import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isRenewalDue } from '../../../../../daemon/adapters/credentials/issue.ts';

const HOUR = 3_600;
const NOW = 1_000 * HOUR;

const CASES = [
  { id: 'a new one stays', iat: NOW - HOUR, due: false },
  { id: 'one after half of its life is renewed', iat: NOW - 13 * HOUR, due: true },
  { id: 'one of an issuer whose clock was ahead is renewed', iat: NOW + HOUR, due: true },
  { id: 'one of an issuer whose clock is slightly ahead stays', iat: NOW + 30, due: false },
];

for (const { id, iat, due } of CASES) {
  test(`credentials / renewal / ${id}`, () => assert.equal(isRenewalDue({ iat, exp: iat + 24 * HOUR }, NOW), due));
}
