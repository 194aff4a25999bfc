import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lentEventId } from '../../../../protocols/orgs/lent-work.ts';
import {
  type Budgets,
  findShortage,
  type Limit,
  type Payer,
  resolveBudgetAccounts,
} from '../../../../roles/models/budget.ts';
import type { Amount } from '../../../../roles/models/cost.ts';

const NONE: Budgets = { generals: {}, repositories: {} };
const WHO = { general: 'security-general', repository: 'acme/app' };

interface PurseCase {
  readonly id: string;
  readonly budgets: Partial<Budgets>;
  readonly who?: Partial<Payer>;
  readonly purses: readonly (readonly [scope: string, name: string, limit: Limit])[];
}

const PURSES: readonly PurseCase[] = [
  { id: 'without budgets there are none', budgets: {}, purses: [] },
  { id: 'one for the day', budgets: { day: { usd: 1 } }, purses: [['day', '', { usd: 1 }]] },
  {
    id: 'the same for every general',
    budgets: { perGeneral: { tokens: 5 } },
    purses: [['general', 'security-general', { tokens: 5 }]],
  },
  {
    id: 'a general’s own limit overrides the one for every general',
    budgets: { perGeneral: { tokens: 5 }, generals: { 'security-general': { usd: 2 } } },
    purses: [['general', 'security-general', { usd: 2 }]],
  },
  {
    id: 'a general by its short name',
    budgets: { generals: { security: { usd: 2 } } },
    purses: [['general', 'security-general', { usd: 2 }]],
  },
  {
    id: 'a repository in another spelling, before the pattern of its owner',
    budgets: { repositories: { 'acme/*': { usd: 9 }, 'Acme/App.git': { usd: 1 } } },
    purses: [['repository', 'acme/app', { usd: 1 }]],
  },
  {
    id: 'each repository of an owner',
    budgets: { repositories: { '*': { usd: 1 }, 'acme/*': { usd: 9 } } },
    purses: [['repository', 'acme/app', { usd: 9 }]],
  },
  { id: 'the limit of another general does not apply', budgets: { generals: { 'x-general': { usd: 2 } } }, purses: [] },
  {
    id: 'one for a repository',
    budgets: { perRepository: { usd: 1 }, repositories: { 'acme/other': { usd: 9 } } },
    purses: [['repository', 'acme/app', { usd: 1 }]],
  },
  {
    id: 'an event without repository is charged to no repository',
    budgets: { perRepository: { usd: 1 } },
    who: { repository: '' },
    purses: [],
  },
  {
    id: 'work for another org is charged to its quota, not to a repository',
    budgets: {
      day: { usd: 9 },
      perRepository: { usd: 1 },
      quotaOf: (org) => (org === 'acme' ? { usd: 5 } : undefined),
    },
    who: { repository: 'org/acme', eventId: lentEventId('acme', '1') },
    purses: [
      ['day', '', { usd: 9 }],
      ['repository', 'org/acme', { usd: 5 }],
    ],
  },
  {
    id: 'all of them together',
    budgets: { day: { usd: 3 }, perGeneral: { usd: 2 }, perRepository: { usd: 1 } },
    purses: [
      ['day', '', { usd: 3 }],
      ['general', 'security-general', { usd: 2 }],
      ['repository', 'acme/app', { usd: 1 }],
    ],
  },
];
for (const { id, budgets, who, purses } of PURSES) {
  test(`models / budget / applicable budgets: ${id}`, () => {
    const found = resolveBudgetAccounts({ ...WHO, ...who }, { ...NONE, ...budgets });
    assert.deepEqual(
      found.map(({ scope, name, limit }) => [scope, name, limit]),
      purses,
    );
  });
}

interface LimitCase {
  readonly id: string;
  readonly limit: Limit;
  readonly used: Amount;
  readonly most: Amount;
  readonly short?: readonly [what: string, left: number];
}

const dollars = (usd: number, tokens = 0): Amount => ({ nanoUsd: usd * 1e9, tokens });
const LIMITS: readonly LimitCase[] = [
  { id: 'a call that fits', limit: { usd: 1 }, used: dollars(0.5), most: dollars(0.4) },
  { id: 'a call that fits exactly', limit: { usd: 1 }, used: dollars(0.75), most: dollars(0.25) },
  {
    id: 'a call that is a billionth too expensive',
    limit: { usd: 1 },
    used: dollars(0.75),
    most: { nanoUsd: 250_000_001, tokens: 0 },
    short: ['usd', 0.25],
  },
  { id: 'an exhausted budget', limit: { usd: 1 }, used: dollars(1), most: dollars(0.1), short: ['usd', 0] },
  {
    id: 'a budget overspent by another node',
    limit: { usd: 1 },
    used: dollars(7),
    most: dollars(0.1),
    short: ['usd', 0],
  },
  { id: 'a free model after the money is spent', limit: { usd: 1 }, used: dollars(1), most: dollars(0, 500) },
  { id: 'a limit of zero', limit: { usd: 0 }, used: dollars(0), most: dollars(0.1), short: ['usd', 0] },
  { id: 'enough tokens', limit: { tokens: 100 }, used: dollars(9, 60), most: dollars(9, 40) },
  { id: 'too few tokens', limit: { tokens: 100 }, used: dollars(0, 60), most: dollars(0, 41), short: ['tokens', 40] },
  {
    id: 'money is reported before tokens',
    limit: { usd: 1, tokens: 1 },
    used: dollars(1),
    most: dollars(1, 9),
    short: ['usd', 0],
  },
  { id: 'no limit', limit: {}, used: dollars(1e6, 1e9), most: dollars(1e6, 1e9) },
];
for (const { id, limit, used, most, short } of LIMITS) {
  test(`models / budget / ${id}`, () => {
    const shortage = findShortage(most, [{ scope: 'day', name: '', limit, key: '' }], () => used);
    assert.deepEqual(shortage && [shortage.what, shortage.left], short);
  });
}
