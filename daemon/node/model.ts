import type { Accounts } from '../../roles/models/accounts.ts';
import { GovernedModel, type GovernedModelParts } from '../../roles/models/governed-model.ts';
import { mayOffer } from '../../roles/policy/pressure.ts';
import type { Model } from '../../roles/ports/model.ts';
import type { ModelCache } from '../../roles/ports/model-cache.ts';
import { holdsSecret } from '../../roles/text/secrets/redact.ts';
import type { Config } from '../config/config.ts';
import { OpenAiProvider, type ProviderParts } from '../model/openai.ts';
import type { Core } from './core.ts';
import { budgetsOf, type ConfiguredProvider, configuredProviders, planOf } from './model-plan.ts';

type Configured = Config['model'];

/** Five generals that meet one second of outage pause a provider. The pauses of the generals grow if it lasts. */
const PROVIDER_PAUSE_MS = 5_000;

/** Puts all configured models behind one interface. There must be one. */
export function composeModel(config: Configured, core: Core, accounts: Accounts): Model {
  const offered = configuredProviders(config);
  const { replica, store, runtime, metrics } = core;
  const parts = {
    journal: replica,
    tables: store.tables,
    runtime,
    meter: metrics,
    cache: cacheOf(config, core),
    accounts,
  };
  return new GovernedModel(
    { plan: planOf(config, offered), budgets: budgetsOf(config) },
    { ...parts, providers: openProviders(offered, { runtime }) },
  );
}

/** Caches answers, unless the disk is nearly full or the answer holds a secret: both can be requested again. */
function cacheOf({ cache }: Configured, { store, runtime, pressure, redact }: Core): ModelCache | undefined {
  if (!cache.enabled) return undefined;
  const options = { maxAgeMs: cache.maxAge, maxBytes: cache.maxBytes };
  const kept = store.modelCache(options, () => runtime.wall());
  return {
    get: (key) => kept.get(key),
    put: async (key, answer) =>
      mayOffer(pressure.now) && !holdsSecret(answer, redact) ? kept.put(key, answer) : undefined,
  };
}

export function openProviders(
  offered: readonly ConfiguredProvider[],
  parts: ProviderParts,
): GovernedModelParts['providers'] {
  return new Map(
    offered.map(({ requestsPerMinute, models: _, ...options }) => {
      const rate = requestsPerMinute === undefined ? {} : { requestsPerMinute };
      return [
        options.name,
        { provider: new OpenAiProvider({ halfOpenAfterMs: PROVIDER_PAUSE_MS, ...options }, parts), ...rate },
      ];
    }),
  );
}
