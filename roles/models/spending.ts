import { MeshError } from '../../protocols/errors.ts';
import type { Spender } from '../ports/model.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import { add, type Budgets, findShortage, leftOf, type Purse, pursesOf, type Shortage } from './budget.ts';
import { type Amount, NOTHING } from './cost.ts';

export interface SpendingParts {
  /** Returns what was charged to a budget in its day or month, according to the organisation's records. */
  readonly spentOf: (purse: Pick<Purse, 'scope' | 'name'>) => Amount;
  /** Returns how many nodes, including this one, may make calls that are charged to the budget. Default: one. */
  readonly sharersOf?: ((purse: Pick<Purse, 'scope' | 'name'>) => number) | undefined;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly meter: Meter;
}

/** An amount reserved for a call. */
export interface Reservation {
  /** The call cost this much, and no more will follow: releases the rest. */
  took(actual: Amount): void;
  /** The cost is recorded, or there was none: from now on the records count. */
  end(): void;
}

const FREE: Reservation = { took: () => {}, end: () => {} };

/**
 * Keeps this node's calls within the budgets. Before a call the most that it can cost is reserved. It must fit next to
 * what the records say and what is reserved for other calls, or the call does not begin. So calls never exceed a limit,
 * whatever their order.
 *
 * The calls in progress on other nodes are unknown here. So a single call may use all that is left, but several
 * together only this node's share. At any moment all nodes together begin no more than is left, or one call each.
 */
export class Spending {
  readonly #budgets: Budgets;
  readonly #parts: SpendingParts;
  /** Reserved amounts, by budget. */
  readonly #aside = new Map<string, Amount>();
  #waiting: (() => void)[] = [];

  constructor(budgets: Budgets, parts: SpendingParts) {
    this.#budgets = budgets;
    this.#parts = parts;
  }

  /**
   * Reserves `most`. If it would fit without the calls in progress, waits for them, because they mostly cost less than
   * reserved.
   * @throws MeshError `budget-exceeded`, `budget-too-small`, or the reason of the signal
   */
  async reserve(spender: Spender | undefined, most: Amount, signal: AbortSignal): Promise<Reservation> {
    const purses = spender === undefined ? [] : pursesOf(spender, this.#budgets);
    if (purses.length === 0) return FREE;
    const began = this.#parts.runtime.monotonic();
    for (;;) {
      const shortage = findShortage(most, purses, (purse) => this.#parts.spentOf(purse));
      if (shortage !== undefined) throw this.#refused(shortage);
      const fits = findShortage(most, purses, (purse) => this.#takenOf(purse)) === undefined;
      if (fits) break;
      await this.#release(signal);
    }
    const waitedMs = this.#parts.runtime.monotonic() - began;
    if (waitedMs > 0) this.#parts.meter.observe('mindmesh_model_wait_seconds', waitedMs / 1_000, { for: 'budget' });
    return this.#setAside(purses, most);
  }

  /** Returns the most that one call may cost today, according to the records; `Infinity` if nothing limits it. */
  leftFor(spender: Spender): Amount {
    const lefts = pursesOf(spender, this.#budgets).map((purse) => {
      const { nanoUsd, tokens } = leftOf(purse, this.#parts.spentOf(purse));
      const { usd: hasUsd, tokens: hasTokens } = purse.limit;
      return {
        nanoUsd: hasUsd === undefined ? Number.POSITIVE_INFINITY : nanoUsd,
        tokens: hasTokens === undefined ? Number.POSITIVE_INFINITY : tokens,
      };
    });
    return {
      nanoUsd: Math.min(...lefts.map(({ nanoUsd }) => nanoUsd)),
      tokens: Math.min(...lefts.map(({ tokens }) => tokens)),
    };
  }

  #setAside(purses: readonly Purse[], most: Amount): Reservation {
    let held = most;
    const hold = (amount: Amount) => {
      const change = { nanoUsd: amount.nanoUsd - held.nanoUsd, tokens: amount.tokens - held.tokens };
      held = amount;
      for (const purse of purses) this.#aside.set(keyOf(purse), add(change, this.#aside.get(keyOf(purse))));
      for (const wake of this.#waiting.splice(0)) wake();
    };
    for (const purse of purses) this.#aside.set(keyOf(purse), add(most, this.#aside.get(keyOf(purse))));
    return { took: hold, end: () => hold(NOTHING) };
  }

  /** Returns what was spent, what is reserved here and, if anything is, the shares of the other nodes. */
  #takenOf(purse: Purse): Amount {
    const spent = this.#parts.spentOf(purse);
    const aside = this.#aside.get(keyOf(purse)) ?? NOTHING;
    if (aside.nanoUsd === 0 && aside.tokens === 0) return spent;
    const sharers = Math.max(1, this.#parts.sharersOf?.(purse) ?? 1);
    const left = leftOf(purse, spent);
    const others = (amount: number) => Math.ceil(amount * (1 - 1 / sharers));
    return add(add(spent, aside), { nanoUsd: others(left.nanoUsd), tokens: others(left.tokens) });
  }

  /** Waits until a reserved amount is released. */
  #release(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const ended = () => reject(signal.reason);
      if (signal.aborted) return ended();
      signal.addEventListener('abort', ended, { once: true });
      this.#waiting.push(() => {
        signal.removeEventListener('abort', ended);
        resolve();
      });
    });
  }

  #refused({ purse, what, limit, left, wanted }: Shortage): MeshError {
    const { scope, key } = purse;
    this.#parts.meter.count('mindmesh_model_refused_total', { scope });
    const format = (amount: number) => (what === 'usd' ? `$${amount.toFixed(6)}` : `${amount} tokens`);
    const period = scope === 'month' ? 'month' : 'day';
    const facts = { whose: whoseOf(purse), key, period, limit: format(limit), wanted: format(wanted) };
    if (wanted > limit) return new MeshError('budget-too-small', facts);
    return new MeshError('budget-exceeded', { ...facts, left: format(left) });
  }
}

function whoseOf({ scope, name, key }: Purse): string {
  if (scope === 'day' || scope === 'month') return 'the organisation';
  if (scope === 'general') return name;
  return key.startsWith('orgs.') ? `the other organisation ${name.replace('org/', '')}` : `the repository ${name}`;
}

function keyOf({ scope, name }: Purse): string {
  return `${scope} ${name}`;
}
