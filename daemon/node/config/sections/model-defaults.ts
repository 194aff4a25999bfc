import type * as z from 'zod';
import type { Settings } from '../config.ts';
import type { modelSection } from './model.ts';

type ModelSectionValue = z.infer<(typeof modelSection)['schema']>;
type Provider = Pick<ModelSectionValue, 'provider'> & { readonly baseUrl?: string };

/** Models used when the configuration names none; `roles/models/catalog.ts` knows their prices and limits. */
export const DEFAULT_MODELS = {
  openai: { small: 'gpt-6-luna', large: 'gpt-6.2-sol' },
  anthropic: { small: 'claude-haiku-5-5', large: 'claude-opus-5-5' },
} as const;

const HOSTS = { openai: 'api.openai.com', anthropic: 'api.anthropic.com' } as const;

/** Whether the URL is the provider's own: the default, or a regional one such as `eu.api.openai.com`. */
export function isOfficialEndpoint({ provider, baseUrl }: Provider): boolean {
  if (baseUrl === undefined) return true;
  const hostname = URL.parse(baseUrl)?.hostname ?? '';
  return hostname === HOSTS[provider] || hostname.endsWith(`.${HOSTS[provider]}`);
}

/** If no model is configured, adds the provider's small and large defaults. Other servers may have only one model. */
export function withDefaultModels(model: ModelSectionValue): Settings['model'] {
  const { provider, name, classes, providers } = model;
  const { small, large } = DEFAULT_MODELS[provider];
  const isUnspecified = name === undefined && classes.small === undefined && classes.large === undefined;
  if (!isUnspecified || model.apiKey === undefined || !isOfficialEndpoint(model))
    return { ...model, name: name ?? small };
  const others = providers.flatMap((each) => each.models.slice(0, 1).map((first) => `${each.name}/${first.name}`));
  return { ...model, name: small, classes: { ...classes, large: [`${provider}/${large}`, ...others] } };
}
