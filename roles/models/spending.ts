import { abortable } from '#lib/timeout.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Spender } from '../ports/models/model.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import {
  addAmounts,
  type BudgetAccount,
  type Budgets,
  computeRemaining,
  findShortage,
  resolveBudgetAccounts,
  type Shortage,
} from './budget.ts';
import { type Amount, ZERO_AMOUNT } from './cost.ts';

export interface SpendingParts {
  /** Returns what was charged to a budget in its day or month, according to the organisation's records. */
  readonly spentOf: (account: Pick<BudgetAccount, 'scope' | 'name'>) => Amount;
  /** Returns how many nodes, including this one, may make calls that are charged to the budget. Default: one. */
  readonly sharersOf?: (account: Pick<BudgetAccount, 'scope' | 'name'>) => number;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly meter: Meter;
}

/** An amount reserved for a call. */
export interface Reservation {
  /** The call cost this much, and no more will follow: releases the rest. */
  charge(actual: Amount): void;
  /** The cost is recorded, or there was none. Releases the reservation. */
  end(): void;
}

const NOOP_RESERVATION: Reservation = { charge: () => {}, end: () => {} };

/**
 * Keeps this node's calls within the budgets. Before a call, its maximum cost is reserved. That must fit next to the
 * recorded spending and the other reservations, or the call does not begin. So calls never exceed a limit, whatever
 * their order.
 *
 * Calls in flight on other nodes are unknown here. So a single call may use all that is left, but several together only
 * this node's share. At any moment all nodes together begin no more than is left, or one call each.
 */
export class Spending {
  readonly #budgets: Budgets;
  readonly #parts: SpendingParts;
  /** Reserved amounts, by budget. */
  readonly #reserved = new Map<string, Amount>();
  #waiting: (() => void)[] = [];

  constructor(budgets: Budgets, parts: SpendingParts) {
    this.#budgets = budgets;
    this.#parts = parts;
  }

  /**
   * Reserves `maxCost`. If it would fit without the calls in flight, waits for them, because they usually cost less
   * than reserved.
   * @throws MeshError `budget-exceeded`, `budget-too-small`, `allowance-spent`, or the reason of the signal
   */
  async reserve(spender: Spender | undefined, maxCost: Amount, signal: AbortSignal): Promise<Reservation> {
    const accounts = spender === undefined ? [] : resolveBudgetAccounts(spender, this.#budgets);
    if (accounts.length === 0) return NOOP_RESERVATION;
    const startedAt = this.#parts.runtime.monotonic();
    for (;;) {
      const shortage = findShortage(maxCost, accounts, (account) => this.#parts.spentOf(account));
      if (shortage !== undefined) throw this.#toRefusal(shortage);
      const fits = findShortage(maxCost, accounts, (account) => this.#computeCommitted(account)) === undefined;
      if (fits) break;
      await this.#waitForRelease(signal);
    }
    const waitedMs = this.#parts.runtime.monotonic() - startedAt;
    if (waitedMs > 0) this.#parts.meter.observe('mindmesh_model_wait_seconds', waitedMs / 1_000, { for: 'budget' });
    return this.#hold(accounts, maxCost);
  }

  /** Returns the maximum that one call may cost today, according to the records; `Infinity` if nothing limits it. */
  getRemaining(spender: Spender): Amount {
    const remainders = resolveBudgetAccounts(spender, this.#budgets).map((account) => {
      const { nanoUsd, tokens } = computeRemaining(account, this.#parts.spentOf(account));
      const { usd: hasUsd, tokens: hasTokens } = account.limit;
      return {
        nanoUsd: hasUsd === undefined ? Number.POSITIVE_INFINITY : nanoUsd,
        tokens: hasTokens === undefined ? Number.POSITIVE_INFINITY : tokens,
      };
    });
    return {
      nanoUsd: Math.min(...remainders.map(({ nanoUsd }) => nanoUsd)),
      tokens: Math.min(...remainders.map(({ tokens }) => tokens)),
    };
  }

  #hold(accounts: readonly BudgetAccount[], maxCost: Amount): Reservation {
    let held = maxCost;
    const hold = (amount: Amount) => {
      const change = { nanoUsd: amount.nanoUsd - held.nanoUsd, tokens: amount.tokens - held.tokens };
      held = amount;
      this.#changeReserved(accounts, change);
      for (const wake of this.#waiting.splice(0)) wake();
    };
    this.#changeReserved(accounts, maxCost);
    return { charge: hold, end: () => hold(ZERO_AMOUNT) };
  }

  /** Keeps no entry for an idle budget, because every outsider has one. */
  #changeReserved(accounts: readonly BudgetAccount[], change: Amount): void {
    for (const key of new Set(accounts.map(keyOf))) {
      const sum = addAmounts(change, this.#reserved.get(key));
      if (sum.nanoUsd === 0 && sum.tokens === 0) this.#reserved.delete(key);
      else this.#reserved.set(key, sum);
    }
  }

  /** Returns what was spent, what is reserved here and, if anything is, the shares of the other nodes. */
  #computeCommitted(account: BudgetAccount): Amount {
    const spent = this.#parts.spentOf(account);
    const reserved = this.#reserved.get(keyOf(account));
    if (reserved === undefined) return spent;
    const sharers = Math.max(1, this.#parts.sharersOf?.(account) ?? 1);
    const left = computeRemaining(account, spent);
    const others = (amount: number) => Math.ceil(amount * (1 - 1 / sharers));
    return addAmounts(addAmounts(spent, reserved), { nanoUsd: others(left.nanoUsd), tokens: others(left.tokens) });
  }

  /** Waits until a reserved amount is released. */
  #waitForRelease(signal: AbortSignal): Promise<void> {
    return abortable(new Promise((resolve) => this.#waiting.push(resolve)), signal);
  }

  #toRefusal({ account, what, limit, left, wanted }: Shortage): MeshError {
    const { scope, key } = account;
    this.#parts.meter.count('mindmesh_model_refused_total', { scope });
    const format = (amount: number) => (what === 'usd' ? formatDollars(amount) : `${amount} tokens`);
    const period = scope === 'month' ? 'month' : 'day';
    const facts = { whose: describeOwner(account), key, period, limit: format(limit), wanted: format(wanted) };
    if (scope === 'outsiders') return new MeshError('allowance-spent', { ...facts, left: format(left) });
    if (wanted > limit) return new MeshError('budget-too-small', facts);
    return new MeshError('budget-exceeded', {
      ...facts,
      left: format(left),
      ...(account.share && { reason: 'share' }),
    });
  }
}

/** Shows fractions of a cent only where there are any: `$5.00`, `$0.0124`. */
function formatDollars(usd: number): string {
  return `$${usd.toFixed(usd < 0.01 ? 6 : 4).replace(/(\.\d{2,}?)0+$/, '$1')}`;
}

function describeOwner({ scope, name, key, share }: BudgetAccount): string {
  if (scope === 'outsiders')
    return share === undefined ? 'all external contributors' : `the external contributor ${name}`;
  if (share !== undefined) return `automations (the first ${share * 100}% of ${key})`;
  if (scope === 'day' || scope === 'month') return 'the organisation';
  if (scope === 'general') return name;
  return key.startsWith('orgs.') ? `the partner org ${name.replace('org/', '')}` : `the repository ${name}`;
}

function keyOf({ scope, name }: BudgetAccount): string {
  return `${scope} ${name}`;
}
