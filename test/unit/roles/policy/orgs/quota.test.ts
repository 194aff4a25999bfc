import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findQuotaProblem } from '../../../../../roles/policy/orgs/quota.ts';
import type { OrgQuota } from '../../../../../roles/ports/orgs/org-policy.ts';

const NOW = Date.parse('2026-03-01T22:30:00Z');
const MIDNIGHT = Date.parse('2026-03-02T00:00:00Z');

interface Case {
  readonly id: string;
  readonly used: OrgQuota;
  readonly quota: OrgQuota;
  readonly next: OrgQuota;
  readonly problem?: { readonly reason: string; readonly until?: number };
}

const CASES: readonly Case[] = [
  { id: 'no limits', used: { usd: 1e6 }, quota: {}, next: { usd: 1e6 } },
  { id: 'the last offer', used: { offers: 9 }, quota: { offers: 10 }, next: { offers: 1 } },
  {
    id: 'one offer too many',
    used: { offers: 10 },
    quota: { offers: 10 },
    next: { offers: 1 },
    problem: { reason: 'the quota of 10 offers a day is used up', until: MIDNIGHT },
  },
  {
    id: 'money used up, and an unknown price',
    used: { usd: 5.2 },
    quota: { usd: 5 },
    next: { offers: 1 },
    problem: { reason: 'the quota of 5 USD a day is used up', until: MIDNIGHT },
  },
  {
    id: 'too little left',
    used: { bytes: 800 },
    quota: { bytes: 1_000 },
    next: { bytes: 300 },
    problem: {
      reason: 'the quota of 1000 bytes a day would be exceeded: 800 are used, and this task needs 300',
      until: MIDNIGHT,
    },
  },
  {
    id: 'more than a whole day allows',
    used: { offers: 10 },
    quota: { offers: 10, tokens: 100 },
    next: { tokens: 101 },
    problem: { reason: 'the quota of 100 tokens a day is too small for this task' },
  },
  {
    id: 'a quota of nothing',
    used: {},
    quota: { usd: 0 },
    next: {},
    problem: { reason: 'the quota of 0 USD a day is too small for this task' },
  },
];

for (const { id, used, quota, next, problem } of CASES) {
  test(`policy / orgs / quota / ${id}`, () => {
    assert.deepEqual(findQuotaProblem(used, quota, next, NOW), problem);
  });
}
