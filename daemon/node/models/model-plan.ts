import { resolveGeneralName } from '#protocols/generals.ts';
import { type Budgets, listLimits } from '#roles/models/budget.ts';
import { type ModelChoice, type ModelPlan, modelIdOf } from '#roles/models/model-plan.ts';
import type { ModelClientOptions } from '../../adapters/model/model-client.ts';
import type { Config } from '../config/config.ts';
import type { OrgSettings } from '../org-settings/org-settings.ts';
import { resolveModelChoice } from './model-choice.ts';

// Reads the configuration of models. The client that calls them is loaded only where it is used.

type ModelConfig = Config['model'];

/** A configured provider with its models. */
export interface ConfiguredProvider extends ModelClientOptions {
  readonly requestsPerMinute?: number;
  readonly models: readonly ModelChoice[];
}

/**
 * Returns budgets by full name of each general: the configuration may say just `security`.
 * @param org adds the budgets of other nodes. Absent outside a node
 */
export function resolveBudgets({ budgets }: Pick<ModelConfig, 'budgets'>, org?: Pick<OrgSettings, 'current'>): Budgets {
  const generals = Object.entries(budgets.generals).map(([name, limit]) => [resolveGeneralName(name), limit]);
  const inherited =
    org && (() => org.current.budgets.map((each) => ({ node: each.node, budgets: resolveBudgets(each) })));
  return { ...budgets, generals: Object.fromEntries(generals), ...(inherited && { inherited }) };
}

/**
 * Formats the names of the models in the order in which they are called. For a configuration with one model, its name
 * is enough.
 */
export function formatModelNames(config: ModelConfig): string {
  const [first, ...others] = buildModelPlan(config, listConfiguredProviders(config)).classes.small;
  if (first === undefined || (others.length === 0 && config.providers.length === 0)) return config.name;
  return [first, ...others].map(modelIdOf).join(', ');
}

/**
 * Returns the provider of the `model` section, if it has a key or a URL, followed by `model.providers`.
 * @param budgets shorten the answers of the models
 */
export function listConfiguredProviders(
  config: ModelConfig,
  budgets: Budgets = config.budgets,
): readonly ConfiguredProvider[] {
  const { enabled, name, provider, apiKey, baseUrl, protocol, timeout, requestsPerMinute, providers, catalog } = config;
  if (enabled === 'off') return [];
  const isConfigured = apiKey !== undefined || baseUrl !== undefined;
  const limits = listLimits(budgets);
  const models = listOwnModelNames(config).map((each) => {
    // `model.prices` and `model.context` apply only to the model in `model.name`.
    const { prices, context, ...rest } = config;
    return resolveModelChoice(
      { name: provider, timeout, baseUrl },
      { ...rest, name: each, ...(each === name ? { prices, context } : { prices: {} }) },
      catalog,
      limits,
    );
  });
  const own: ConfiguredProvider = {
    name: provider,
    provider,
    timeout,
    apiKey,
    workspace: config.workspace,
    baseUrl,
    protocol,
    requestsPerMinute,
    models,
  };
  const others = providers.map(({ models: listed, ...each }) => {
    return { ...each, models: listed.map((model) => resolveModelChoice(each, model, catalog, limits)) };
  });
  return [...(isConfigured ? [own] : []), ...others];
}

/** Returns every model that a node can ask, as `PROVIDER/MODEL`. */
export function listModelIds(config: ModelConfig): string[] {
  return listConfiguredProviders(config).flatMap(({ models }) => models.map(modelIdOf));
}

/** Returns the section's model and the models of its provider that `classes` names. */
function listOwnModelNames({ provider, name, classes }: ModelConfig): readonly string[] {
  const named = [...(classes.small ?? []), ...(classes.large ?? [])].filter((each) => each.startsWith(`${provider}/`));
  return [...new Set([name, ...named.map((each) => each.slice(provider.length + 1))])];
}

/** Returns the models of each class. Models whose provider has no key or URL are omitted. */
export function buildModelPlan(
  { classes }: Pick<ModelConfig, 'classes'>,
  offered: readonly ConfiguredProvider[],
): ModelPlan {
  const all = offered.flatMap(({ models }) => models);
  const first = offered.flatMap(({ models }) => models.slice(0, 1));
  const resolveNames = (names: readonly string[] | undefined) => {
    return names?.flatMap((name) => all.filter(({ provider, model }) => `${provider}/${model}` === name));
  };
  const small = resolveNames(classes.small) ?? first;
  return { classes: { small, large: resolveNames(classes.large) ?? small }, escalateBelow: classes.escalateBelow, all };
}
