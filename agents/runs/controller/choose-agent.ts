/** A provider of models, as far as the choice of an agent depends on it. */
export interface AgentProvider {
  /** Whose API it speaks. */
  readonly provider: 'openai' | 'anthropic';
  /** `provider` is the name of the provider. */
  readonly models: readonly { readonly provider: string; readonly model: string }[];
}

export interface AgentChoice {
  /** `claude`, `pi`, …: see `RunSettings.agent`. */
  readonly agent: string;
  /** For tasks that name none. Absent if no provider offers any. */
  readonly model?: string;
}

/**
 * Returns the coding agent of a node's runs and its model. The configuration wins; else the agent is Claude Code if a
 * provider has Anthropic's API, and pi if none does, and the model is the first that the agent supports, large if possible.
 * @param large `model.classes.large`: `PROVIDER/MODEL`
 */
export function chooseAgent(
  configured: { readonly agent?: string; readonly model?: string },
  providers: readonly AgentProvider[],
  large: readonly string[] = [],
): AgentChoice {
  const hasAnthropic = providers.some(({ provider }) => provider === 'anthropic');
  const { agent = hasAnthropic ? 'claude' : 'pi' } = configured;
  const api = agent === 'claude' ? 'anthropic' : 'openai';
  const supported = providers.filter(({ provider }) => provider === api);
  const models = (supported.length > 0 ? supported : providers).flatMap((each) => each.models);
  const preferred = large.flatMap((name) => models.filter(({ provider, model }) => `${provider}/${model}` === name));
  return { agent, model: configured.model ?? (preferred[0] ?? models[0])?.model };
}
