import type { ModelClientOptions } from '../../daemon/adapters/model/model-client.ts';
import { OpenAiProvider } from '../../daemon/adapters/model/openai.ts';
import { GovernedModel } from '../../roles/models/governed-model.ts';
import type { ModelChoice } from '../../roles/models/model-plan.ts';
import type { Model } from '../../roles/ports/models/model.ts';
import type { Meter, Runtime } from '../../roles/ports/runtime.ts';
import { NO_BUDGETS, UsageLog } from '../fakes/governed.ts';

export interface OneProviderOptions
  extends Omit<ModelClientOptions, 'name'>,
    Pick<ModelChoice, 'maxTokens' | 'retryMaxTokens' | 'effort' | 'prices'> {
  /** Name of the model. */
  readonly name: string;
  readonly temperature?: number;
}

/** Returns one model of a real provider, governed like in a daemon. */
export function oneProvider(options: OneProviderOptions, parts: { runtime: Runtime; meter: Meter }): Model {
  const { name: model, provider, prices, maxTokens, retryMaxTokens, effort, temperature, timeout } = options;
  const log = new UsageLog();
  const choice: ModelChoice = {
    provider,
    model,
    prices,
    maxTokens,
    ...(retryMaxTokens !== undefined && { retryMaxTokens }),
    ...(effort && { effort }),
    ...(temperature !== undefined && { temperature }),
    timeoutMs: timeout,
  };
  const chain = [choice];
  return new GovernedModel(
    { plan: { classes: { small: chain, large: chain }, escalateBelow: 0.5 }, budgets: NO_BUDGETS },
    {
      journal: log,
      tables: log.tables,
      ...parts,
      providers: new Map([[provider, { provider: new OpenAiProvider({ ...options, name: provider }, parts) }]]),
    },
  );
}
