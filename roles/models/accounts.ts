import { formatUtcDay } from '#protocols/time.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import { createSpendReader } from '../replica/tables/usage.ts';
import { addAmounts, type BudgetAccount, type Budgets } from './budget.ts';
import { type Amount, ZERO_AMOUNT } from './cost.ts';
import { RateLimit } from './rate-limit.ts';
import { Spending, type SpendingParts } from './spending.ts';
import { UsageLedger } from './usage-ledger.ts';

/**
 * Shared by all model requests of a node, whoever makes them: budgets, usage records, and the rate limit of each
 * provider.
 */
export interface Accounts {
  readonly spending: Spending;
  readonly usage: UsageLedger;
  /** By provider; absent if its requests are not limited. */
  readonly rates: ReadonlyMap<string, RateLimit>;
}

export interface AccountsOptions {
  readonly budgets: Budgets;
  readonly perMinute: ReadonlyMap<string, number>;
}

export interface AccountsParts {
  readonly sharersOf?: SpendingParts['sharersOf'];
  readonly journal: Pick<Journal, 'append'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

export function openAccounts({ budgets, perMinute }: AccountsOptions, parts: AccountsParts): Accounts {
  const { tables, runtime, meter, sharersOf } = parts;
  const spentOf: SpendingParts['spentOf'] = (account) => sumSpent(account, formatUtcDay(runtime.wall()), tables);
  return {
    spending: new Spending(budgets, { spentOf, sharersOf, runtime, meter }),
    usage: new UsageLedger(parts),
    rates: new Map([...perMinute].map(([name, limit]) => [name, new RateLimit({ name, perMinute: limit }, runtime)])),
  };
}

/** Sums all days of a month, including future ones, because another node's clock may be ahead. */
function sumSpent(
  account: Pick<BudgetAccount, 'scope' | 'name'>,
  today: string,
  tables: AccountsParts['tables'],
): Amount {
  if (account.scope !== 'month') return createSpendReader(tables, () => today)(account);
  const days = Array.from({ length: 31 }, (_, i) => `${today.slice(0, 8)}${String(i + 1).padStart(2, '0')}`);
  return days.reduce((sum, day) => addAmounts(sum, sumSpent({ scope: 'day', name: '' }, day, tables)), ZERO_AMOUNT);
}
