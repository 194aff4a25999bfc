import type { ValidatedSettings } from './config.ts';
import { ENVIRONMENT, unquote } from './environment.ts';
import type { ProcessContext, Variable } from './section.ts';
import { isOfficialEndpoint } from './sections/model-defaults.ts';

type Model = Pick<ValidatedSettings['model'], 'provider' | 'baseUrl' | 'providers'>;

const LOOPBACK_HOSTS = ['localhost', '127.0.0.1', '[::1]'];
/** The variable's name is not enough: manifests pass the key of any provider in OPENAI_API_KEY. */
const OPENAI_KEY = /^sk-(?!ant-)/;

/**
 * Returns the variables that apply with this model. A shell may have keys of several providers, and none of them may be
 * sent to another provider.
 */
export function selectVariables(model: Model, { env }: ProcessContext, isInFile: (key: string) => boolean): Variable[] {
  const { provider, baseUrl, providers } = model;
  const isAtAnthropic = provider === 'anthropic' && isOfficialEndpoint(model);
  const isLocalProxy = provider === 'anthropic' && LOOPBACK_HOSTS.includes(URL.parse(baseUrl ?? '')?.hostname ?? '');
  return ENVIRONMENT.filter(({ name, key, isAnthropic }) => {
    if (name === 'OPENAI_API_KEY') return !isAtAnthropic || !OPENAI_KEY.test(unquote(env[name] ?? ''));
    if (!isAnthropic) return true;
    // The key may be meant for a listed provider, and would put another provider in front of it.
    if (key === 'model.apiKey' && providers.length > 0) return false;
    return (isAtAnthropic || isLocalProxy) && !isInFile(key);
  });
}
