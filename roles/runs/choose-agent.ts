/** A provider of models, as far as the choice of an agent depends on it. */
export interface AgentProvider {
  /** Whose API it speaks. */
  readonly provider: 'openai' | 'anthropic';
  readonly models: readonly { readonly model: string }[];
}

export interface AgentChoice {
  /** `claude`, `pi`, …: see `RunSettings.agent`. */
  readonly agent: string;
  /** For tasks that name none. Absent if no provider offers any. */
  readonly model?: string;
}

/**
 * Returns the coding agent of a node's runs and its model. The configuration wins; else the agent is Claude Code if a
 * provider has Anthropic's API, and pi if none does, and the model is the first of a provider that the agent supports.
 */
export function chooseAgent(
  configured: { readonly agent?: string; readonly model?: string },
  providers: readonly AgentProvider[],
): AgentChoice {
  const hasAnthropic = providers.some(({ provider }) => provider === 'anthropic');
  const { agent = hasAnthropic ? 'claude' : 'pi' } = configured;
  const api = agent === 'claude' ? 'anthropic' : 'openai';
  const first = providers.find(({ provider }) => provider === api) ?? providers[0];
  const model = configured.model ?? first?.models[0]?.model;
  return { agent, model };
}
