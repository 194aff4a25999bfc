import { MeshError, messageOf } from '../../protocols/errors.ts';
import { urlOf } from './addresses.ts';
import { MAX_LISTED_MODELS, ModelListSchema } from './model-list.ts';
import { ANTHROPIC_VERSION, keyHeader, type WireProvider } from './provider-wire.ts';

const ANSWER_MS = 15_000;

/**
 * Asks a provider for its models, which costs nothing. A list proves no key, because some servers give it to anybody.
 * @returns their names; undefined from a server without a list
 * @throws MeshError `model-unavailable`
 */
export async function modelsOf(provider: WireProvider, model: string): Promise<readonly string[] | undefined> {
  const url = urlOf(provider, '/models');
  const isOfAnthropic = provider.provider === 'anthropic';
  if (isOfAnthropic) url.searchParams.set('limit', String(MAX_LISTED_MODELS));
  const headers = {
    ...(isOfAnthropic && { 'anthropic-version': ANTHROPIC_VERSION }),
    ...(provider.apiKey && keyHeader(provider.apiKey.reveal(), isOfAnthropic)),
  };
  const key = provider.apiKey?.state ?? {};
  const signal = AbortSignal.timeout(ANSWER_MS);
  const answer = await fetch(url, { headers, signal, redirect: 'error' }).catch((error: unknown) => {
    const reason = error instanceof Error && error.cause !== undefined ? error.cause : error;
    const problem = `no connection: ${messageOf(reason)}`;
    throw new MeshError('model-unavailable', { model, problem }, { cause: error });
  });
  if (answer.status === 401 || answer.status === 403) {
    // A restricted key of OpenAI may call models without being allowed to list them.
    if (/missing scopes/i.test(await answer.text().catch(() => ''))) return undefined;
    if (answer.status === 401) key.refusal = 'it answered 401';
    const problem = `${provider.name} refuses the API key (${answer.status})`;
    throw new MeshError('model-unavailable', { model, problem }, { fix: 'Set a valid key in model.apiKey.' });
  }
  const { data } = ModelListSchema.safeParse(answer.ok ? await answer.json().catch(() => undefined) : undefined);
  return data?.data.map(({ id }) => id);
}
