import { generalName } from '../../protocols/generals.ts';
import { accountOf, askingOrgOf } from '../../protocols/lent-work.ts';
import { readRepositoryPattern } from '../../protocols/repository-pattern.ts';
import type { Spender } from '../ports/model.ts';
import { matchesRepository } from '../text/patterns/glob.ts';
import { type Amount, NOTHING } from './cost.ts';

/** Spending limit for one day in UTC, or one month. A missing value means no limit. */
export interface Limit {
  readonly usd?: number;
  readonly tokens?: number;
}

export interface Budgets {
  /** For the whole organisation. */
  readonly day?: Limit;
  /** For the whole organisation, in a calendar month. */
  readonly month?: Limit;
  /** For each general not in `generals`. */
  readonly perGeneral?: Limit;
  readonly generals: Readonly<Record<string, Limit>>;
  /** For each repository not in `repositories`. */
  readonly perRepository?: Limit;
  readonly repositories: Readonly<Record<string, Limit>>;
  /** Returns what work for another org may cost; undefined if this node does not know. Default: no limit. */
  readonly quotaOf?: (org: string) => Limit | undefined;
}

/** Returns all configured limits, whoever they apply to. */
export function limitsOf({ day, month, perGeneral, generals, perRepository, repositories }: Budgets): readonly Limit[] {
  const limits = [day, month, perGeneral, perRepository, ...Object.values(generals), ...Object.values(repositories)];
  return limits.filter((limit) => limit !== undefined);
}

/** Whoever makes a model call. */
export type Payer = Pick<Spender, 'general' | 'repository'> & Partial<Pick<Spender, 'eventId'>>;

const SCOPES = ['month', 'day', 'general', 'repository'] as const;
type Scope = (typeof SCOPES)[number];

/** A budget that a call is charged to. */
export interface Purse {
  readonly scope: Scope;
  /** Name of the general or the repository; empty for the day and the month. */
  readonly name: string;
  readonly limit: Limit;
  /** Its key in the configuration. */
  readonly key: string;
}

/**
 * Returns the limited budgets that a spender is charged to. Events without a repository are charged to no repository, and
 * those of another org to its quota.
 */
export function pursesOf(spender: Payer, budgets: Budgets): readonly Purse[] {
  const { general, repository, eventId = '' } = spender;
  const org = askingOrgOf(eventId);
  const { generals, perGeneral, repositories } = budgets;
  const perRepository = repository === '' ? undefined : budgets.perRepository;
  const ownName = generals[general]
    ? general
    : Object.keys(generals).find((name) => generalName(name.toLowerCase()) === general);
  const named = budgetNameOf(repository, Object.keys(repositories));
  const purses: readonly (Omit<Purse, 'limit'> & { readonly limit: Limit | undefined })[] = [
    // First, because the next day does not help if both are spent.
    { scope: 'month', name: '', limit: budgets.month, key: 'month' },
    { scope: 'day', name: '', limit: budgets.day, key: 'day' },
    ownName === undefined
      ? { scope: 'general', name: general, limit: perGeneral, key: 'perGeneral' }
      : { scope: 'general', name: general, limit: generals[ownName], key: `generals.${ownName}` },
    named === undefined
      ? { scope: 'repository', name: repository, limit: perRepository, key: 'perRepository' }
      : { scope: 'repository', name: repository, limit: repositories[named], key: `repositories.${named}` },
  ];
  const own = purses.flatMap(({ limit, key, ...purse }) =>
    limit === undefined ? [] : [{ ...purse, limit, key: `model.budgets.${key}` }],
  );
  const quota = org === undefined ? undefined : budgets.quotaOf?.(org);
  if (org === undefined || quota === undefined) return own;
  const lent: Purse = { scope: 'repository', name: accountOf(org), limit: quota, key: `orgs.${org}.quota` };
  return [...own.filter(({ scope }) => scope !== 'repository'), lent];
}

/** Of several names and patterns that match a repository, the one that spells out most of it counts. */
function budgetNameOf(repository: string, names: readonly string[]): string | undefined {
  const rankOf = (name: string) => {
    const pattern = readRepositoryPattern(name);
    return /[*?]/.test(pattern) ? pattern.replaceAll(/[*?]/g, '').length : Number.MAX_SAFE_INTEGER;
  };
  const matching = names.filter((name) => repository !== '' && matchesRepository(name, repository));
  return matching.sort((a, b) => rankOf(b) - rankOf(a))[0];
}

/** Why a budget does not cover a call. */
export interface Shortage {
  readonly purse: Purse;
  readonly what: 'usd' | 'tokens';
  readonly limit: number;
  readonly left: number;
  readonly wanted: number;
}

/** Returns the first budget that cannot cover `most` in addition to what is used. Checks money before tokens. */
export function findShortage(
  most: Amount,
  purses: readonly Purse[],
  usedOf: (purse: Purse) => Amount,
): Shortage | undefined {
  for (const purse of purses) {
    const { usd, tokens } = purse.limit;
    const left = leftOf(purse, usedOf(purse));
    if (usd !== undefined && most.nanoUsd > left.nanoUsd) {
      return { purse, what: 'usd', limit: usd, left: left.nanoUsd / NANO, wanted: most.nanoUsd / NANO };
    }
    if (tokens !== undefined && most.tokens > left.tokens) {
      return { purse, what: 'tokens', limit: tokens, left: left.tokens, wanted: most.tokens };
    }
  }
  return undefined;
}

/** Returns what is left of a budget; nothing for an unlimited amount. */
export function leftOf({ limit: { usd = 0, tokens = 0 } }: Purse, spent: Amount): Amount {
  return { nanoUsd: Math.max(0, Math.round(usd * NANO) - spent.nanoUsd), tokens: Math.max(0, tokens - spent.tokens) };
}

const NANO = 1e9;

export function add(a: Amount, b: Amount = NOTHING): Amount {
  return { nanoUsd: a.nanoUsd + b.nanoUsd, tokens: a.tokens + b.tokens };
}
