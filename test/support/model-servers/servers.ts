import type { Config } from '../../../daemon/node/config/config.ts';
import { Secret } from '../../../daemon/node/config/secret.ts';
import { modelSection } from '../../../daemon/node/config/sections/model.ts';
import { withDefaultModels } from '../../../daemon/node/config/sections/model-defaults.ts';
import { openProviders } from '../../../daemon/node/models/model.ts';
import { buildModelPlan, listConfiguredProviders } from '../../../daemon/node/models/model-plan.ts';
import { GovernedModel } from '../../../roles/models/governed-model.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import { NO_BUDGETS, UsageLog } from '../../fakes/governed.ts';
import { countingMeter } from '../../fakes/manual-runtime.ts';
import { anthropic, bedrock } from './anthropic.ts';
import { deepSeek } from './deepseek.ts';
import { gemini } from './gemini.ts';
import { mistral } from './mistral.ts';
import type { Dialect, ModelServer } from './model-server.ts';
import { ollama } from './ollama.ts';
import { azure, chatGateway, openAi } from './openai.ts';
import { openRouter } from './openrouter.ts';
import { vllm } from './vllm.ts';

/** Each server, with its settings. A `baseUrl` among them is a path on the server. */
export const SERVERS: readonly { readonly id: string; readonly dialect: Dialect; readonly settings: object }[] = [
  // At OpenAI's own URL, the protocol follows from the provider.
  { id: 'OpenAI, gpt-6-luna', dialect: openAi, settings: { protocol: 'responses' } },
  { id: 'OpenAI, gpt-6.2-sol', dialect: openAi, settings: { protocol: 'responses', name: 'gpt-6.2-sol' } },
  { id: 'OpenAI by chat completions, gpt-5.6-luna', dialect: openAi, settings: { name: 'gpt-5.6-luna' } },
  { id: 'OpenAI by chat completions, gpt-6.2-sol', dialect: openAi, settings: { name: 'gpt-6.2-sol' } },
  { id: 'Azure', dialect: azure, settings: { baseUrl: '/openai/deployments/reviews?api-version=2025-04-01-preview' } },
  { id: 'Mistral', dialect: mistral, settings: { name: 'mistral-small-latest' } },
  { id: 'Ollama', dialect: ollama, settings: { name: 'llama3.1' } },
  {
    id: 'Anthropic, claude-opus-5-5',
    dialect: anthropic,
    settings: { provider: 'anthropic', protocol: 'messages', name: 'claude-opus-5-5' },
  },
  {
    id: 'Bedrock',
    dialect: bedrock,
    settings: { baseUrl: '/anthropic/v1', name: 'anthropic.claude-opus-5-5', maxTokens: 10_000 },
  },
  { id: 'a gateway without responses, gpt-5.6-luna', dialect: chatGateway, settings: { name: 'gpt-5.6-luna' } },
  { id: 'Magistral', dialect: mistral, settings: { name: 'magistral-medium-latest' } },
  { id: 'vLLM', dialect: vllm, settings: { name: 'Qwen/Qwen3-32B' } },
  { id: 'Gemini 3', dialect: gemini, settings: { name: 'gemini-3-pro-preview' } },
  { id: 'Gemini 2.5', dialect: gemini, settings: { name: 'gemini-2.5-pro' } },
  { id: 'DeepSeek', dialect: deepSeek, settings: { name: 'deepseek-reasoner' } },
  { id: 'OpenRouter', dialect: openRouter, settings: { name: 'anthropic/claude-opus-5.5' } },
];

/** Returns the configured models as a daemon would, with a key. */
export function modelAt({ url }: Pick<ModelServer, 'url'>, settings: object, runtime: Runtime): GovernedModel {
  const apiKey = new Secret('key', 'test');
  const baseUrl = new URL('baseUrl' in settings ? String(settings.baseUrl) : url, url).href;
  const checked = modelSection.schema.parse({ ...settings, baseUrl });
  const config: Config['model'] = { ...withDefaultModels(checked), providers: [], apiKey };
  const offered = listConfiguredProviders(config);
  const log = new UsageLog();
  const parts = { journal: log, tables: log.tables, runtime, meter: countingMeter() };
  const providers = openProviders(offered, { runtime });
  return new GovernedModel({ plan: buildModelPlan(config, offered), budgets: NO_BUDGETS }, { ...parts, providers });
}
