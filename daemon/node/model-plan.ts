import { generalName } from '../../protocols/generals.ts';
import type { Presence } from '../../protocols/presence.ts';
import { type Accounts, openAccounts } from '../../roles/models/accounts.ts';
import { type Budgets, limitsOf, type Purse } from '../../roles/models/budget.ts';
import { type ModelChoice, type ModelPlan, nameOf } from '../../roles/models/model-plan.ts';
import type { Member } from '../../roles/ports/roster.ts';
import type { Config } from '../config/config.ts';
import type { ProviderOptions } from '../model/openai.ts';
import type { Core } from './core.ts';
import { choiceOf } from './model-choice.ts';

// Reads the configuration of models. The client that calls them is loaded only where it is used.

type Configured = Config['model'];

/** A configured provider with its models. */
export interface ConfiguredProvider extends ProviderOptions {
  readonly requestsPerMinute?: number;
  readonly models: readonly ModelChoice[];
}

/** Opens the accounts that everything on this node shares to pay for models. */
export function composeAccounts(config: Configured, core: Core): Accounts {
  const { replica, store, runtime, metrics, roster, card, orgPolicy } = core;
  // Nodes that only have generals may lack the policy. Orchestrators have it, and serve all coding agents.
  const isKnown = (org: string) => orgPolicy.orgs().some(({ name }) => name === org);
  const quotaOf = (org: string) => (isKnown(org) ? orgPolicy.quotaOf(org) : undefined);
  const sharersOf = (purse: Pick<Purse, 'scope' | 'name'>) => sharersIn(roster.members(), card.org, purse);
  const limited = configuredProviders(config).flatMap(({ name, requestsPerMinute: rate }) =>
    rate === undefined ? [] : [[name, rate] as const],
  );
  return openAccounts(
    { budgets: { ...budgetsOf(config), quotaOf }, perMinute: new Map(limited) },
    { journal: replica, tables: store.tables, runtime, meter: metrics, sharersOf },
  );
}

/** Returns budgets by full name of each general: the configuration may say just `security`. */
export function budgetsOf({ budgets }: Pick<Configured, 'budgets'>): Budgets {
  const generals = Object.entries(budgets.generals).map(([name, limit]) => [generalName(name), limit]);
  return { ...budgets, generals: Object.fromEntries(generals) };
}

/**
 * Names the models for people, in the order in which they are called. A plain configuration has one model, and its name
 * is enough.
 */
export function modelNames(config: Configured): string {
  const [first, ...others] = planOf(config, configuredProviders(config)).classes.small;
  if (first === undefined || (others.length === 0 && config.providers.length === 0)) return config.name;
  return [first, ...others].map(nameOf).join(', ');
}

/** Returns the section's own provider, if it has a key or an address, and those of the list. */
export function configuredProviders(config: Configured): readonly ConfiguredProvider[] {
  const { enabled, name, provider, apiKey, baseUrl, protocol, timeout, requestsPerMinute, providers, catalog } = config;
  if (enabled === 'off') return [];
  const isConfigured = apiKey !== undefined || baseUrl !== undefined;
  const address = {
    ...(apiKey && { apiKey }),
    ...(baseUrl !== undefined && { baseUrl }),
    ...(protocol && { protocol }),
  };
  const rate = requestsPerMinute === undefined ? {} : { requestsPerMinute };
  const limits = limitsOf(config.budgets);
  const models = namesOfOwn(config).map((each) => {
    // Prices belong to the model that they are configured beside.
    const { prices, ...rest } = config;
    return choiceOf(
      { name: provider, timeout },
      { ...rest, name: each, prices: each === name ? prices : {} },
      catalog,
      limits,
    );
  });
  const own: ConfiguredProvider = { name: provider, provider, timeout, ...address, ...rate, models };
  const others = providers.map(({ models: listed, ...each }) => {
    return { ...each, models: listed.map((model) => choiceOf(each, model, catalog, limits)) };
  });
  return [...(isConfigured ? [own] : []), ...others];
}

/** Returns the section's model and the models of its provider that `classes` names. */
function namesOfOwn({ provider, name, classes }: Configured): readonly string[] {
  const named = [...(classes.small ?? []), ...(classes.large ?? [])].filter((each) => each.startsWith(`${provider}/`));
  return [...new Set([name, ...named.map((each) => each.slice(provider.length + 1))])];
}

/** Returns which models serve which class. Names without a configured key or address are left out. */
export function planOf({ classes }: Pick<Configured, 'classes'>, offered: readonly ConfiguredProvider[]): ModelPlan {
  const all = offered.flatMap(({ models }) => models);
  const first = offered.flatMap(({ models }) => models.slice(0, 1));
  const named = (names: readonly string[] | undefined) => {
    return names?.flatMap((name) => all.filter(({ provider, model }) => `${provider}/${model}` === name));
  };
  const small = named(classes.small) ?? first;
  return { classes: { small, large: named(classes.large) ?? small }, escalateBelow: classes.escalateBelow };
}

/**
 * Counts the live nodes of an org that may spend from a purse: for a general's own purse the nodes that offer it, for
 * any other the nodes that offer any general.
 */
export function sharersIn(members: readonly Member[], org: string, purse: Pick<Purse, 'scope' | 'name'>): number {
  const maySpend = ({ card }: Presence) =>
    card.org === org && card.generals.some(({ name }) => purse.scope !== 'general' || name === purse.name);
  return members.filter(({ live, presence }) => live && maySpend(presence)).length;
}
