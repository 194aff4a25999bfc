import { resolveGeneralName } from '#protocols/generals.ts';
import { orgUsageAccount, parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import { readRepositoryPattern } from '#protocols/repositories/repository-pattern.ts';
import { ALLOWANCE } from '#protocols/work/allowance.ts';
import { BACKGROUND_SHARE } from '#protocols/work/dispatch.ts';
import type { Spender } from '../ports/models/model.ts';
import { matchesRepository } from '../text/patterns/glob.ts';
import { type Amount, ZERO_AMOUNT } from './cost.ts';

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
  /** For all people without write access together. Absent: the default allowance. */
  readonly outsiders?: Limit;
  /** Returns the budgets that other nodes announce now. Each holds too (T16). */
  readonly inherited?: () => readonly { readonly node: string; readonly budgets: Budgets }[];
  /** Returns what work for another org may cost; undefined if this node does not know. Default: no limit. */
  readonly quotaOf?: (org: string) => Limit | undefined;
}

/** Returns the configured limits that may apply to members' work. */
export function listLimits({
  day,
  month,
  perGeneral,
  generals,
  perRepository,
  repositories,
  inherited,
}: Budgets): readonly Limit[] {
  const limits = [day, month, perGeneral, perRepository, ...Object.values(generals), ...Object.values(repositories)];
  const others = inherited?.().flatMap(({ budgets }) => listLimits(budgets)) ?? [];
  return [...limits.filter((limit) => limit !== undefined), ...others];
}

/** Who a model call is charged to. */
export type Payer = Pick<Spender, 'general' | 'repository'> &
  Partial<Pick<Spender, 'eventId' | 'isBackground' | 'outsider'>>;

const SCOPES = ['month', 'day', 'general', 'repository', 'outsiders'] as const;
type Scope = (typeof SCOPES)[number];

/** A budget that a call is charged to. */
export interface BudgetAccount {
  readonly scope: Scope;
  /** Name of the general, the repository or one outsider; empty for the day, the month and all outsiders. */
  readonly name: string;
  readonly limit: Limit;
  /** Its key in the configuration, followed by the node if that is another one. */
  readonly key: string;
  /** `limit` is only this part of the configured one. */
  readonly share?: number;
}

/**
 * Returns the limited budgets that a spender is charged to. Events without a repository are charged to no repository, and
 * those of another org to its quota. A budget that several nodes limit is returned once for each, so the lowest holds.
 */
export function resolveBudgetAccounts(spender: Payer, budgets: Budgets): readonly BudgetAccount[] {
  const sources = [{ node: undefined, budgets }, ...(budgets.inherited?.() ?? [])];
  // The default allowance must not undercut one that somebody has set.
  const unset = sources.some((each) => each.budgets.outsiders !== undefined) ? {} : undefined;
  const accounts = sources.flatMap(({ node, budgets: { outsiders = unset, ...each } }) =>
    resolveNodeAccounts(spender, { ...each, outsiders, quotaOf: budgets.quotaOf }).map((account) =>
      node === undefined ? account : { ...account, key: `${account.key} of the node ${node}` },
    ),
  );
  return accounts.sort((a, b) => SCOPES.indexOf(a.scope) - SCOPES.indexOf(b.scope));
}

function resolveNodeAccounts(spender: Payer, budgets: Budgets): readonly BudgetAccount[] {
  const { general, repository, eventId = '' } = spender;
  const org = parseRequestingOrg(eventId);
  const { generals, perGeneral, repositories } = budgets;
  const perRepository = repository === '' ? undefined : budgets.perRepository;
  const ownName = generals[general]
    ? general
    : Object.keys(generals).find((name) => resolveGeneralName(name.toLowerCase()) === general);
  const named = matchBudgetName(repository, Object.keys(repositories));
  const accounts: readonly (Omit<BudgetAccount, 'limit'> & { readonly limit: Limit | undefined })[] = [
    // Checked first: if both are exhausted, waiting for the next day does not help.
    { scope: 'month', name: '', limit: budgets.month, key: 'month' },
    { scope: 'day', name: '', limit: budgets.day, key: 'day' },
    ownName === undefined
      ? { scope: 'general', name: general, limit: perGeneral, key: 'perGeneral' }
      : { scope: 'general', name: general, limit: generals[ownName], key: `generals.${ownName}` },
    named === undefined
      ? { scope: 'repository', name: repository, limit: perRepository, key: 'perRepository' }
      : { scope: 'repository', name: repository, limit: repositories[named], key: `repositories.${named}` },
  ];
  const own: BudgetAccount[] = accounts.flatMap(({ limit, key, ...account }) =>
    limit === undefined ? [] : [{ ...account, limit, key: `model.budgets.${key}` }],
  );
  // Checked last: if another budget is spent too, a maintainer's request does not help.
  if (spender.outsider !== undefined) own.push(...listAllowanceAccounts(spender.outsider, budgets.outsiders));
  if (spender.isBackground) return own.map(toBackgroundShare);
  const quota = org === undefined ? undefined : budgets.quotaOf?.(org);
  if (org === undefined || quota === undefined) return own;
  const lent: BudgetAccount = {
    scope: 'repository',
    name: orgUsageAccount(org),
    limit: quota,
    key: `orgs.${org}.quota`,
  };
  return [...own.filter(({ scope }) => scope !== 'repository'), lent];
}

/** Background work stops when this much of a budget is spent. Half of a month's would stop it for weeks. */
export const BACKGROUND_BUDGET = { day: BACKGROUND_SHARE, month: 0.9 } as const;

function toBackgroundShare(account: BudgetAccount): BudgetAccount {
  if (account.scope !== 'day' && account.scope !== 'month') return account;
  return toShare(account, BACKGROUND_BUDGET[account.scope]);
}

/** Returns the allowance of all outsiders, and the share of one. */
function listAllowanceAccounts(outsider: string, limit: Limit = ALLOWANCE.defaultLimit): readonly BudgetAccount[] {
  const all = { scope: 'outsiders', name: '', limit, key: 'model.budgets.outsiders' } as const;
  return [all, toShare({ ...all, name: outsider }, ALLOWANCE.authorShare)];
}

function toShare(account: BudgetAccount, share: number): BudgetAccount {
  const { usd, tokens } = account.limit;
  return { ...account, share, limit: { usd: usd && usd * share, tokens: tokens && Math.floor(tokens * share) } };
}

/** Of several names and patterns that match a repository, the most specific one wins. */
function matchBudgetName(repository: string, names: readonly string[]): string | undefined {
  const specificity = (name: string) => {
    const pattern = readRepositoryPattern(name);
    return /[*?]/.test(pattern) ? pattern.replaceAll(/[*?]/g, '').length : Number.MAX_SAFE_INTEGER;
  };
  const matching = names.filter((name) => repository !== '' && matchesRepository(name, repository));
  return matching.sort((a, b) => specificity(b) - specificity(a))[0];
}

/** Why a budget does not cover a call. */
export interface Shortage {
  readonly account: BudgetAccount;
  readonly what: 'usd' | 'tokens';
  readonly limit: number;
  readonly left: number;
  readonly wanted: number;
}

/** Returns the first budget that cannot cover `maxCost` in addition to what is used. Checks money before tokens. */
export function findShortage(
  maxCost: Amount,
  accounts: readonly BudgetAccount[],
  usedOf: (account: BudgetAccount) => Amount,
): Shortage | undefined {
  for (const account of accounts) {
    const { usd, tokens } = account.limit;
    const left = computeRemaining(account, usedOf(account));
    if (usd !== undefined && maxCost.nanoUsd > left.nanoUsd) {
      return { account, what: 'usd', limit: usd, left: left.nanoUsd / NANO, wanted: maxCost.nanoUsd / NANO };
    }
    if (tokens !== undefined && maxCost.tokens > left.tokens) {
      return { account, what: 'tokens', limit: tokens, left: left.tokens, wanted: maxCost.tokens };
    }
  }
  return undefined;
}

/** Returns what is left of a budget; 0 for a dimension without a limit. */
export function computeRemaining({ limit: { usd = 0, tokens = 0 } }: BudgetAccount, spent: Amount): Amount {
  return { nanoUsd: Math.max(0, Math.round(usd * NANO) - spent.nanoUsd), tokens: Math.max(0, tokens - spent.tokens) };
}

const NANO = 1e9;

export function addAmounts(a: Amount, b: Amount = ZERO_AMOUNT): Amount {
  return { nanoUsd: a.nanoUsd + b.nanoUsd, tokens: a.tokens + b.tokens };
}
