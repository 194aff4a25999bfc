import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listExpiringTokens } from '../../../../daemon/node/health/expiries.ts';

const DAY = 86_400_000;

test('node / expiries / only named tokens that were meant to last are watched, until they have expired', () => {
  const token = (name: string, days?: number) =>
    ({ name, role: 'viewer', createdAt: 0, ...(days && { expiresAt: days * DAY }) }) as const;
  const tokens = [token('prometheus', 90), token('for a week', 7), token('for ever')];
  const namesAt = (day: number) => listExpiringTokens(tokens, day * DAY).map(({ name }) => name);
  assert.deepEqual(namesAt(1), ['the token prometheus']);
  assert.deepEqual(namesAt(90), []);
});
