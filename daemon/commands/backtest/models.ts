import { type ModelChoice, modelIdOf } from '#roles/models/model-plan.ts';
import type { Config } from '../../node/config/config.ts';
import { isOfficialEndpoint } from '../../node/config/sections/model-defaults.ts';
import { buildModelPlan, listConfiguredProviders } from '../../node/models/model-plan.ts';

type ModelConfig = Config['model'];

/** Returns the model that reviewers and the judge ask first; undefined if none is configured. */
export function findMainModel(config: ModelConfig): ModelChoice | undefined {
  return buildModelPlan(config, listConfiguredProviders(config)).classes.large[0];
}

/**
 * Returns the configuration with only one model.
 * @param name a configured model as `PROVIDER/MODEL` or `MODEL`, or any other model of the section's provider
 */
export function selectModel(config: ModelConfig, name: string): ModelConfig {
  const configured = listConfiguredProviders(config).flatMap(({ models }) => models);
  const known = configured.find((each) => modelIdOf(each) === name) ?? configured.find(({ model }) => model === name);
  // Only gateways have models with a slash in their names.
  const hasProvider = isOfficialEndpoint(config)
    ? name.includes('/')
    : config.providers.some((each) => name.startsWith(`${each.name}/`));
  const other = hasProvider ? name : modelIdOf({ provider: config.provider, model: name });
  const chain = [known ? modelIdOf(known) : other];
  return { ...config, classes: { ...config.classes, small: chain, large: chain } };
}

/** Returns the settings that can change a model's answer. Keys, prices and timeouts cannot. */
export function describeModels(config: ModelConfig): unknown {
  const providers = listConfiguredProviders(config);
  const { classes, escalateBelow } = buildModelPlan(config, providers);
  const describe = ({ provider: name, model, context, maxTokens, temperature, effort }: ModelChoice) => {
    const { provider, baseUrl, protocol } = providers.find((each) => each.name === name) ?? {};
    return { provider, baseUrl, protocol, model, context, maxTokens, temperature, effort };
  };
  return { small: classes.small.map(describe), large: classes.large.map(describe), escalateBelow };
}
