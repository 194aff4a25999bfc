import type { Accounts } from '#roles/models/accounts.ts';
import { GovernedModel } from '#roles/models/governed-model.ts';
import { canOffer } from '#roles/policy/pressure.ts';
import type { Model } from '#roles/ports/models/model.ts';
import type { ModelCache } from '#roles/ports/models/model-cache.ts';
import { containsSecret } from '#roles/text/secrets/redact.ts';
import { OpenAiProvider, type ProviderParts } from '../../adapters/model/openai.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { buildModelPlan, type ConfiguredProvider, listConfiguredProviders, resolveBudgets } from './model-plan.ts';

type ModelConfig = Config['model'];

/** Puts all configured models behind one interface. Requires at least one model. */
export function composeModel(config: ModelConfig, core: Core, accounts: Accounts): Model {
  const offered = listConfiguredProviders(config);
  const { replica, store, runtime, metrics, orgSettings } = core;
  const parts = {
    journal: replica,
    tables: store.tables,
    runtime,
    meter: metrics,
    cache: createModelCache(config, core),
    accounts,
  };
  const providers = openProviders(offered, { runtime });
  // An operator who retries a task expects a call now.
  replica.onCommit((entries) => {
    if (entries.some(({ decoded }) => decoded.ok && decoded.record.type === 'retried'))
      for (const { provider } of providers.values()) provider.endPause();
  });
  const budgets = resolveBudgets(config, orgSettings);
  const buildPlan = () => buildModelPlan(config, listConfiguredProviders(config, budgets));
  const model = new GovernedModel({ plan: buildPlan(), budgets }, { ...parts, providers });
  // The longest answer is reserved for each call, so it must shrink with an inherited budget.
  orgSettings.onChange(() => model.replan(buildPlan()));
  return model;
}

/** Caches answers, unless the disk is nearly full or the answer contains a secret. */
function createModelCache({ cache }: ModelConfig, { store, runtime, pressure, redact }: Core): ModelCache | undefined {
  if (!cache.enabled) return undefined;
  const options = { maxAgeMs: cache.maxAge, maxBytes: cache.maxBytes };
  const stored = store.modelCache(options, () => runtime.wall());
  return {
    get: (key) => stored.get(key),
    put: async (key, answer) =>
      canOffer(pressure.now) && !containsSecret(answer, redact) ? stored.put(key, answer) : undefined,
  };
}

export function openProviders(
  offered: readonly ConfiguredProvider[],
  parts: ProviderParts,
): ReadonlyMap<string, { readonly provider: OpenAiProvider; readonly requestsPerMinute?: number }> {
  return new Map(
    offered.map(({ requestsPerMinute, models: _, ...options }) => {
      const provider = new OpenAiProvider(options, parts);
      return [options.name, { provider, requestsPerMinute }];
    }),
  );
}
