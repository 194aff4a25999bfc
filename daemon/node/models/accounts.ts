import type { Presence } from '#protocols/presence.ts';
import { type Accounts, openAccounts } from '#roles/models/accounts.ts';
import type { BudgetAccount } from '#roles/models/budget.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { listConfiguredProviders, resolveBudgets } from './model-plan.ts';

/** Opens the accounts that everything on this node shares to pay for models. */
export function composeAccounts(config: Config['model'], core: Core): Accounts {
  const { replica, store, runtime, metrics, roster, card, orgPolicy } = core;
  // Nodes that only have generals may lack the policy. Orchestrators have it, and serve all coding agents.
  const isKnown = (org: string) => orgPolicy.orgs().some(({ name }) => name === org);
  const quotaOf = (org: string) => (isKnown(org) ? orgPolicy.quotaOf(org) : undefined);
  const sharersOf = (budget: Pick<BudgetAccount, 'scope' | 'name'>) => countSharers(roster.members(), card.org, budget);
  const limited = listConfiguredProviders(config).flatMap(({ name, requestsPerMinute: rate }) =>
    rate === undefined ? [] : [[name, rate] as const],
  );
  return openAccounts(
    { budgets: { ...resolveBudgets(config, core.orgSettings), quotaOf }, perMinute: new Map(limited) },
    { journal: replica, tables: store.tables, runtime, meter: metrics, sharersOf },
  );
}

/**
 * Counts the live nodes of an org that may spend from a budget. For a general's own budget these are the nodes that
 * offer it, otherwise the nodes that offer any general.
 */
export function countSharers(
  members: readonly Member[],
  org: string,
  budget: Pick<BudgetAccount, 'scope' | 'name'>,
): number {
  const canSpend = ({ card }: Presence) =>
    card.org === org && card.generals.some(({ name }) => budget.scope !== 'general' || name === budget.name);
  return members.filter(({ live, presence }) => live && canSpend(presence)).length;
}
